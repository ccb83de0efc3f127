package braid.daemon.wiring;

import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.fabric.RemoteNic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Keeps the last record of each NIC that a bond uses. A session can outlast its node's place in
/// the directory; without a record beacons would have no peer to ask, and a bond no known
/// alternative to a port that is silent.
///
/// **Thread**: any, one at a time.
final class LastRecords {
  private Map<String, NicRecord> last = Map.of();

  /// `map`, with the last records of those of `used` that it has lost. Others are forgotten.
  NicMap complete(NicMap map, List<RemoteNic> used) {
    Map<String, NicRecord> kept = new HashMap<>();
    List<NicRecord> lost = new ArrayList<>();
    for (RemoteNic nic : used) {
      String name = nic.node() + "/" + nic.nic();
      NicRecord present = map.find(nic.node(), nic.nic()).orElse(null);
      NicRecord record = present == null ? last.get(name) : present;
      if (record != null && kept.put(name, record) == null && present == null) {
        lost.add(record);
      }
    }
    last = kept;
    if (lost.isEmpty()) {
      return map;
    }
    List<NicRecord> nics = new ArrayList<>(map.nics());
    nics.addAll(lost);
    nics.sort(Comparator.comparing(NicRecord::node).thenComparing(NicRecord::nic));
    return new NicMap(
        map.version(), map.members(), map.expected(), nics, map.owners(), map.staleness());
  }
}
