package braid.ssi.station;

import braid.port.Counter;
import braid.port.Ethernet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which MAC address is behind which port, per segment ([Segments]). A switch forwards by it, and
/// the bond behind that switch announces from it. Addresses on the LAN are not stored.
///
/// | | guarded station | learned station |
/// |---|---|---|
/// | comes from | the port's configuration | a frame that the port sent |
/// | reachable in | every segment that the port carries | the segment of that frame |
/// | after an age without a frame from it | stays | is only announced ([AgedStations]) |
/// | when it shows up elsewhere | stays | moves to that port, or is forgotten for the LAN |
/// | when the guest leaves ([#attached]) | stays reserved, but is not here | is forgotten |
///
/// **Limits.** Each port has a quota, and keeps a small part of it even when other ports have
/// filled the table. A new station over the limit replaces a short-lived one of its own port, or is
/// not stored; never one of another port. Its frames are forwarded all the same.
///
/// **Thread**: the worker's. Times are nanoseconds on its clock. Allocates only while it grows.
public final class StationTable {
  /// Most stations of one port, unless the table is very small or very large.
  public static final int PORT_QUOTA = 16_384;

  private static final long SWEEP_GAP_NANOS = 1_000_000_000;
  private static final long NO_KEY = -1;

  final IpBindings bindings;
  final List<PortStations> ports = new ArrayList<>();

  private final int capacity;
  private final int quota;
  private final int guaranteed;
  private final long ageNanos;
  private final AgedStations aged;
  private final LongMap<Station> byKey;
  private final LongMap<Station> learnedByMac;
  private final LongMap<PortStations> guardedByMac;
  private final Counter learnings = new Counter("addresses_learned");
  private final Counter moves = new Counter("addresses_moved");
  private final Counter forgotten = new Counter("addresses_forgotten");
  private @Nullable Station unused;

  /// The last destination that was looked up, with its station and its guarded port: most frames of
  /// a batch go to one address.
  private long lastKey = NO_KEY;

  private @Nullable Station lastStation;
  private @Nullable PortStations lastGuarded;

  private Runnable changed = () -> {};
  private int size;
  private int learned;
  private long sweepAt = Long.MAX_VALUE;

  /// An empty table.
  ///
  /// @param capacity most stations, besides the 1/1024 of it that each port can always have
  /// @param ageNanos how long a learned station stays after its last frame
  /// @param seed     for the hash; unknown to guests
  public StationTable(int capacity, long ageNanos, long seed) {
    this.capacity = capacity;
    this.quota = Math.clamp(PORT_QUOTA, capacity / 4, capacity - capacity / 4);
    this.guaranteed = capacity / 1024;
    this.ageNanos = ageNanos;
    this.aged = new AgedStations(seed);
    this.byKey = new LongMap<>(seed);
    this.learnedByMac = new LongMap<>(seed);
    this.guardedByMac = new LongMap<>(seed);
    this.bindings = new IpBindings(seed);
  }

  /// A station that is behind a port.
  ///
  /// @param segment see [Segments]
  public record Entry(StationPort port, long mac, int segment) {}

  /// Sets what runs when [#entries] may have changed, other than by ageing. It must not block.
  public void onChange(Runnable action) {
    changed = action;
  }

  /// The stations that are behind attached ports now. Allocates.
  public List<Entry> entries(long now) {
    return ports.stream()
        .filter(port -> port.attached)
        .flatMap(port ->
            port.stations.stream()
                .filter(station -> !expired(station, now))
                .map(station -> new Entry(port.port(), station.mac(), station.segment())))
        .toList();
  }

  /// An upper limit for the number of [#entries].
  public int size() {
    return size;
  }

  // Ports

  /// Adds a port that is attached and learns its stations.
  public PortStations add(StationPort port) {
    PortStations made = new PortStations(port);
    ports.add(made);
    return made;
  }

  /// Removes a port with its stations and its guarded addresses.
  public void remove(PortStations port) {
    clear(port);
    aged.clear(port);
    guard(port, new long[0]);
    port.attached = false;
    ports.remove(port);
  }

  /// Changes a port's settings; its stations stay as far as these allow them.
  ///
  /// @param guarded  its configured MACs, which no other port has; none to learn them
  /// @param untagged the segment of the frames that are untagged at the port
  public void configure(PortStations port, long[] guarded, int untagged, long now) {
    byte[] saved = StationSnapshot.save(this, port, now);
    clear(port);
    if (guarded.length > 0 || untagged != port.untagged) {
      aged.clear(port);
    }
    port.untagged = untagged;
    guard(port, guarded);
    // The guest's own address is announced in the port's segment even if it has sent nothing.
    for (long mac : guarded) {
      insert(port, Station.key(untagged, mac), now).reservedOnly = mac != guarded[0];
    }
    StationSnapshot.restore(this, port, saved, now);
  }

