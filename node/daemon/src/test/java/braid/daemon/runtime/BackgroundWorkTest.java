package braid.daemon.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The limits of a deferral, in virtual time.
class BackgroundWorkTest {
  private static final long MS = 1_000_000;

  private long now = -5 * MS;
  private final BackgroundWork work = new BackgroundWork(() -> now);

  @Test
  void aSecondFailoverDoesNotProlongTheDeferral() {
    assertThat(work.delay()).isZero();
    work.defer();
    now += MS;
    work.defer();
    assertThat(work.delay()).isEqualTo(BackgroundWork.DEFERRAL_NANOS - MS);
  }

  @Test
  void constantFailoversLeaveNineTenthsOfTheTime() {
    int deferred = 0;
    for (int millis = 0; millis < 4000; millis++, now += MS) {
      work.defer();
      deferred += work.delay() > 0 ? 1 : 0;
    }
    assertThat(deferred).isEqualTo(400);
  }

  @Test
  void workThatWasResumedIsNotDeferredAgainAtOnce() {
    work.defer();
    work.resume();
    assertThat(work.delay()).isZero();
    now += BackgroundWork.INTERVAL_NANOS;
    work.resume();
    work.defer();
    assertThat(work.delay()).isZero();
  }
}
