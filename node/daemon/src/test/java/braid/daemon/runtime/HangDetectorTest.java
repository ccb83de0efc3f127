package braid.daemon.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.time.SimClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HangDetectorTest {
  private final SimClock clock = new SimClock(0);
  private final List<Runnable> queued = new ArrayList<>();
  private final HangDetector stuck = new HangDetector(clock, queued::add, Duration.ZERO);

  @Test
  void aThreadThatAnswersAfterASlowStartOrAStoppedProcessDoesNotHang() {
    HangDetector detector = new HangDetector(clock, task -> Thread.ofVirtual().start(task));
    for (int pause = 0; pause < 3; pause++) {
      clock.advance(Duration.ofSeconds(20).toNanos());
      assertThat(detector.hang()).isEmpty();
    }
  }

  @Test
  void aThreadThatWorksIsNotAsked() {
    clock.advance(Duration.ofHours(1).toNanos());
    stuck.alive();
    clock.advance(HangDetector.SILENCE.toNanos() - 1);
    assertThat(stuck.hang()).isEmpty();
    assertThat(queued).isEmpty();
  }

  @Test
  void aThreadThatRunsNoTaskHangsUntilItDoes() {
    clock.advance(Duration.ofSeconds(20).toNanos());
    assertThat(stuck.hang()).contains("nothing for 20 s");
    clock.advance(Duration.ofSeconds(5).toNanos());
    assertThat(stuck.hang()).contains("nothing for 25 s");
    assertThat(queued).hasSize(1);

    queued.getFirst().run();

    assertThat(stuck.hang()).isEmpty();
  }
}
