package braid.daemon.host.snapshot;

import braid.kernel.net.BridgeDatabase;
import java.util.List;
import java.util.Set;

/// Who is behind the ports of the host's bridges. Immutable.
///
/// @param fdb  the learned and static entries of the ports that were selected by
///             [HostMonitor#select], within the limits of [StationCache]
/// @param read the selected ports that have been read. The others may have more entries
/// @param mdb  the multicast groups of all bridges
public record BridgeEntries(
    List<BridgeDatabase.FdbEntry> fdb, Set<Integer> read, List<BridgeDatabase.MdbEntry> mdb) {
  /// No entry.
  public static final BridgeEntries NONE = new BridgeEntries(List.of(), Set.of(), List.of());
}
