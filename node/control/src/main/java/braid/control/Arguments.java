package braid.control;

import static braid.control.RefusedException.Kind.INVALID;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The arguments of one request, checked as they are read. Everything in them is somebody else's
/// input.
///
/// @param op   what they are for
/// @param args by their keys
record Arguments(String op, ObjectNode args) {
  private static final int TEXT_MAX = 4096;

  /// @param known the keys that the op takes; any other is refused
  Arguments(String op, ObjectNode args, List<String> known) {
    this(op, args);
    for (String key : args.propertyNames()) {
      if (!known.contains(key)) {
        throw new RefusedException(
            INVALID,
            op + " takes no '" + shortened(key) + "'",
            known.isEmpty() ? "It takes no arguments." : "Known: " + String.join(", ", known));
      }
    }
  }

  private static String shortened(String text) {
    return text.length() <= 64 ? text : text.substring(0, 64) + "...";
  }

  private void check(boolean right, String key, String expected) {
    if (!right) {
      throw new RefusedException(INVALID, op + " needs '" + key + "'", "Give " + expected);
    }
  }

  /// Text that must be there.
  String text(String key) {
    String text = args.path(key).stringValue("");
    check(args.path(key).isString() && text.length() <= TEXT_MAX, key, "a text");
    return text;
  }

  /// Text, or `otherwise`.
  String text(String key, String otherwise) {
    return args.has(key) ? text(key) : otherwise;
  }

  /// A truth, false when it is not there.
  boolean truth(String key) {
    check(!args.has(key) || args.path(key).isBoolean(), key, "true or false");
    return args.path(key).booleanValue(false);
  }

  /// A whole number in a range, or `otherwise`.
  long number(String key, long least, long most, long otherwise) {
    JsonNode value = args.path(key);
    long number = value.longValue(otherwise);
    boolean whole = value.isIntegralNumber() && value.canConvertToLong();
    check(
        !args.has(key) || (whole && number >= least && number <= most),
        key,
        "a whole number from " + least + " to " + most);
    return number;
  }

  /// One text or more.
  List<String> texts(String key, int most) {
    JsonNode array = args.path(key);
    check(
        array.isArray()
            && !array.isEmpty()
            && array.size() <= most
            && array.valueStream().allMatch(JsonNode::isString),
        key,
        "an array of 1 to " + most + " texts");
    return array.valueStream().map(JsonNode::stringValue).toList();
  }

  /// Keys and texts; empty when it is not there.
  Map<String, String> settings(String key) {
    JsonNode object = args.path(key);
    check(!args.has(key) || object.isObject(), key, "an object of texts");
    Map<String, String> settings = new LinkedHashMap<>();
    object.forEachEntry((name, value) -> {
      check(value.isString(), key, "an object of texts; '" + shortened(name) + "' is none");
      settings.put(name, value.stringValue());
    });
    return settings;
  }
}
