package braid.fabric;

import java.nio.charset.StandardCharsets;

/// Checks names of nodes, NICs and users, which go into logs, metrics and records.
final class Names {
  /// Most bytes of a name in UTF-8.
  static final int BYTES_MAX = 128;

  private Names() {}

  /// True for 1 to [#BYTES_MAX] bytes without control characters.
  static boolean valid(String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    return bytes > 0
        && bytes <= BYTES_MAX
        && name.chars().noneMatch(c -> Character.isISOControl(c) || c == '\uFFFD');
  }

  /// Refuses an invalid name.
  ///
  /// @param what what has the name, for the message
  static void check(String what, String name) {
    if (!valid(name)) {
      throw new IllegalArgumentException(
          what + " name '" + name + "': use 1 to " + BYTES_MAX + " bytes, no control characters");
    }
  }
}
