package braid.daemon.bridge;

import braid.kernel.net.BridgeDatabase.FdbEntry;
import braid.ssi.wire.Macs;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;

/// The stations that have aged out of a bridge's FDB. A router may keep their ARP entries for
/// hours. The LAN then floods their frames, and a lender passes on only those for stations that
/// were announced.
///
/// It makes no system call. One thread.
final class QuietStations {
  /// Each costs a look-up in every survey. The longest quiet one makes room.
  static final int STATIONS_MAX = 1024;

  private final SequencedSet<FdbEntry> quiet = new LinkedHashSet<>();
  private List<FdbEntry> before = List.of();

  /// Notes a complete reading of the FDB. These must be less than its ageing time apart.
  ///
  /// @param stayed whether the entry's port still has carrier, and the FDB has the address nowhere
  void survey(List<FdbEntry> present, Predicate<FdbEntry> stayed) {
    Set<FdbEntry> now = Set.copyOf(present);
    quiet.removeAll(now);
    for (FdbEntry entry : before) {
      // A virtual router leaves its port without any other sign than its silence.
      if (!now.contains(entry) && !Macs.virtualRouter(entry.mac())) {
        quiet.add(entry);
        if (quiet.size() > STATIONS_MAX) {
          quiet.removeFirst();
        }
      }
    }
    quiet.removeIf(stayed.negate());
    before = present;
  }

  /// The bridge has forgotten the LAN's stations, so one that is missing at the next survey may
  /// have moved there.
  void flushed() {
    before = List.of();
  }

  /// Where they were seen last.
  List<FdbEntry> all() {
    return List.copyOf(quiet);
  }
}
