package braid.host.session;

import braid.port.Clock;
import braid.port.time.LogLimiter;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/// Logs one guest's sessions, and notices a front-end that connects and leaves again and again.
///
/// A front-end is *flapping* after three short sessions in a row that failed, or twelve that
/// worked. It then gets one line in ten seconds, and so does one that only repeats its last
/// failure.
///
/// **Thread**: any.
final class SessionLog {
  private static final long LINE_NANOS = 10_000_000_000L;
  private static final long SHORT_NANOS = 10_000_000_000L;

  /// Short sessions count as in a row while each ends within this time of the last.
  private static final long ROW_NANOS = 30_000_000_000L;

  private static final int LINES_A_SECOND = 5;
  private static final int FLAPPING_SCORE = 12;
  private static final int FAILURE_SCORE = 4;
  private static final int REPEATS_UNTIL_DELAY = 20;

  private final Logger logger;
  private final LogLimiter log;
  private final Clock clock;
  private final String prefix;
  private boolean connected;
  private long connectedAt;
  private long endedAt;
  private long loggedAt;
  private int score;
  private String lastEnd = "";

  /// How many sessions in a row have failed with [#lastEnd].
  private long repeats;

  SessionLog(Logger logger, Clock clock, String guest) {
    this.logger = logger;
    this.clock = clock;
    this.prefix = guest + ": ";
    this.log =
        new LogLimiter(
            LINES_A_SECOND,
            Duration.ofSeconds(1),
            clock,
            (level, text) -> logger.atLevel(level).log(guest + ": " + text));
  }

  /// A session begins.
  synchronized void connected() {
    connected = true;
    connectedAt = clock.nanos();
    if (flapping().isEmpty() && repeats == 0) {
      logger.info("{}front-end connected", prefix);
    }
  }

  /// Logs something other than the beginning or the end of a session.
  synchronized void line(Level level, String text) {
    if (flapping().isEmpty()) {
      log.line(prefix, level, text);
    }
  }

  /// We have ended the session for a reason of our own, such as the link.
  synchronized void hungUp(Level level, String text) {
    line(level, text);
    connected = false;
  }

  /// The front-end has left, or has caused the session's end.
  ///
  /// @param failed by an error, or before any ring had started
  synchronized void ended(Level level, String text, boolean failed) {
    expire();
    long now = clock.nanos();
    if (!connected || now - connectedAt < SHORT_NANOS) {
      score = Math.min(FLAPPING_SCORE, score + (failed ? FAILURE_SCORE : 1));
      repeats = !failed ? 0 : text.equals(lastEnd) ? repeats + 1 : 1;
    }
    connected = false;
    endedAt = now;
    lastEnd = text;
    if (score < FLAPPING_SCORE && repeats <= 1) {
      loggedAt = now;
      log.line(prefix, level, text);
    } else if (now - loggedAt >= LINE_NANOS) {
      loggedAt = now;
      log.line(prefix, Level.WARN, "the front-end connects and leaves again and again: " + text);
    }
  }

  /// How the last session ended, while the front-end is flapping.
  synchronized Optional<String> flapping() {
    expire();
    return score < FLAPPING_SCORE ? Optional.empty() : Optional.of(lastEnd);
  }

  /// Whether the next session should wait. QEMU tries again without any pause.
  synchronized boolean delaysNext() {
    return repeats >= REPEATS_UNTIL_DELAY;
  }

  private void expire() {
    long now = clock.nanos();
    if (now - endedAt >= ROW_NANOS || (connected && now - connectedAt >= SHORT_NANOS)) {
      score = 0;
      repeats = 0;
    }
  }
}
