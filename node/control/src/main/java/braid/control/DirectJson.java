package braid.control;

import java.io.StringWriter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Converts the protocol's ordinary messages with Jackson's parser and generator alone. Setting up
/// the mapper would take half of the time of a command that asks one question, and Jackson's light
/// binder makes no [JsonNode].
///
/// Each method returns what the mapper of [Json] would, or throws [NeedsMapper]. So the mapper
/// alone decides about missing keys and unusual values, and words all errors.
final class DirectJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /// The input is wrong or unusual.
  static final class NeedsMapper extends Exception {
    private static final long serialVersionUID = 1L;

    NeedsMapper() {
      super(null, null, false, false);
    }
  }

  private DirectJson() {}

  /// @param factory must limit the depth of nesting
  static JsonNode parse(JsonFactory factory, String line) throws NeedsMapper {
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), line)) {
      require(parser.nextToken() != null);
      JsonNode tree = tree(parser);
      require(parser.nextToken() == null);
      return tree;
    } catch (JacksonException | NumberFormatException _) {
      throw new NeedsMapper();
    }
  }

  private static JsonNode tree(JsonParser parser) throws NeedsMapper {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = NODES.objectNode();
        for (String key = parser.nextName(); key != null; key = parser.nextName()) {
          parser.nextToken();
          object.set(key, tree(parser));
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(tree(parser));
        }
        yield array;
      }
      case VALUE_STRING -> NODES.stringNode(parser.getString());
      case VALUE_NUMBER_INT ->
          parser.getNumberType() == JsonParser.NumberType.INT
              ? NODES.numberNode(parser.getIntValue())
              : NODES.numberNode(parser.getLongValue());
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDecimalValue());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      default -> throw new NeedsMapper();
    };
  }

  static String line(JsonFactory factory, JsonNode json) throws NeedsMapper {
    StringWriter line = new StringWriter();
    try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), line)) {
      write(json, out);
    }
    return line.toString();
  }

  private static void write(JsonNode json, JsonGenerator out) throws NeedsMapper {
    if (json.isObject()) {
      out.writeStartObject();
      for (Map.Entry<String, JsonNode> property : json.properties()) {
        write(property.getValue(), out.writeName(property.getKey()));
      }
      out.writeEndObject();
    } else if (json.isArray()) {
      out.writeStartArray();
      for (JsonNode element : json) {
        write(element, out);
      }
      out.writeEndArray();
    } else if (json.isString()) {
      out.writeString(json.stringValue());
    } else if (json.isBoolean()) {
      out.writeBoolean(json.booleanValue());
    } else if (json.isBigDecimal()) {
      out.writeNumber(json.decimalValue());
    } else {
      require(json.isInt() || json.isLong());
      out.writeNumber(json.longValue());
    }
  }

  /// Reads a record whose components are all present.
  static <R> R read(Class<R> type, JsonNode json) throws NeedsMapper {
    require(type.isRecord() && json.isObject());
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        String key =
            PropertyNamingStrategies.SNAKE_CASE.nameForField(null, null, components[i].getName());
        types[i] = components[i].getType();
        values[i] = value(components[i].getGenericType(), json.path(key));
      }
      return type.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException | DateTimeParseException _) {
      throw new NeedsMapper();
    }
  }

  private static Object value(Type type, JsonNode json) throws NeedsMapper {
    if (type instanceof ParameterizedType generic) {
      return collection(generic, json);
    } else if (!(type instanceof Class<?> plain)) {
      throw new NeedsMapper();
    } else if (json.isString()) {
      return fromText(plain, json.stringValue());
    } else if (plain == boolean.class && json.isBoolean()) {
      return json.booleanValue();
    } else if ((plain == int.class || plain == Integer.class) && json.isInt()) {
      return json.intValue();
    } else if ((plain == long.class || plain == Long.class) && (json.isInt() || json.isLong())) {
      return json.longValue();
    } else {
      return read(plain, json);
    }
  }

  private static Object fromText(Class<?> type, String text) throws NeedsMapper {
    if (type == String.class) {
      return text;
    }
    if (type == Instant.class) {
      return Instant.parse(text);
    }
    require(type.isEnum());
    for (Object constant : type.getEnumConstants()) {
      if (NodeView.word((Enum<?>) constant).equals(text)) {
        return constant;
      }
    }
    throw new NeedsMapper();
  }

  private static Object collection(ParameterizedType type, JsonNode json) throws NeedsMapper {
    Type[] arguments = type.getActualTypeArguments();
    if (type.getRawType().equals(List.class) && json.isArray()) {
      List<Object> list = new ArrayList<>();
      for (JsonNode element : json) {
        list.add(value(arguments[0], element));
      }
      return list;
    }
    require(
        type.getRawType().equals(Map.class)
            && arguments[0].equals(String.class)
            && json.isObject());
    Map<String, Object> map = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> property : json.properties()) {
      map.put(property.getKey(), value(arguments[1], property.getValue()));
    }
    return map;
  }

  private static void require(boolean ordinary) throws NeedsMapper {
    if (!ordinary) {
      throw new NeedsMapper();
    }
  }
}
