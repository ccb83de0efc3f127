package braid.directory;

import static braid.directory.Nics.nic;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.time.SimClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class PublishLimiterTest {
  private static final long GAP = 1_000_000_000L;
  private final SimClock clock = new SimClock(-5);
  private final PublishLimiter limiter = new PublishLimiter(clock, GAP);

  @Test
  void theFirstAndEveryCarrierChangeGoAtOnce() {
    assertThat(limiter.dueNanos()).isEqualTo(-1);
    limiter.offer(List.of(nic("a", "e0", true, 1)));
    assertThat(limiter.take()).hasSize(1);
    limiter.offer(List.of(nic("a", "e0", false, 1)));
    assertThat(limiter.take()).hasSize(1);
    limiter.offer(List.of());
    assertThat(limiter.take()).isEmpty();
    assertThat(limiter.take()).isNull();
  }

  @Test
  void loadAloneWaitsAndTheLastLoadIsTold() {
    limiter.offer(List.of(nic("a", "e0", true, 1)));
    limiter.take();
    clock.advance(GAP / 4);
    limiter.offer(List.of(nic("a", "e0", true, 50)));
    assertThat(limiter.take()).isNull();
    assertThat(limiter.dueNanos()).isEqualTo(GAP / 4 * 3);
    limiter.offer(List.of(nic("a", "e0", true, 60)));
    clock.advance(GAP / 4 * 3);
    assertThat(limiter.take()).singleElement().matches(nic -> nic.loadPercent() == 60);
    assertThat(limiter.dueNanos()).isEqualTo(-1);
  }

  @Test
  void whatReturnsToWhatWasToldIsNotToldAgain() {
    limiter.offer(List.of(nic("a", "e0", true, 1), nic("a", "e1", true, 1)));
    limiter.take();
    limiter.offer(List.of(nic("a", "e0", true, 2), nic("a", "e1", true, 1)));
    limiter.offer(List.of(nic("a", "e1", true, 1), nic("a", "e0", true, 1)));
    assertThat(limiter.dueNanos()).isEqualTo(-1);
    clock.advance(10 * GAP);
    assertThat(limiter.take()).isNull();
  }
}
