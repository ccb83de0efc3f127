package braid.tck.session;

import java.util.Locale;

/// What the oracle requires in every session. The names appear in those of failures, which users
/// store, so they never change.
public enum Check {
  /// Each buffer comes back once, each frame arrives whole, once and in order, nothing is written
  /// beyond a descriptor, and the session lives. A failure ends the session.
  TRAFFIC_IS_INTACT("2.7.8-2", "2.8.22-1"),
  /// Without MRG_RXBUF.
  NUM_BUFFERS_IS_1("5.1.6.4.1-1"),
  /// All but the last of a frame.
  MERGED_BUFFERS_ARE_FULL("5.1.6.4.1-3"),
  /// Without GUEST_CSUM.
  FLAGS_ARE_0("5.1.6.4.1-5"),
  /// Without segmentation offloads.
  GSO_TYPE_IS_NONE("5.1.6.4.1-14"),
  /// Of a transmit or control buffer. That of a receive buffer shows in its frame.
  THE_USED_LENGTH_IS_RIGHT("2.7.8.2-2", "2.8.4-1"),
  /// What the device may only read.
  BUFFERS_ARE_NOT_WRITTEN("2.7.5.1-1", "2.8.15-1"),
  /// The parts of the ring that only the driver writes.
  THE_RING_IS_NOT_WRITTEN("2.7.5.1-3", "2.8.10-1"),
  /// No frame passes before SET_VRING_ENABLE.
  THE_RING_BEGINS_DISABLED("Ring states-11"),
  /// A waiting buffer is used after SET_VRING_KICK.
  THE_RING_STARTS_WITHOUT_A_KICK("Ring states-10"),
  /// At the latest when the ring has stopped.
  WRITTEN_PAGES_ARE_LOGGED("Migration-1"),
  /// No rule: the device has refused a choice that it may refuse.
  THE_SESSION_IS_POSSIBLE("");

  private final String split;
  private final String packed;

  Check(String rule) {
    this(rule, rule);
  }

  Check(String split, String packed) {
    this.split = split;
    this.packed = packed;
  }

  String rule(boolean packedRing) {
    return packedRing ? packed : split;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
