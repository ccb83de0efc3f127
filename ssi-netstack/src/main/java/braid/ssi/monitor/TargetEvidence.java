package braid.ssi.monitor;

/// What the NICs of one worker have heard from one target. Times are in nanoseconds.
final class TargetEvidence {
  static final long NEVER = Long.MIN_VALUE / 2;

  /// Where it last answered a probe.
  int vlan = ProbeVlan.NONE;

  /// Its address on the LAN, 0 until it is heard.
  long mac;

  /// When it last sent ARP from its IP address, and so had that address.
  long confirmedAt = NEVER;

  /// When it was last heard checking that its address is free (RFC 5227).
  long checkingAt = NEVER;

  /// When it last answered a link-local sender.
  long linkLocalAt = NEVER;

  /// It has had its one probe from 0.0.0.0 without any evidence.
  boolean tried;
}
