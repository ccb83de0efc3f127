package braid.ssi.bond;

/// How fit a member is for use, best first.
public enum Fitness {
  /// Eligible.
  UP,
  /// Healthy, still held down.
  HOLDING,
  /// Healthy, but it may lead to another LAN, or lacks an MTU or a VLAN ([LanRank#LAST]).
  LAST,
  /// Healthy, but an operator drains it. Better than a path that may lose frames.
  DRAINING,
  /// The path to the node is healthy, the target beyond is silent.
  DOUBTFUL,
  /// The same, and an operator drains it. Still better than a dead path.
  DRAINING_DOUBTFUL,
  /// The node behind it fell silent, but there is carrier: the last resort. If all members fall
  /// silent at once, our own stall is the likelier cause.
  SILENT,
  /// Not usable.
  DEAD;

  /// Every check succeeds.
  boolean healthy() {
    return compareTo(LAST) <= 0;
  }
}
