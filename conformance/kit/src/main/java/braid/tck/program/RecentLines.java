package braid.tck.program;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The few lines of a program's output that a finding quotes. Any thread may call it.
final class RecentLines {
  private static final Pattern TERMINAL_CODES =
      Pattern.compile("\\e\\[[0-9;?=]*[A-Za-z]|\\ec|\\p{Cntrl}");

  /// What Linux, the BSDs, Zephyr, Solo5, and kernels in Rust, Go and C print when they crash. A
  /// kernel's command line with `panic=-1` does not match.
  private static final Pattern PANIC =
      Pattern.compile(
          "(?i:kernel panic|\\bpanicked\\b|(^|\\s)panic( ?\\(|[:!]|$)|\\bassert(ion)?\\b.*\\bfail)"
              + "|\\b(PANIC|ABORT)\\b|\\bOops\\b|\\bBUG: |kernel BUG at|FATAL ERROR"
              + "|general protection fault|Unable to handle kernel");

  private static final int LINE_BYTES = 300;
  private static final int LINES = 5;

  private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
  private final List<String> first = new ArrayList<>();
  private final ArrayDeque<String> last = new ArrayDeque<>();
  private boolean marked;
  private @Nullable String panic;

  /// Takes output. A long line is taken as several.
  synchronized void add(byte[] bytes, int length) {
    for (int i = 0; i < length; i++) {
      unfinished.write(bytes[i]);
      if (bytes[i] == '\n' || unfinished.size() == LINE_BYTES) {
        endLine();
      }
    }
  }

  private String unfinishedLine() {
    return TERMINAL_CODES
        .matcher(unfinished.toString(StandardCharsets.UTF_8))
        .replaceAll("")
        .strip();
  }

  private void endLine() {
    String line = unfinishedLine();
    unfinished.reset();
    if (marked && panic == null && PANIC.matcher(line).find()) {
      panic = line;
    }
    if (line.isEmpty() || line.equals(last.peekLast())) {
      return;
    }
    if (marked && first.size() < LINES) {
      first.add(line);
    }
    last.add(line);
    if (last.size() > LINES) {
      last.remove();
    }
  }

  /// Begins to keep the first lines, and to look for a panic.
  synchronized void mark() {
    endLine();
    marked = true;
    first.clear();
    panic = null;
  }

  /// Returns the first line since [#mark] that reports a panic, or null.
  synchronized @Nullable String panic() {
    String line = unfinishedLine();
    // A machine may halt in the middle of a line, but "panic" may also go on as "panic=-1".
    return panic == null && marked && PANIC.matcher(line + "…").find() ? line : panic;
  }

  /// Returns the last `count` lines, of which at most five are kept.
  synchronized List<String> last(int count) {
    List<String> lines =
        Stream.concat(last.stream(), Stream.of(unfinishedLine()))
            .filter(line -> !line.isEmpty())
            .toList();
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }

  /// Returns the first lines since [#mark], and the last lines.
  synchronized List<String> excerpt() {
    List<String> end = last(LINES);
    return Stream.concat(first.stream().filter(line -> !end.contains(line)), end.stream()).toList();
  }
}
