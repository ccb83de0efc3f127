package braid.cli.operator;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Makes keys of the bytes that a terminal sends: a letter is itself, others have a name (`UP`,
/// `F6`, `ESC`, ...). Sequences of unknown keys are read to their end and ignored.
final class Keys {
  private static final int ESCAPE = 27;
  private static final int SEQUENCE_MAX = 8;

  private static final Map<String, String> SEQUENCES =
      Map.ofEntries(
          Map.entry("[A", "UP"),
          Map.entry("OA", "UP"),
          Map.entry("[B", "DOWN"),
          Map.entry("OB", "DOWN"),
          Map.entry("[5~", "PAGE-UP"),
          Map.entry("[6~", "PAGE-DOWN"),
          Map.entry("[H", "HOME"),
          Map.entry("OH", "HOME"),
          Map.entry("[1~", "HOME"),
          Map.entry("[F", "END"),
          Map.entry("OF", "END"),
          Map.entry("[4~", "END"),
          Map.entry("OP", "F1"),
          Map.entry("[11~", "F1"),
          Map.entry("[[A", "F1"),
          Map.entry("OR", "F3"),
          Map.entry("[13~", "F3"),
          Map.entry("[[C", "F3"),
          Map.entry("OS", "F4"),
          Map.entry("[14~", "F4"),
          Map.entry("[[D", "F4"),
          Map.entry("[17~", "F6"),
          Map.entry("[21~", "F10"));

  /// Where the bytes come from.
  interface Source {
    /// The next byte, -1 when none comes for a tenth of a second.
    int read() throws IOException;
  }

  private final Source source;

  Keys(Source source) {
    this.source = source;
  }

  /// The next key; null when none is pressed for a tenth of a second, and for unknown ones.
  @Nullable String next() throws IOException {
    int first = source.read();
    return switch (first) {
      case -1 -> null;
      case ESCAPE -> sequence();
      case '\r', '\n' -> "ENTER";
      case 8, 127 -> "BACKSPACE";
      default -> first >= ' ' && first < 127 ? String.valueOf((char) first) : null;
    };
  }

  private @Nullable String sequence() throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.length() < SEQUENCE_MAX) {
      int next = source.read();
      if (next < 0) {
        return text.isEmpty() ? "ESC" : null;
      }
      text.append((char) next);
      // ECMA-48: after the introducer, parameters come before a letter or '~' ends it.
      boolean introduced = text.length() == 1 && (next == '[' || next == 'O');
      boolean linux = text.length() == 2 && next == '[';
      if (!introduced && !linux && next >= '@') {
        break;
      }
    }
    return SEQUENCES.get(text.toString());
  }
}
