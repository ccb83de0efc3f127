package braid.daemon.wiring.takeover;

import braid.daemon.guest.GuestUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The stations behind the guests of the node that this process replaces. A quiet station would
/// otherwise be left out of the next failover.
///
/// **Thread**: one control thread.
final class InheritedStations {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final String KIND = "stations";

  private final Map<String, byte[]> saved = new HashMap<>();
  private final List<GuestUnit> guests = new ArrayList<>();

  /// The old node's line about a guest; empty when the guest has no switch port.
  static Optional<List<String>> line(GuestUnit guest) {
    // The name is not the second word: Predecessor takes any such line for that guest's orders.
    return guest
        .saveStations()
        .map(bytes -> List.of(KIND, HexFormat.of().formatHex(bytes), guest.spec().name()));
  }

  /// Keeps a line of the old node, if it is about stations.
  void read(HandOverSocket.Line line) {
    if (line.kind().equals(KIND)) {
      saved.put(line.words().get(2), HexFormat.of().parseHex(line.words().get(1)));
    }
  }

  /// The session of this guest goes on here.
  void resume(GuestUnit guest) {
    guests.add(guest);
  }

  /// Gives the guests their stations; the NICs are ours by now, so they can be announced.
  void restore() {
    for (GuestUnit guest : guests) {
      try {
        Optional.ofNullable(saved.get(guest.spec().name())).ifPresent(guest::restoreStations);
      } catch (IllegalArgumentException e) {
        LOG.warn("{}: {}; the others are learned again", guest, e.getMessage());
      }
    }
  }
}
