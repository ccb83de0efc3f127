package braid.port;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.wake.LostWakeUps;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails each test during which a worker of this process lost a wake-up. [Patience] turns it on.
public final class NoLostWakeUps implements AfterEachCallback {
  private static final AtomicLong REPORTED = new AtomicLong();

  @Override
  public void afterEach(ExtensionContext context) {
    long lost = LostWakeUps.PROCESS.count();
    assertThat(lost - REPORTED.getAndSet(lost))
        .as("lost wake-ups; the log names the port")
        .isZero();
  }
}
