package braid.control.health;

/// How bad it is.
public enum Level {
  /// As it should be.
  OK(0),
  /// An operator should look; the node offers every guest its network.
  WARNING(1),
  /// A guest has no network, or the node does not follow its configuration: `/healthz` returns 503.
  FAULT(2);

  private final int number;

  Level(int number) {
    this.number = number;
  }

  /// Its number in metrics.
  public int number() {
    return number;
  }
}
