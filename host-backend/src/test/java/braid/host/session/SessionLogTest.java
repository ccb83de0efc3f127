package braid.host.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/// What the log and the health say of a front-end that connects and leaves again and again.
class SessionLogTest {
  private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
  private long millis;
  private final SessionLog log =
      new SessionLog(
          new EventRecordingLogger(new SubstituteLogger("test", lines, false), lines),
          () -> millis * 1_000_000,
          "vm");

  private void sessions(int count, boolean failed) {
    for (int i = 0; i < count; i++) {
      log.connected();
      millis += 100;
      log.ended(Level.INFO, "gone", failed);
    }
  }

  @Test
  void aRepeatedFailureGetsOneLineInTenSeconds() {
    sessions(1, true);
    assertThat(lines).hasSize(2);
    assertThat(log.flapping()).isEmpty();
    sessions(600, true);
    log.line(Level.WARN, "refused");
    assertThat(lines).hasSize(2 + 6);
    assertThat(log.flapping()).contains("gone");
    assertThat(log.delaysNext()).isTrue();
    millis += 30_000;
    assertThat(log.flapping()).isEmpty();
  }

  @Test
  void manyShortSessionsAreFlappingUntilOneLasts() {
    sessions(11, false);
    assertThat(log.flapping()).isEmpty();
    sessions(1, false);
    assertThat(log.flapping()).isPresent();
    log.connected();
    millis += 10_000;
    assertThat(log.flapping()).isEmpty();
  }

  @Test
  void aFlappingLinkIsNotBlamedOnTheFrontEnd() {
    for (int i = 0; i < 100; i++) {
      log.connected();
      log.hungUp(Level.INFO, "gone");
    }
    assertThat(log.flapping()).isEmpty();
  }
}
