package braid.daemon.host.snapshot;

import braid.kernel.net.BridgeDatabase.FdbEntry;
import braid.kernel.net.BridgeDatabase.MdbEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A copy of the FDB entries of selected bridge ports, and of all MDB entries.
///
/// Guests can fill an FDB without limit, so the copy is bounded in such a way that one guest cannot
/// crowd out the others. A port whose entries were refused is read again when half of them are
/// gone.
///
/// It makes no system call, and is used by one thread at a time.
final class StationCache {
  static final int PORT_STATIONS_MAX = 16_384;

  /// Beyond this total, only ports with fewer than [#PORT_STATIONS_LEAST] entries get more.
  static final int STATIONS_SOFT_MAX = 65_536;

  static final int PORT_STATIONS_LEAST = 256;
  static final int STATIONS_MAX = 131_072;
  static final int GROUPS_MAX = 32_768;

  /// A port of a bridge, as interface indexes.
  record BridgePort(int bridge, int port) {}

  private record Key(int bridge, long vlanAndMac) {
    Key(int bridge, FdbEntry entry) {
      this(bridge, (long) entry.vlan() << 48 | entry.mac());
    }
  }

  private static final class PortState {
    final int bridge;
    int count;

    /// The count at which an entry was last refused, or 0.
    int fullAt;

    PortState(int bridge) {
      this.bridge = bridge;
    }
  }

  private final Map<Key, FdbEntry> stations = new HashMap<>();
  private final Map<Integer, PortState> ports = new LinkedHashMap<>();
  private final Set<MdbEntry> groups = new LinkedHashSet<>();

  /// The ports that wait to be read, oldest first.
  private final LinkedHashSet<Integer> unread = new LinkedHashSet<>();

  /// The port that is being read, unless that reading has become useless.
  private @Nullable BridgePort reading;

  /// The entries that have changed since that reading began. Its result may be older.
  private final Set<Key> changedWhileReading = new HashSet<>();

  private @Nullable BridgeEntries entries;

  /// Keeps the entries of exactly these ports from now on.
  ///
  /// @param joined the ports that have just joined their bridge, so that they have no entries yet
  void select(Set<BridgePort> selected, Set<Integer> joined) {
    boolean removed =
        ports
            .entrySet()
            .removeIf(
                port -> !selected.contains(new BridgePort(port.getValue().bridge, port.getKey())));
    if (removed) {
      stations.values().removeIf(entry -> !ports.containsKey(entry.port()));
      unread.retainAll(ports.keySet());
      reading = reading != null && selected.contains(reading) ? reading : null;
      entries = null;
    }
    for (BridgePort next : selected) {
      if (!ports.containsKey(next.port)) {
        ports.put(next.port, new PortState(next.bridge));
        if (!joined.contains(next.port)) {
          unread.add(next.port);
        }
        entries = null;
      }
    }
  }

  /// Applies a notification about an FDB entry, whichever port it names.
  void station(int bridge, FdbEntry entry, boolean present) {
    Key key = new Key(bridge, entry);
    if (reading != null && reading.bridge == bridge) {
      changedWhileReading.add(key);
      if (changedWhileReading.size() > STATIONS_SOFT_MAX) {
        reading = null;
      }
    }
    if (present) {
      put(key, entry);
    } else {
      remove(key);
    }
  }

  private void put(Key key, FdbEntry entry) {
    if (entry.equals(stations.get(key))) {
      return;
    }
    remove(key);
    PortState port = ports.get(entry.port());
    if (port == null || port.bridge != key.bridge) {
      return;
    }
    int most = stations.size() < STATIONS_SOFT_MAX ? PORT_STATIONS_MAX : PORT_STATIONS_LEAST;
    if (port.count >= most || stations.size() >= STATIONS_MAX) {
      port.fullAt = port.count;
      return;
    }
    port.count++;
    stations.put(key, entry);
    entries = null;
  }

  private void remove(Key key) {
    FdbEntry old = stations.remove(key);
    PortState port = old == null ? null : ports.get(old.port());
    if (old != null && port != null) {
      port.count--;
      if (port.fullAt > 0 && port.count <= port.fullAt / 2) {
        port.fullAt = 0;
        unread.add(old.port());
      }
      entries = null;
    }
  }

  /// Applies a notification about an MDB entry.
  void group(MdbEntry entry, boolean present) {
    if (present ? groups.size() < GROUPS_MAX && groups.add(entry) : groups.remove(entry)) {
      entries = null;
    }
  }

  /// Forgets the groups of an interface that is gone.
  void removeGroups(int link) {
    if (groups.removeIf(entry -> entry.port() == link)) {
      entries = null;
    }
  }

  /// Notifications were lost. The stations stay in use until their ports have been read again, and
  /// the caller reports all groups anew.
  void invalidate() {
    unread.addAll(ports.keySet());
    reading = null;
    groups.clear();
    entries = null;
  }

  boolean hasUnread() {
    return !unread.isEmpty();
  }

  /// The port whose entries the caller is to read from the kernel and give to [#endRead].
  Optional<BridgePort> beginRead() {
    changedWhileReading.clear();
    reading = null;
    if (!unread.isEmpty()) {
      // It goes to the end, so that a reading that fails again and again delays no other port.
      int port = unread.getFirst();
      unread.addLast(port);
      PortState state = ports.get(port);
      reading = state == null ? null : new BridgePort(state.bridge, port);
    }
    return Optional.ofNullable(reading);
  }

  /// Replaces the entries of a port, except those about which a notification has come since
  /// [#beginRead].
  void endRead(BridgePort port, List<FdbEntry> found) {
    PortState state = ports.get(port.port);
    if (state == null || state.bridge != port.bridge) {
      return;
    }
    // After an overflow the result is still newer than what is here, but the port stays unread.
    if (port.equals(reading)) {
      unread.remove(port.port);
    }
    int before = stations.size();
    stations
        .entrySet()
        .removeIf(old ->
            old.getValue().port() == port.port && !changedWhileReading.contains(old.getKey()));
    state.count -= before - stations.size();
    state.fullAt = found.size() >= PORT_STATIONS_MAX ? PORT_STATIONS_MAX : 0;
    for (FdbEntry entry : found) {
      Key key = new Key(port.bridge, entry);
      if (!changedWhileReading.contains(key)) {
        put(key, entry);
      }
    }
    reading = null;
    changedWhileReading.clear();
    entries = null;
  }

  /// The present entries. It is the same object until they change.
  BridgeEntries entries() {
    if (entries == null) {
      Set<Integer> read = new HashSet<>(ports.keySet());
      read.removeAll(unread);
      entries =
          new BridgeEntries(List.copyOf(stations.values()), Set.copyOf(read), List.copyOf(groups));
    }
    return entries;
  }
}
