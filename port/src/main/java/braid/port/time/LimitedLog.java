package braid.port.time;

import braid.port.Clock;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// A log that a peer cannot fill: a few lines a second, then a line with the number of those left
/// out. Any thread.
public final class LimitedLog {
  private static final int LINES_MAX = 5;
  private static final long WINDOW_NANOS = 1_000_000_000;

  private final Logger log;
  private final Clock clock;
  private final String prefix;
  private long windowStart;
  private int lines;
  private long left;

  public LimitedLog(Logger log, Clock clock, String prefix) {
    this.log = log;
    this.clock = clock;
    this.prefix = prefix;
    this.windowStart = clock.nanos();
  }

  /// Writes a line unless there were too many just now.
  public synchronized void line(Level level, String text) {
    long now = clock.nanos();
    if (now - windowStart >= WINDOW_NANOS) {
      windowStart = now;
      lines = 0;
      if (left > 0) {
        log.warn(prefix + left + " lines left out");
        left = 0;
      }
    }
    if (lines == LINES_MAX) {
      left++;
      return;
    }
    lines++;
    log.atLevel(level).log(prefix + text);
  }
}
