package braid.ssi.station;

import braid.port.Ethernet;
import braid.ssi.wire.Macs;
import org.jspecify.annotations.Nullable;

/// The learned stations that have aged out of a [StationTable], and have not been seen elsewhere. A
/// router may keep their ARP entries for hours, and a lender passes on only the frames for stations
/// that were announced. So a failover still announces them.
///
/// **Thread**: the worker's. Allocates only while it grows.
final class AgedStations {
  /// The most of one port. Each is a frame in every round of announcements, and an entry at a lender.
  static final int PORT_MAX = 256;

  /// Those with one address are linked by `next`.
  private final LongMap<Station> byMac;

  private int size;
  private @Nullable Station unused;

  /// @param seed for the hash; unknown to guests
  AgedStations(long seed) {
    this.byMac = new LongMap<>(seed);
  }

  /// Keeps a station that is about to be forgotten, perhaps in place of another one of its port.
  void add(PortStations port, Station expired) {
    // A virtual router leaves its port without any other sign than its silence.
    if (Macs.virtualRouter(expired.mac())) {
      return;
    }
    if (port.aged.size() == PORT_MAX) {
      remove(port.aged.getFirst().key);
    }
    Station station = unused == null ? new Station() : unused;
    unused = station.next;
    station.begin(expired.key, false, expired.seenAt);
    station.port = port;
    port.aged.add(station);
    station.next = byMac.get(station.mac());
    byMac.put(station.mac(), station);
    size++;
  }

  @Nullable Station get(long key) {
    Station station = first(key & Ethernet.BROADCAST);
    while (station != null && station.key != key) {
      station = station.next;
    }
    return station;
  }

  /// One with this address, in any segment.
  @Nullable Station first(long mac) {
    return size == 0 ? null : byMac.get(mac);
  }

  /// The station has shown up, here or elsewhere.
  void remove(long key) {
    Station station = get(key);
    if (station != null && station.port != null) {
      unlink(station);
      size--;
      station.port.aged.remove(station);
      station.port = null;
      station.next = unused;
      unused = station;
    }
  }

  private void unlink(Station station) {
    Station next = station.next;
    Station before = first(station.mac());
    if (station.equals(before) && next == null) {
      byMac.remove(station.mac());
    } else if (station.equals(before) && next != null) {
      byMac.put(station.mac(), next);
    }
    for (; before != null; before = before.next) {
      if (station.equals(before.next)) {
        before.next = next;
      }
    }
  }

  void clear(PortStations port) {
    while (!port.aged.isEmpty()) {
      remove(port.aged.getLast().key);
    }
  }
}
