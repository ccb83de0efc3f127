package braid.vm.exec;

import java.util.List;
import java.util.stream.Collectors;

/// Quotes words for a POSIX shell.
public final class Quoting {
  private Quoting() {}

  /// Returns a line from which a shell reads exactly these words.
  public static String line(List<String> words) {
    return words.stream()
        .map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }
}
