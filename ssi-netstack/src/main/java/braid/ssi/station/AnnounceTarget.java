package braid.ssi.station;

import braid.port.Port;
import org.jspecify.annotations.Nullable;

/// Where and under which MAC addresses a [StationAnnouncer] announces stations. Called on the
/// worker, for each frame.
public interface AnnounceTarget {
  /// The member to send on; null ends the announcements.
  @Nullable Port member();

  /// The address under which the LAN is to find the station `mac` at that member; 0 if
  /// that station is not to be announced there.
  long source(long mac);

  /// The source address of queries for multicast groups; 0 to send none.
  long querier();
}
