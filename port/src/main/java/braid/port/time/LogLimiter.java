package braid.port.time;

import braid.port.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.event.Level;

/// Keeps a subject that repeats from filling a log. After a burst of lines within a period, further
/// ones are counted, and the last of them is written with the count when the period is over. A
/// subject that goes on gets one line a period, until it has been quiet for one.
///
/// Without calls of [#turn], such a sum waits for the next line about any subject.
///
/// **Thread**: any; the log is written under this object's lock.
public final class LogLimiter {
  /// Further subjects share one, because names may come from unknown peers.
  private static final int SUBJECTS_MAX = 1024;

  private static final String OTHERS = "others";

  private static final class Window {
    long began;
    long lastAt;
    int written;
    int held;
    String last = "";
    Level level = Level.TRACE;
  }

  private final int burst;
  private final long periodNanos;
  private final Clock clock;
  private final BiConsumer<Level, String> log;
  private final Map<String, Window> windows = new LinkedHashMap<>();

  /// @param burst lines about one subject that are written before they are summed up
  /// @param log   gets a sum with the highest level of its lines
  public LogLimiter(int burst, Duration period, Clock clock, BiConsumer<Level, String> log) {
    this.burst = burst;
    this.periodNanos = period.toNanos();
    this.clock = clock;
    this.log = log;
  }

  /// Writes a line, or counts it.
  ///
  /// @param subject what it is about; empty for a line that is always written
  public synchronized void line(String subject, Level level, String text) {
    if (subject.isEmpty()) {
      log.accept(level, text);
      return;
    }
    long now = clock.nanos();
    closeEnded(now);
    boolean room = windows.containsKey(subject) || windows.size() < SUBJECTS_MAX;
    Window window = windows.computeIfAbsent(room ? subject : OTHERS, _ -> new Window());
    window.lastAt = now;
    if (window.written == 0) {
      window.began = now;
    }
    if (window.written < burst) {
      window.written++;
      log.accept(level, text);
    } else {
      window.held++;
      window.last = text;
      window.level = level.toInt() > window.level.toInt() ? level : window.level;
    }
    sumDue(now);
  }

  /// Writes the sums that are due.
  public synchronized void turn() {
    long now = clock.nanos();
    closeEnded(now);
    sumDue(now);
  }

  /// Whether [#turn] has nothing to do until the next line.
  public synchronized boolean idle() {
    return windows.isEmpty();
  }

  /// Writes all sums, due or not.
  public synchronized void finish() {
    long now = clock.nanos();
    windows.values().forEach(window -> sum(window, now));
    windows.clear();
  }

  /// A subject has a new burst after a period in which it was quiet, or did not use the last up.
  private void closeEnded(long now) {
    windows
        .values()
        .removeIf(window -> {
          boolean ended =
              now - (window.written < burst ? window.began : window.lastAt) >= periodNanos;
          if (ended) {
            sum(window, now);
          }
          return ended;
        });
  }

  private void sumDue(long now) {
    for (Window window : windows.values()) {
      if (now - window.began >= periodNanos) {
        sum(window, now);
        window.began = now;
      }
    }
  }

  private void sum(Window window, long now) {
    if (window.held > 0) {
      long seconds = Duration.ofNanos(Math.min(now - window.began, 2 * periodNanos)).toSeconds();
      log.accept(
          window.level,
          "%s (the last of %d more in %d s)"
              .formatted(window.last, window.held, Math.max(1, seconds)));
      window.held = 0;
      window.level = Level.TRACE;
    }
  }
}
