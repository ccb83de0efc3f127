package braid.control;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// JSON as the control protocol has it: the component `speedMbps` of a record is the key
/// `speed_mbps`, an enum constant is its name in lower case with `-`, a time is ISO 8601 text.
///
/// Reading takes a key that is not there for empty, false, 0 or the first constant, and passes over
/// keys that it does not know: nodes and clients of different age understand each other.
public final class Json {
  static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(32)
                  .maxNumberLength(64)
                  .maxNameLength(1024)
                  .maxStringLength(Protocol.REPLY_MAX)
                  .maxDocumentLength(Protocol.REPLY_MAX)
                  .build())
          .build();

  private Json() {}

  /// Made at its first use, because most commands need only [DirectJson].
  static final class Lazy {
    private Lazy() {}

    static final JsonMapper MAPPER =
        JsonMapper.builder(FACTORY)
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .enumNamingStrategy(EnumNamingStrategies.KEBAB_CASE)
            .changeDefaultNullHandling(
                _ -> JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY, Nulls.AS_EMPTY))
            .addModule(new SimpleModule().setDeserializerModifier(new Absent()))
            .disable(MapperFeature.USE_ANNOTATIONS) // our records have none, and looking takes long
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS) // an id comes back as it was
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();
  }

  /// An object to fill.
  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /// Reads a line.
  ///
  /// @throws tools.jackson.core.JacksonException when it is not JSON, or beyond a limit
  public static JsonNode parse(String line) {
    try {
      return DirectJson.parse(FACTORY, line);
    } catch (DirectJson.NeedsMapper _) {
      return Lazy.MAPPER.readTree(line);
    }
  }

  /// A record, list, map or plain value as JSON.
  public static JsonNode of(Object value) {
    return Lazy.MAPPER.valueToTree(value);
  }

  /// JSON as a line, without its end.
  public static String line(JsonNode json) {
    try {
      return DirectJson.line(FACTORY, json);
    } catch (DirectJson.NeedsMapper _) {
      return Lazy.MAPPER.writeValueAsString(json);
    }
  }

  /// Reads a record.
  ///
  /// @throws IllegalArgumentException when a key's value is of another type, naming the key
  public static <R extends Record> R read(Class<R> type, JsonNode json) {
    try {
      return DirectJson.read(type, json);
    } catch (DirectJson.NeedsMapper _) {
      return bind(type, json);
    }
  }

  private static <R> R bind(Class<R> type, JsonNode json) {
    try {
      return Lazy.MAPPER.treeToValue(json, type);
    } catch (DatabindException e) {
      String place =
          e.getPath().stream()
              .map(each -> each.getPropertyName() == null ? "[]" : "." + each.getPropertyName())
              .collect(Collectors.joining());
      throw new IllegalArgumentException(
          type.getSimpleName() + place + ": " + e.getOriginalMessage(), e);
    }
  }

  /// What the library has no empty value for.
  private static final class Absent extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
        DeserializationConfig config,
        JavaType type,
        BeanDescription.Supplier description,
        ValueDeserializer<?> reader) {
      return or(reader, _ -> type.getRawClass().getEnumConstants()[0]);
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier description,
        ValueDeserializer<?> reader) {
      Class<?> type = description.getBeanClass();
      if (type.isRecord()) {
        return or(reader, context -> context.readTreeAsValue(object(), type));
      }
      return type == Instant.class ? or(reader, _ -> Instant.EPOCH) : reader;
    }

    private static ValueDeserializer<?> or(
        ValueDeserializer<?> reader, Function<DeserializationContext, Object> empty) {
      return new DelegatingDeserializer(reader) {
        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> other) {
          return or(other, empty);
        }

        @Override
        public Object getEmptyValue(DeserializationContext context) {
          return empty.apply(context);
        }
      };
    }
  }
}
