package braid.cli.conformance;

import java.util.List;
import java.util.stream.Collectors;

/// Writes a command so that a POSIX shell reads the same words back.
final class ShellWords {
  private ShellWords() {}

  static String join(List<String> words) {
    return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
  }

  private static String quote(String word) {
    return word.matches("[\\w/.,:=+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
