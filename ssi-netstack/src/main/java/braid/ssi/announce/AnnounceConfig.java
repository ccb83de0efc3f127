package braid.ssi.announce;

import braid.ssi.wire.Range;

/// Announcements to the network after a change of the active member.
///
/// @param count         how often addresses are announced, 0 to 10, default 3
/// @param intervalNanos between two announcements, 1 ms to 10 s, default 100 ms; the first goes
///                      at once
/// @param graceNanos    how long after a change unicast frames for a local address are still
///                      taken from members not in use, 0 to 60 s, default 1 s
/// @param rate          most announcements in a second, 10 to 1,000,000, default 1,000
public record AnnounceConfig(int count, long intervalNanos, long graceNanos, int rate) {
  private static final long MS = 1_000_000;
  private static final int RATE = 1_000;

  /// 3 times, 100 ms, 1 s, 1,000 a second.
  public static final AnnounceConfig DEFAULT = new AnnounceConfig(3, 100 * MS, 1_000 * MS);

  /// Checks the ranges.
  public AnnounceConfig {
    Range.check("announce-count", count, 0, 10);
    Range.check("announce-interval", intervalNanos, MS, 10_000 * MS);
    Range.check("grace", graceNanos, 0, 60_000 * MS);
    Range.check("announce-rate", rate, 10, 1_000_000);
  }

  /// At the default rate.
  public AnnounceConfig(int count, long intervalNanos, long graceNanos) {
    this(count, intervalNanos, graceNanos, RATE);
  }
}
