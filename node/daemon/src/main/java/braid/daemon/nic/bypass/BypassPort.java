package braid.daemon.nic.bypass;

import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.BridgeBypass;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.vswitch.PortHooks;
import braid.ssi.vswitch.Switch;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Wraps the TAP of a NIC. It learns the borrowed stations and the peers that they send to, and
/// drops what the bridge would have dropped and the echoes of multicast. While it is enabled, a
/// borrowed frame leaves by the filters or by the socket, or is dropped. It never enters the bridge
/// by the TAP, and never goes straight to a guest of this node.
///
/// The first frames of a new station wait until the kernel's filters know it, because the replies
/// would be lost until then.
///
/// **Thread**: the worker. No allocation per frame.
final class BypassPort extends ThroughPort {
  /// The longest wait for the filters.
  static final long WAIT_NANOS = 20_000_000;

  /// A bridge's default ageing time.
  static final long AGE_NANOS = 300_000_000_000L;

  /// No longer than a bridge's quick announcements after its return to its own uplink.
  private static final long UNCOUNTED_ECHO_NANOS = 1_000_000_000L;

  private static final long ECHO_NANOS = 2_000_000_000L;
  private static final long PEER_NANOS = 60_000_000_000L;
  private static final int PEERS_MAX = 1024;

  /// Bridges forward none of the 15 addresses that follow this one (IEEE 802.1Q, table 8-1).
  private static final long BRIDGE_GROUP = 0x0180_c200_0000L;

  /// What the filters should know.
  ///
  /// @param stations all borrowed stations
  /// @param active   those with recent traffic
  /// @param peers    the destinations of their recent unicast
  /// @param version  for [#installed]
  record Snapshot(
      List<Station> stations, List<Station> active, List<Station> peers, long version) {}

  /// What happens to borrowed frames.
  private enum State {
    /// They pass unread, like all others.
    DISABLED,
    /// They are dropped, because they have no way to the uplink.
    CLOSED,
    /// They leave by the filters on the TAP, as do the frames of this node's own bonds.
    FILTERS,
    /// They leave by a packet socket.
    SOCKET
  }

  private final ZonePort zones;
  private final Switch hub;
  private final Clock clock;
  private final BooleanSupplier blocked;
  private final Runnable changed;
  private final SeenStations stations = new SeenStations(BridgeBypass.STATIONS_MAX);
  private final SeenStations peers = new SeenStations(PEERS_MAX);
  private final Frame[] waiting = new Frame[Cable.BATCH];
  private int waitingCount;
  private long waitUntil;
  private Counter refused;
  private BooleanSupplier guestsSend = () -> false;
  private State state = State.DISABLED;
  private int echoes;
  private long hostMac;
  private int mtu;
  private long version;
  private long overflowUntil;

  /// @param hub     the NIC's switch
  /// @param blocked whether the bridge has blocked its uplink
  /// @param changed called when there is a new [#snapshot]; it must not wait
  BypassPort(ZonePort zones, Switch hub, Clock clock, BooleanSupplier blocked, Runnable changed) {
    super(zones);
    this.zones = zones;
    this.hub = hub;
    this.clock = clock;
    this.blocked = blocked;
    this.changed = changed;
    this.refused = new Counter("tx_drop_bypass");
    this.overflowUntil = clock.nanos();
  }

  /// While it is not enabled, every frame passes unread. Call it only while neither the filters
  /// nor a socket are in use.
  void enable(boolean on) {
    state = on ? State.CLOSED : State.DISABLED;
    PortHooks.separateZones(hub, on);
    if (!on) {
      stations.clear();
      peers.clear();
    } else {
      refused = counters().shared(refused.name());
      add(
          hub.stations().entries(clock.nanos()).stream()
              .filter(entry ->
                  entry.segment() < Ethernet.VLAN_MASK && borrowed(entry.mac(), entry.segment()))
              .map(entry -> new Station(entry.mac(), entry.segment()))
              .toList());
    }
  }

  private boolean borrowed(long mac, int vlan) {
    return PortHooks.zoneOf(hub, mac, vlan) == Bypass.BORROWED_ZONE;
  }

  /// Adds stations that have sent before it was enabled.
  void add(List<Station> known) {
    for (Station station : known) {
      long key = SeenStations.key(station.mac(), station.vlan());
      if (stations.find(key) < 0) {
        stations.add(key, clock.nanos());
      }
    }
  }