  /// The guest of a port has come or gone. Its learned stations and IP addresses go with it. The
  /// segments of its guarded addresses and of its groups stay, because a guest that was only paused
  /// does not show them again.
  ///
  /// @return whether it has come and has missed announcements
  public boolean attached(PortStations port, boolean attached) {
    if (port.attached && !attached) {
      bindings.clear(port);
      aged.clear(port);
      if (port.guarded.length == 0) {
        clear(port);
      }
    }
    port.attached = attached;
    changed.run();
    boolean due = attached && port.missed;
    port.missed &= !attached;
    return due;
  }

  private void guard(PortStations port, long[] macs) {
    for (long mac : port.guarded) {
      guardedByMac.remove(mac);
    }
    port.guarded = macs.clone();
    lastKey = NO_KEY;
    for (long mac : macs) {
      guardedByMac.put(mac, port);
      forgetLearned(mac);
    }
  }

  /// Removes the learned stations with this address, in all segments.
  public void forgetLearned(long mac) {
    for (Station each = learnedByMac.get(mac); each != null; each = learnedByMac.get(mac)) {
      forget(each);
    }
    for (Station each = aged.first(mac); each != null; each = aged.first(mac)) {
      aged.remove(each.key);
    }
  }

  private void clear(PortStations port) {
    while (!port.stations.isEmpty()) {
      forget(port.stations.getLast());
    }
    bindings.clear(port);
  }

  // Look-ups

  /// The port for a frame to `mac`, null when it is behind none. Counts as activity of the station.
  public @Nullable PortStations destination(int segment, long mac, long now) {
    long key = Station.key(segment, mac);
    if (key != lastKey) {
      lastKey = key;
      lastStation = byKey.get(key);
      lastGuarded = lastStation == null ? guardedIn(segment, mac) : null;
    }
    Station station = lastStation;
    if (station == null) {
      return ifAttached(lastGuarded);
    }
    station.count(now);
    return station.guarded ? ifAttached(station.port) : expired(station, now) ? null : station.port;
  }

  /// What [#destination] would return; changes nothing.
  public @Nullable PortStations peek(int segment, long mac, long now) {
    return portOf(station(Station.key(segment, mac), now), segment, mac);
  }

  private @Nullable PortStations portOf(@Nullable Station station, int segment, long mac) {
    if (station != null && !station.guarded) {
      return station.port;
    }
    return ifAttached(station == null ? guardedIn(segment, mac) : station.port);
  }

  private static @Nullable PortStations ifAttached(@Nullable PortStations port) {
    return port != null && port.attached ? port : null;
  }

  /// The port for which `mac` is configured, attached or not; null when there is none.
  public @Nullable PortStations guardedBy(long mac) {
    return guardedByMac.get(mac);
  }

  /// As [#guardedBy], if that port carries the segment.
  public @Nullable PortStations guardedIn(int segment, long mac) {
    PortStations port = guardedByMac.get(mac);
    return port != null && port.port().carries(segment) ? port : null;
  }

  /// Whether `mac` is behind a port, in any segment.
  public boolean contains(long mac) {
    PortStations port = guardedByMac.get(mac);
    return (port != null && port.attached) || learnedByMac.get(mac) != null;
  }

  /// The same, or it has aged out and has not been seen elsewhere.
  public boolean presumes(long mac) {
    return contains(mac) || agedOut(mac);
  }

  /// Whether `mac` has aged out, and has not been seen elsewhere.
  public boolean agedOut(long mac) {
    return aged.first(mac) != null;
  }

  /// The first address of the first guarded port that is attached, 0 when there is none.
  public long first() {
    for (int i = 0; i < ports.size(); i++) {
      PortStations port = ports.get(i);
      if (port.attached && port.guarded.length > 0) {
        return port.guarded[0];
      }
    }
    return 0;
  }

  /// Whether a frame from the LAN with this source is one of our own that came back. Otherwise its
  /// sender is on the LAN: it has moved there, or is another station in another segment.
  ///
  /// @param withinNanos how long after it was sent a frame can come back; 0 when none can
  public boolean echo(int segment, long mac, long withinNanos, long now) {
    Station station = station(Station.key(segment, mac), now);
    station = station == null ? aged.get(Station.key(segment, mac)) : station;
    if (station == null || station.guarded) {
      return portOf(station, segment, mac) != null;
    }
    return now - Math.max(station.seenAt, station.announcedAt) < withinNanos;
  }

  @Nullable Station station(long key, long now) {
    Station station = byKey.get(key);
    return station == null || expired(station, now) ? null : station;
  }

  /// Whether there is evidence that a station is behind its port now. No other is announced.
  boolean present(Station station, long now) {
    PortStations port = station.port;
    return port != null
        && port.attached
        && !station.reservedOnly
        && (!expired(station, now) || station.equals(aged.get(station.key)));
  }

  boolean expired(Station station, long now) {
    return !station.guarded && now - station.seenAt >= ageNanos;
  }

  // Learning

  /// A frame from `mac` came in by `port`, which may use that address.
  public void seen(PortStations port, int segment, long mac, long now) {
    seen(port, segment, mac, 1, now);
  }

