package braid.daemon.bridge;

/// Decides from the packet counter of a bridge's uplink whether it carries more than the cluster's
/// own traffic. Beacons look for silence quickly only then.
///
/// One thread.
final class UplinkTraffic {
  /// Packets a second, besides the cluster's own, from which on the uplink is busy.
  private static final int BUSY_PACKETS = 100;

  /// Packets a second of the fabric's and the directory's heartbeats with one other node. They are
  /// TCP of the host, so no counter of the uplink tells them from other traffic.
  private static final int HEARTBEAT_PACKETS = 60;

  private long packets;
  private long sampledAt = Long.MIN_VALUE / 2;

  /// Takes a sample, and judges the time since the last one. The first sample is never busy.
  ///
  /// @param counter the uplink's packets so far, without beacons
  /// @param now     nanoseconds
  boolean busy(long counter, long otherNodes, long now) {
    double perSecond = (counter - packets) * 1e9 / (now - sampledAt);
    packets = counter;
    sampledAt = now;
    return perSecond >= BUSY_PACKETS + HEARTBEAT_PACKETS * otherNodes;
  }
}
