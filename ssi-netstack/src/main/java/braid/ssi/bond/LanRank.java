package braid.ssi.bond;

/// What is known of the LAN behind a member from outside its bond ([Bond#lanRank]).
public enum LanRank {
  /// Nothing speaks against it.
  NORMAL,
  /// It works, but may lead to another LAN, or lacks an MTU or a VLAN: it is used last.
  LAST,
  /// The LAN does not answer through it: a failed check.
  SILENT,
  /// It loses frames, and another member does not: a failed check.
  LOSSY
}
