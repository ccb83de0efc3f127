package braid.directory;

import braid.port.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Limits warnings that an unknown peer can cause again and again: one per subject in ten minutes;
/// the next one counts those left out. Any thread.
final class WarningLimiter {
  static final Duration GAP = Duration.ofMinutes(10);

  /// Further subjects share one.
  private static final int SUBJECTS_MAX = 64;

  private static final String OTHERS = "others";

  private final Consumer<String> out;
  private final Clock clock;
  private final Map<String, Line> lines = new HashMap<>();

  private static final class Line {
    private long at;
    private long untold = -1;
  }

  WarningLimiter(Consumer<String> out, Clock clock) {
    this.out = out;
    this.clock = clock;
  }

  /// @param subject its subject
  void warning(String subject, String text) {
    long skipped;
    synchronized (this) {
      long now = clock.nanos();
      lines.values().removeIf(line -> line.untold == 0 && now - line.at >= GAP.toNanos());
      boolean room = lines.containsKey(subject) || lines.size() < SUBJECTS_MAX;
      Line line = lines.computeIfAbsent(room ? subject : OTHERS, _ -> new Line());
      if (line.untold >= 0 && now - line.at < GAP.toNanos()) {
        line.untold++;
        return;
      }
      skipped = Math.max(0, line.untold);
      line.at = now;
      line.untold = 0;
    }
    out.accept(
        skipped == 0 ? text : text + " (and " + skipped + " times more since the last line)");
  }
}
