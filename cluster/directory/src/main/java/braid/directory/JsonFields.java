package braid.directory;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.jr.ob.JSON;

/// JSON in files and between nodes, as maps, lists, texts, whole numbers and truths.
///
/// It uses Jackson's light binder, because the mapper would make every start of a node wait.
final class JsonFields {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(16)
                  .maxDocumentLength(Publication.SIZE_MAX)
                  .maxNumberLength(64)
                  .maxNameLength(256)
                  .maxStringLength(4096)
                  .build())
          .build();

  private static final JSON BINDER = JSON.builder(FACTORY).build();

  private JsonFields() {}

  static byte[] bytes(Consumer<JsonGenerator> writer) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      writer.accept(json.writeStartObject());
      json.writeEndObject();
    }
    return out.toByteArray();
  }

  /// Reads an object.
  ///
  /// @throws IllegalArgumentException when it is none, or beyond a limit
  static Map<?, ?> parse(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      if (json.nextToken() == JsonToken.START_OBJECT
          && BINDER.anyFrom(json) instanceof Map<?, ?> object
          && json.nextToken() == null) {
        return object;
      }
      throw new IllegalArgumentException("it is not one JSON object");
    } catch (JacksonException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /// A field that must be there.
  ///
  /// @throws IllegalArgumentException when it is missing or of another type
  static <T> T get(Map<?, ?> object, String name, Class<T> type) {
    // The binder reads a whole number into the smallest type that holds it.
    Object found = object.get(name);
    Object value = found instanceof Integer small ? Long.valueOf(small) : found;
    if (!type.isInstance(value)) {
      String expected = type.getSimpleName().toLowerCase(Locale.ROOT);
      throw new IllegalArgumentException("'" + name + "' is missing, or no " + expected);
    }
    return type.cast(value);
  }

  /// A whole number of 32 bits.
  static int integer(Map<?, ?> object, String name) {
    long value = get(object, name, Long.class);
    if (value != (int) value) {
      throw new IllegalArgumentException("'" + name + "' is not a number of 32 bits");
    }
    return (int) value;
  }

  static List<String> words(Map<?, ?> object, String name) {
    List<String> words = new ArrayList<>();
    for (Object word : get(object, name, List.class)) {
      if (!(word instanceof String text)) {
        throw new IllegalArgumentException("'" + name + "' is not a list of texts");
      }
      words.add(text);
    }
    return words;
  }
}
