package braid.port.wake;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the work of sleeping pumps that no wake-up announced. Any thread.
public final class LostWakeUps {
  /// Those of all workers of this process.
  public static final LostWakeUps PROCESS = new LostWakeUps();

  private final AtomicLong count = new AtomicLong();

  /// A count at 0.
  public LostWakeUps() {}

  /// How many there were so far.
  public long count() {
    return count.get();
  }

  /// Counts one more.
  public void add() {
    count.incrementAndGet();
  }
}
