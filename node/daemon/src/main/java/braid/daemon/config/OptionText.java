package braid.daemon.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Turns `NAME=FIRST[,KEY=VALUE...]` of an option into a [Field], so that an option means exactly
/// the same as in the file.
///
/// @param name  the configured thing's name, empty where it has none
/// @param field its keys
record OptionText(String name, Field field) {
  private static final Pattern KEY = Pattern.compile(" *[A-Za-z][A-Za-z_-]* *");

  /// An option that names a thing: `--nic a0=tap:brd-a0,bridge=br0`.
  ///
  /// @param option as in `--nic`
  /// @param what   as in "nic"
  /// @param first  keys of which the first value may have one, as KEY:VALUE; without one it has the
  ///               first of them
  static OptionText named(
      String option, String what, String text, List<String> first, String example) {
    String where = option + " " + text;
    int equals = text.indexOf('=');
    if (equals <= 0 || equals == text.length() - 1) {
      throw new ConfigException(where, "expected NAME=...", "For instance " + example);
    }
    String name = text.substring(0, equals);
    return new OptionText(
        name, new Field(what + " " + name, where, pairs(where, text.substring(equals + 1), first)));
  }

  /// An option for a single thing: `--fabric 10.0.0.1:7440,ca=ca.pem`.
  static Field only(String option, String text, String first) {
    String where = option + " " + text;
    return new Field(option.substring(2), where, pairs(where, text, List.of(first)));
  }

  private static Map<String, Value> pairs(String where, String text, List<String> first) {
    Map<String, String> texts = new LinkedHashMap<>();
    String key = "";
    for (String part : text.split(",", -1)) {
      int equals = part.indexOf('=');
      String value;
      if (texts.isEmpty() && (equals < 0 || !KEY.matcher(part.substring(0, equals)).matches())) {
        key = keyOf(part, first);
        value = begins(part, key) ? part.substring(key.length() + 1) : part;
      } else if (equals > 0) {
        key = part.substring(0, equals).strip();
        value = part.substring(equals + 1).strip();
      } else if (equals < 0 && ValueParser.isList(key)) {
        value = texts.remove(key) + "," + part;
      } else {
        throw new ConfigException(
            where, "'" + part + "' is not KEY=VALUE", "Separate pairs by commas");
      }
      if (texts.put(key, value) != null) {
        throw new ConfigException(where, "key '" + key + "' is given twice", "Keep one");
      }
    }
    Map<String, Value> values = new LinkedHashMap<>();
    texts.forEach((name, value) -> values.put(name, new Value.Text(value, where)));
    return values;
  }

  private static boolean begins(String part, String key) {
    return part.regionMatches(true, 0, key + ":", 0, key.length() + 1);
  }

  private static String keyOf(String part, List<String> first) {
    return first.stream().filter(key -> begins(part, key)).findFirst().orElse(first.getFirst());
  }
}
