package braid.control;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/// Keeps a subject that changes again and again from filling the log: after [#BURST] lines in
/// [#PAUSE] further ones are counted, and the last of them is logged, with the count, when that
/// time is over. So each change is in the log, as a line or in a sum. A subject that goes on gets
/// one line for each such period until it has been quiet for one.
///
/// Call [#finish] at the end to log the rest. One thread.
public final class LogPace {
  /// Where lines go.
  @FunctionalInterface
  public interface Lines {
    /// Writes one.
    ///
    /// @param warning an operator should look
    void line(boolean warning, String text);
  }

  /// Lines in a row before they are summed up: some faults and repairs one after the other.
  static final int BURST = 12;

  /// How long changes are summed up.
  static final Duration PAUSE = Duration.ofSeconds(10);

  /// Further subjects share one: names may come from unknown peers.
  private static final int SUBJECTS_MAX = 1024;

  private static final String OTHERS = "others";

  private static final class Window {
    Instant began;
    int budget = BURST;
    int held;
    int seen;
    String last = "";
    boolean warning;

    Window(Instant began) {
      this.began = began;
    }
  }

  private final Lines log;
  private final Map<String, Window> windows = new LinkedHashMap<>();

  /// @param log where lines go
  public LogPace(Lines log) {
    this.log = log;
  }

  /// Something happened.
  ///
  /// @param subject what it is about; empty for lines that are always logged
  /// @param warning an operator should look
  /// @param text    the line
  /// @param now     when it happened
  public void say(String subject, boolean warning, String text, Instant now) {
    if (subject.isEmpty()) {
      log.line(warning, text);
      return;
    }
    turn(now);
    boolean room = windows.containsKey(subject) || windows.size() < SUBJECTS_MAX;
    Window window = windows.computeIfAbsent(room ? subject : OTHERS, _ -> new Window(now));
    window.seen++;
    if (window.budget > 0) {
      window.budget--;
      log.line(warning, text);
    } else {
      window.held++;
      window.last = text;
      window.warning |= warning;
    }
  }

  /// Logs the sums that are due; to be called about once a second.
  public void turn(Instant now) {
    windows
        .values()
        .removeIf(window -> {
          Duration age = Duration.between(window.began, now);
          if (age.compareTo(PAUSE) < 0) {
            return false;
          }
          boolean quiet = window.seen == 0;
          sum(window, age);
          window.began = now;
          window.seen = 0;
          // After a quiet period lines are allowed again; a subject that goes on gets only
          // sums.
          return quiet || window.budget > 0;
        });
  }

  /// Whether [#turn] has nothing to do until the next line.
  boolean idle() {
    return windows.isEmpty();
  }

  /// Logs the rest.
  public void finish(Instant now) {
    windows.values().forEach(window -> sum(window, Duration.between(window.began, now)));
    windows.clear();
  }

  private void sum(Window window, Duration age) {
    if (window.held > 0) {
      log.line(
          window.warning,
          "%s (the last of %d more in %d s)"
              .formatted(window.last, window.held, Math.max(1, age.toSeconds())));
      window.held = 0;
      window.warning = false;
    }
  }
}
