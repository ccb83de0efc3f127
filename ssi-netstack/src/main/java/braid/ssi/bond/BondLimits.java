package braid.ssi.bond;

import braid.ssi.lacp.LacpConfig;

/// Limits of a bond.
final class BondLimits {
  /// Frames taken from the active member, or moved by a resend, at a time.
  static final int BATCH = 64;

  /// Frames taken from each backup member in one turn, so that a flood there does not starve the
  /// active one.
  static final int BACKUP_BATCH = 16;

  /// Probes that a member's device may hold at a time; two checks at their fastest make one each
  /// 3.33 ms.
  static final int PROBES = 8;

  /// Copies of frames that may be out at a time in mode broadcast.
  static final int COPIES = 128;

  /// Frames that wait for one member's room.
  static final int HELD = 256;

  /// Frames taken back from dead members that may wait for room on others.
  static final int BACKLOG = 16_384;

  /// How long they wait when none of them can move.
  static final long BACKLOG_NANOS = 1_000_000_000;

  /// How long flows may take to find a gap and leave a member that is drained.
  static final long LEAVE_NANOS = 1_000_000_000;

  /// Members of a bond.
  static final int MEMBERS = LacpConfig.LINKS;

  private BondLimits() {}
}