  /// Sets what borrowed frames are checked against.
  ///
  /// @param bridgeMac the host's address, which no borrowed station may take
  /// @param uplinkMtu bytes of payload
  void limits(long bridgeMac, int uplinkMtu) {
    hostMac = bridgeMac;
    mtu = uplinkMtu;
  }

  /// Sets what tells whether frames of this node may be those of a guest. They are dropped while the
  /// filters are in place, which would let them pass the host's packet filter.
  void guestsSend(BooleanSupplier any) {
    guestsSend = any;
  }

  /// The filters on the TAP are in place.
  void useFilters() {
    close();
    state = State.FILTERS;
    echoes = BridgeBypass.ECHOES;
  }

  /// Borrowed frames are to use another port, and leave the TAP to this node.
  ///
  /// @param socketEchoes how often multicast comes back from that port
  void useSocket(Port socket, int socketEchoes) {
    close();
    state = State.SOCKET;
    zones.borrowers(socket);
    echoes = socketEchoes;
  }

  /// Drops borrowed frames from now on; before their way is taken down.
  void close() {
    sendWaiting();
    if (state != State.DISABLED) {
      state = State.CLOSED;
    }
    zones.borrowers(null);
  }

  /// Forgets the stations of this node that have used the filters, and returns them.
  List<Station> removeLocal() {
    List<Station> local =
        stations.all().stream()
            .filter(it -> PortHooks.zoneOf(hub, it.mac(), it.vlan()) == Bypass.LOCAL_ZONE)
            .toList();
    local.forEach(it -> forget(SeenStations.key(it.mac(), it.vlan())));
    return local;
  }

  private void forget(long key) {
    int at = stations.find(key);
    if (at >= 0) {
      stations.remove(at);
      changed.run();
    }
  }

  /// Ages the peers and the echoes, and returns the content of the tables.
  Snapshot snapshot() {
    long now = clock.nanos();
    stations.forgetEchoes(now - ECHO_NANOS);
    peers.removeIdle(now - PEER_NANOS);
    return new Snapshot(
        stations.all(),
        stations.recent(now - AGE_NANOS, BridgeBypass.DIRECT_MAX),
        peers.recent(now - PEER_NANOS, BridgeBypass.DIRECT_MAX),
        version);
  }

  /// Whether a station has found no room in the table within the ageing time. Quiet stations
  /// are removed only to make room, because unicast for an unknown one is not delivered.
  boolean overflowed() {
    long now = clock.nanos();
    if (stations.size() > BridgeBypass.STATIONS_MAX / 2) {
      stations.removeIdle(now - AGE_NANOS);
    }
    return now - overflowUntil < 0;
  }

  /// The filters know the stations of that snapshot.
  void installed(long snapshotVersion) {
    if (snapshotVersion == version) {
      sendWaiting();
    }
  }