  /// The same for several frames.
  public void seen(PortStations port, int segment, long mac, int frames, long now) {
    long key = Station.key(segment, mac);
    Station station = port.last;
    if (station == null || station.key != key || expired(station, now)) {
      station = learn(port, key, now);
      port.last = station;
    }
    if (station != null) {
      station.seenAt = now;
      station.reservedOnly = false;
      station.count(frames, now);
    }
  }

  /// As [#seen] if the station is known behind `port`, but the frame is left to [#repeated].
  ///
  /// @return false, and nothing has changed, if it is not
  public boolean seenAgain(PortStations port, int segment, long mac, long now) {
    Station station = station(Station.key(segment, mac), now);
    if (station == null || station.port != port) {
      return false;
    }
    port.last = station;
    seen(port, segment, mac, 0, now);
    return true;
  }

  /// Counts further frames as activity of the stations that [#seen] and [#destination] have just
  /// found.
  public void repeated(PortStations port, int frames, long now) {
    if (port.last != null) {
      port.last.count(frames, now);
    }
    if (lastStation != null) {
      lastStation.count(frames, now);
    }
  }

  /// A frame from `mac` came from the LAN: a learned station with that address has moved there.
  public void seenOnLan(int segment, long mac, long now) {
    aged.remove(Station.key(segment, mac));
    Station station = learned == 0 ? null : byKey.get(Station.key(segment, mac));
    if (station != null && !station.guarded) {
      moves.add(expired(station, now) ? 0 : 1);
      forget(station);
    }
  }

  /// A frame from a guarded address came from the LAN. Unless that is its port's first address, it
  /// is not announced until it sends here again. It stays reserved for the port.
  ///
  /// @param echoNanos how long after it was sent a frame of our own can come back
  public void guardedSeenOnLan(int segment, long mac, long echoNanos, long now) {
    Station station = byKey.get(Station.key(segment, mac));
    if (station != null && station.guarded && station.port != null) {
      station.reservedOnly |=
          mac != station.port.guarded[0]
              && now - Math.max(station.seenAt, station.announcedAt) >= echoNanos;
    }
  }

  /// The station with this key, now behind `port`; null when there is no room for it.
  @Nullable Station learn(PortStations port, long key, long now) {
    aged.remove(key);
    Station known = byKey.get(key);
    if (known != null) {
      boolean expired = expired(known, now);
      if (known.port == port && !expired) {
        return known;
      }
      moves.add(expired ? 0 : 1);
      forget(known);
    }
    int own = port.stations.size();
    if (own >= quota || (size >= capacity && own >= guaranteed)) {
      port.overflow(now);
      Station replaced = port.replaceable();
      if (replaced == null) {
        return null;
      }
      forget(replaced);
    }
    return insert(port, key, now);
  }

  private Station insert(PortStations port, long key, long now) {
    Station station = unused == null ? new Station() : unused;
    unused = station.next;
    station.begin(key, port.guarded.length > 0, now);
    port.add(station);
    byKey.put(key, station);
    lastKey = NO_KEY;
    size++;
    changed.run();
    if (!station.guarded) {
      Station sibling = learnedByMac.get(key & Ethernet.BROADCAST);
      if (sibling != null) {
        sibling.previous = station;
        station.next = sibling;
      }
      learnedByMac.put(station.mac(), station);
      learned++;
      learnings.add(1);
      sweepAt = Math.min(sweepAt, now + ageNanos);
    }
    return station;
  }

  private void forget(Station station) {
    if (!station.guarded) {
      unlink(station);
      learned--;
      forgotten.add(1);
    }
    byKey.remove(station.key);
    lastKey = NO_KEY;
    size--;
    changed.run();
    if (station.port != null) {
      station.port.remove(station);
    }
    station.next = unused;
    unused = station;
  }

  private void unlink(Station station) {
    Station next = station.next;
    if (next != null) {
      next.previous = station.previous;
    }
    if (station.previous != null) {
      station.previous.next = next;
    } else if (next != null) {
      learnedByMac.put(station.mac(), next);
    } else {
      learnedByMac.remove(station.mac());
    }
  }

  /// Removes the stations that have aged out. Cheap while none is due.
  public void expire(long now) {
    if (now < sweepAt) {
      return;
    }
    long next = Long.MAX_VALUE;
    for (int p = 0; p < ports.size(); p++) {
      List<Station> stations = ports.get(p).stations;
      for (int i = stations.size() - 1; i >= 0; i--) {
        Station station = stations.get(i);
        if (expired(station, now)) {
          aged.add(ports.get(p), station);
          forget(station);
        } else if (!station.guarded) {
          next = Math.min(next, station.seenAt + ageNanos);
        }
      }
    }
    sweepAt = Math.max(next, now + SWEEP_GAP_NANOS);
  }

  /// The time of a station's last frame was set back.
  void backdate(Station station, long seenAt) {
    station.seenAt = seenAt;
    station.learnedAt = Math.min(station.learnedAt, seenAt);
    sweepAt = Math.min(sweepAt, seenAt + ageNanos);
  }

  /// How many learned stations there are.
  public int learned() {
    return learned;
  }

  /// Of learned stations: how many came, moved and went. Any thread.
  public List<Counter> counters() {
    return List.of(learnings, moves, forgotten);
  }
}
