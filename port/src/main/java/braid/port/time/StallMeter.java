package braid.port.time;

/// Measures, once a turn, how long the worker stood still. Monitors do not count that time.
public final class StallMeter {
  private long lastTurn;
  private long gap;

  public StallMeter(long now) {
    lastTurn = now;
  }

  /// A turn begins.
  public void turn(long now) {
    gap = now - lastTurn;
    lastTurn = now;
  }

  /// When the last turn began.
  public long lastTurn() {
    return lastTurn;
  }

  /// Nanoseconds since the turn before.
  public long gap() {
    return gap;
  }

  /// The stall as a monitor sees it that wakes the worker at least each `period`; 0 for none.
  public long beyond(long period) {
    return Math.max(0, gap - period);
  }
}