  @Override
  public void send(Frame[] frames, int count) {
    if (state == State.DISABLED) {
      super.send(frames, count);
      return;
    }
    sendWaiting();
    long now = clock.nanos();
    long before = version;
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (frame.headLength() >= Ethernet.HEADER_BYTES && maySend(frame, now)) {
        frames[kept++] = frame;
      } else {
        refused.add(1);
        frame.release();
      }
    }
    if (version != before && kept <= waiting.length) {
      System.arraycopy(frames, 0, waiting, 0, kept);
      waitingCount = kept;
      waitUntil = now + WAIT_NANOS;
    } else {
      super.send(frames, kept);
    }
  }

  private boolean maySend(Frame frame, long now) {
    long source = frame.mac(Ethernet.SOURCE);
    if (frame.zone() == Bypass.LOCAL_ZONE) {
      if (state != State.FILTERS) {
        forget(SeenStations.key(source, vlan(frame))); // it may have migrated to this node
        return true;
      }
      if (guestsSend.getAsBoolean()) {
        return false;
      }
    }
    int longest = mtu + Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES;
    return state != State.CLOSED
        && !blocked.getAsBoolean()
        && source != hostMac
        && (!frame.needsChecksum() || frame.checksumStart() >= Ethernet.HEADER_BYTES)
        && (frame.gsoType() != 0 || frame.length() <= longest)
        && note(frame, now);
  }

  /// Learns from a frame.
  ///
  /// @return false when it must not reach the wire
  private boolean note(Frame frame, long now) {
    int vlan = vlan(frame);
    long destination = frame.mac(Ethernet.DESTINATION);
    long source = SeenStations.key(frame.mac(Ethernet.SOURCE), vlan);
    int at = stations.find(source);
    if (at < 0) {
      at = stations.add(source, now);
      if (at < 0) {
        if (now - overflowUntil >= 0) {
          changed.run();
        }
        overflowUntil = now + AGE_NANOS;
        return state != State.FILTERS && !linkLocal(destination);
      }
      version++;
      changed.run();
    }
    stations.seen(at, now);
    if (!Ethernet.group(destination)) {
      notePeer(SeenStations.key(destination, vlan), now);
    } else if (linkLocal(destination)) {
      return false; // a bond sends these only so that its station is learned here again
    } else {
      stations.expectEchoes(at, echoes, now);
    }
    return true;
  }

  private void notePeer(long key, long now) {
    int at = peers.find(key);
    if (at >= 0) {
      peers.seen(at, now);
    } else if (peers.add(key, now) >= 0) {
      changed.run();
    }
  }

  private void sendWaiting() {
    int count = waitingCount;
    if (count > 0) {
      waitingCount = 0;
      if (blocked.getAsBoolean()) {
        Frame.release(waiting, 0, count);
      } else {
        super.send(waiting, count);
      }
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    if (waitingCount > 0 && clock.nanos() - waitUntil >= 0) {
      sendWaiting();
    }
    int got = super.receive(into, max);
    if (state == State.DISABLED || got == 0) {
      return got;
    }
    long now = clock.nanos();
    int kept = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (frame.headLength() >= Ethernet.HEADER_BYTES && wanted(frame, now)) {
        into[kept++] = frame;
      } else {
        frame.release();
      }
    }
    return kept;
  }

  private boolean wanted(Frame frame, long now) {
    if (state != State.FILTERS && frame.zone() != Bypass.BORROWED_ZONE) {
      frame.zone(Bypass.LOCAL_ZONE);
      return true;
    }
    boolean overflowed = now - overflowUntil < 0;
    int vlan = vlan(frame);
    long destination = frame.mac(Ethernet.DESTINATION);
    boolean group = Ethernet.group(destination);
    long source = SeenStations.key(frame.mac(Ethernet.SOURCE), vlan);
    int from = stations.find(source);
    if (from >= 0) {
      if (!group || stations.takeEcho(from)) {
        return false;
      }
      stations.remove(from); // it has moved to the LAN or to this host
      changed.run();
    } else if (overflowed && uncountedEcho(frame.mac(Ethernet.SOURCE), vlan, now)) {
      return false;
    }
    if (group) {
      if (Ethernet.innerType(frame) == Ethernet.TYPE_RARP && peers.find(source) >= 0) {
        changed.run(); // a peer announces itself, perhaps because it has migrated to this host
      }
      return !blocked.getAsBoolean() && !linkLocal(destination);
    }
    int to = stations.find(SeenStations.key(destination, vlan));
    if (to >= 0) {
      stations.seen(to, now);
    }
    return (to >= 0
            || stations.hasAddress(destination)
            || (overflowed && borrowed(destination, vlan)))
        && !blocked.getAsBoolean();
  }

  /// The echoes of a station without a place in the table are not counted. A frame that is too late
  /// for an echo must reach the switch, which learns from it that the station has left.
  private boolean uncountedEcho(long source, int vlan, long now) {
    return borrowed(source, vlan) && hub.stations().echo(vlan, source, UNCOUNTED_ECHO_NANOS, now);
  }

  private static boolean linkLocal(long destination) {
    return destination != BRIDGE_GROUP && (destination & ~0xfL) == BRIDGE_GROUP;
  }

  static int vlan(Frame frame) {
    boolean tagged =
        Ethernet.tag(Ethernet.type(frame))
            && frame.headLength() >= Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES;
    return tagged ? frame.u16(Ethernet.HEADER_BYTES) & Ethernet.VLAN_MASK : 0;
  }

  @Override
  public int room() {
    return waitingCount > 0 ? 0 : super.room();
  }

  @Override
  public int pending() {
    return waitingCount + super.pending();
  }

  @Override
  public long deadline() {
    return waitingCount > 0 ? Math.min(waitUntil, super.deadline()) : super.deadline();
  }
}
