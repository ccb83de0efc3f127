package braid.daemon.config;

import java.util.List;
import java.util.Map;

/// One configured value as it was written, with its place for messages: the common form of YAML and
/// options, before its meaning is known.
public sealed interface Value {
  /// File and line, or the option as it was given.
  String where();

  /// A single word or number.
  record Text(String text, String where) implements Value {}

  /// A list of them.
  record Items(List<Text> items, String where) implements Value {
    /// Takes a copy.
    public Items {
      items = List.copyOf(items);
    }
  }

  /// Names with a value each.
  record Pairs(Map<String, Text> pairs, String where) implements Value {}
}
