package braid.sim;

import braid.directory.Endpoint;
import braid.directory.NicChoice;
import braid.directory.NicExchange;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.NicTable;
import braid.fabric.FabricPort;
import braid.fabric.FabricSessions;
import braid.fabric.PeerInfo;
import braid.fabric.RemoteNic;
import braid.fabric.SessionContext;
import braid.fabric.SessionHandler;
import braid.port.Cable;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.ssi.bond.Bond;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.MemberStatus;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.wire.LocalAddresses;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One node of a [LargeCluster] in one of its lives: its NICs, lent to all; a bond over them and a
/// few of other nodes', with a guest behind; its copy of the map.
///
/// What `braid node` does on its control thread, and in the same way: [#follow] chooses the bond's
/// NICs of other nodes once a second.
final class ClusterNode implements FabricEnd {
  static final int NICS = 4;

  private static final int CONTROL_FRAMES = 384;
  private static final int CONTROL_BYTES = 136;
  private static final String BOND = "all";

  private final LargeCluster cluster;
  private final int index;
  private final Host host;
  private final Arena arena = Arena.ofConfined();
  private final FramePool control;
  private final SessionContext context;
  private final FabricSessions sessions;
  private final SteadyGuest guest;
  private final Bond bond;
  private final NicWire[] nics = new NicWire[NICS];
  private final boolean[] carriers;
  private final List<Lent> lent = new ArrayList<>();
  private final Map<String, RemoteMember> seats = new LinkedHashMap<>();
  private final List<RemoteMember> leaving = new ArrayList<>();
  private final NicTable table = new NicTable(LargeCluster.VOTERS);
  private final NicExchange exchange;
  private final NicChoice choice;
  private final long life;
  private Set<String> seen = Set.of();
  private Map<String, Long> lives = Map.of();
  private int load;
  private long replaced;
  private long leftBefore;

  /// A session of another node on a NIC of ours.
  private record Lent(FabricPort session, int nic, MepPort mep, NicWire wire, Cable cable) {}

  /// A NIC of another node that the bond uses.
  private record RemoteMember(FabricPort port, Arena memory) {}

  /// @param carriers the state of its NICs, which outlives the process
  ClusterNode(LargeCluster cluster, int index, long life, boolean[] carriers) {
    this.cluster = cluster;
    this.index = index;
    this.life = life;
    this.carriers = carriers;
    this.host = new Host(LargeCluster.name(index), cluster.time(), cluster.random(), 0);
    this.control =
        new FramePool(
            arena.allocate(FramePool.bytesFor(CONTROL_FRAMES, CONTROL_BYTES), 64),
            CONTROL_BYTES,
            0);
    this.context =
        new SessionContext(
            host.name(),
            LargeCluster.WINDOW,
            LargeCluster.TIMING,
            host.clock(),
            cluster.random(),
            _ -> {});
    this.sessions = new FabricSessions(context, LargeCluster.SESSIONS_MAX);
    long mac = 0x0200_0100_0000L + index;
    this.guest = new SteadyGuest(mac, cluster.gapOf(index), host.clock(), arena);
    this.bond =
        new Bond(BOND, LocalAddresses.of(mac), LargeCluster.BOND, control, host.clock(), _ -> {});
    for (int i = 0; i < NICS; i++) {
      int nic = i;
      nics[i] = new NicWire(nicName(i), carriers[i]);
      sessions.serve(nicName(i), new Lender(nic));
      bond.add(nics[i], new MemberConfig(nicName(i), mac(nicName(i)), 0, 0, false));
    }
    host.add(new Cable(guest, bond));
    host.add(sessions);
    this.exchange = new NicExchange(host.name(), life, table, cluster.group().of(this));
    this.choice = new NicChoice(host.name() + "/" + BOND, host.clock());
  }

  static String nicName(int nic) {
    return "e" + nic;
  }

  private long mac(String member) {
    long hash = (host.name() + " " + member).hashCode() & 0xffff_ffffL;
    return 0x0600_0000_0000L + hash;
  }

  int index() {
    return index;
  }

  long life() {
    return life;
  }

  String name() {
    return host.name();
  }

  NicExchange exchange() {
    return exchange;
  }

  NicMap map() {
    return table.map();
  }

  @Override
  public Host host() {
    return host;
  }

  @Override
  public FabricSessions sessions() {
    return sessions;
  }

  @Override
  public long handshake() {
    return LargeCluster.TIMING.handshake();
  }

  // The directory

  /// Its NICs as it publishes them.
  List<NicRecord> records() {
    List<NicRecord> records = new ArrayList<>();
    for (int i = 0; i < NICS; i++) {
      records.add(
          new NicRecord(
              host.name(),
              nicName(i),
              mac(nicName(i)),
              "packet",
              10_000,
              carriers[i],
              1500,
              List.of("csum", "tso4", "tso6"),
              load,
              new Endpoint("10.0.0.1", 7440),
              List.of(BOND)));
    }
    return records;
  }

  /// The load of its NICs is another now, which is told.
  void load(int percent) {
    load = percent;
    exchange.publish(records());
  }

  /// A NIC gets or loses its carrier.
  void carrier(int nic, boolean up) {
    carriers[nic] = up;
    exchange.publish(records());
    host.submit(() -> {
      nics[nic].carrier(up);
      lent.stream().filter(one -> one.nic == nic).forEach(this::tell);
    });
  }

  /// Other nodes are seen now.
  ///
  /// @param now   name to life
  /// @param stale why the map may be incomplete, empty when it is not
  void view(Map<String, Long> now, String stale) {
    Set<String> strangers = new HashSet<>();
    now.forEach((other, its) -> {
      Long before = lives.get(other);
      if (before == null || !seen.contains(other) || !before.equals(its)) {
        if (before != null && !before.equals(its)) {
          table.forget(other);
        }
        strangers.add(other);
      }
    });
    strangers.remove(host.name());
    if (stale.isEmpty()) {
      lives = now;
    } else {
      lives = new HashMap<>(lives); // those that are not seen stay in the map
      lives.putAll(now);
    }
    seen = now.keySet();
    table.members(seen, stale.isEmpty() ? null : stale, Instant.EPOCH);
    exchange.members(seen, strangers);
  }

  // The bond

  /// Once a second: chooses again which NICs of other nodes the bond uses.
  void follow() {
    Map<String, Boolean> used = new LinkedHashMap<>();
    for (MemberStatus member : bond.members()) {
      if (seats.containsKey(member.name())) {
        used.put(
            member.name(),
            member.state() == MemberState.UP || member.state() == MemberState.HOLDING);
      }
    }
    if (used.size() == LargeCluster.REMOTE_MAX && !used.containsValue(false)) {
      return; // nothing to choose, so no map is made: a node has it anyway, here it costs time
    }
    NicChoice.Change change =
        choice.next(
            table.map(), nic -> !nic.node().equals(host.name()), used, LargeCluster.REMOTE_MAX);
    if (!change.taken().isEmpty() || !change.dropped().isEmpty()) {
      host.submit(() -> {
        change.taken().forEach(this::take);
        change.dropped().forEach(this::drop);
      });
    }
    leaving.removeIf(seat -> {
      boolean empty = seat.port.outstanding() == 0;
      if (empty) {
        seat.memory.close();
      }
      return empty;
    });
  }

  @SuppressWarnings("MustBeClosedChecker") // its seat closes the memory
  private void take(NicRecord nic) {
    RemoteNic remote =
        new RemoteNic(nic.node(), nic.nic(), InetSocketAddress.createUnresolved(nic.node(), 1));
    Arena memory = Arena.ofConfined();
    FabricPort port =
        FabricPort.dialing(
            BOND,
            remote,
            context,
            memory.allocate(LargeCluster.WINDOW.memoryBytes(), 64),
            cluster.network().dialer(this));
    seats.put(nic.name(), new RemoteMember(port, memory));
    bond.add(port, new MemberConfig(nic.name(), mac(nic.name()), 0, 1, true), port);
  }

  private void drop(String name) {
    RemoteMember seat = seats.remove(name);
    if (seat != null) {
      replaced++;
      bond.remove(name);
      bond.flush();
      seat.port.close("another took its place");
      leaving.add(seat);
    }
  }

  /// How many NICs of other nodes were replaced.
  long replaced() {
    return replaced;
  }

  /// Why its bond is not whole: a member is missing or not in use; empty when it is.
  ///
  /// @param remotes how many NICs of other nodes it should use
  String lacks(int remotes) {
    int up = 0;
    for (MemberStatus member : bond.members()) {
      boolean remote = seats.containsKey(member.name());
      boolean is = member.state() == MemberState.UP;
      up += remote && is ? 1 : 0;
      // While its map is stale it keeps those that it cannot replace.
      boolean should = remote ? is || !table.map().stale() : carriers[nic(member.name())];
      if (is != should) {
        return name() + ": member " + member.name() + " is " + member.state();
      }
    }
    return up == remotes ? "" : name() + " uses " + up + " NICs of other nodes, not " + remotes;
  }

  private static int nic(String own) {
    return own.charAt(1) - '0';
  }

  /// The active member is a NIC of this node without carrier, though another has one.
  boolean stuck() {
    String active = bond.activeMember();
    boolean other = false;
    for (boolean carrier : carriers) {
      other |= carrier;
    }
    return other && active.length() == 2 && !carriers[nic(active)];
  }

  /// NICs of other nodes in use, new and old.
  int remotes() {
    return seats.size();
  }

  /// Its guest sends, if it is one that does, or not.
  void traffic(boolean on) {
    host.submit(() -> guest.pause(!on));
  }

  /// Frames that its guest sent.
  long sent() {
    return guest.sent();
  }

  /// Frames of guests that left through its NICs.
  long left() {
    long sum = leftBefore;
    for (NicWire nic : nics) {
      sum += nic.sent();
    }
    return sum + lent.stream().mapToLong(one -> one.wire.sent()).sum();
  }

  // Sessions of other nodes

  private void tell(Lent one) {
    one.wire.carrier(carriers[one.nic]);
    LinkState link = one.wire.link();
    one.session.announce(link);
    one.mep.uplink(link);
  }

  /// Lends one NIC.
  private final class Lender implements SessionHandler {
    private final int nic;

    private Lender(int nic) {
      this.nic = nic;
    }

    @Override
    public void opened(FabricPort session, PeerInfo peer) {
      long mac = mac(peer.node() + peer.user());
      MepPort mep =
          new MepPort(session, Continuity.NODE.every(LargeCluster.CCM), mac, control, host.clock())
              .reflecting()
              .withGrace(session);
      NicWire wire = new NicWire(nicName(nic), carriers[nic]);
      Cable cable = new Cable(mep, wire);
      host.add(cable);
      Lent one = new Lent(session, nic, mep, wire, cable);
      lent.add(one);
      tell(one);
    }

    @Override
    public void closed(FabricPort session, PeerInfo peer, String reason) {
      for (Lent one : List.copyOf(lent)) {
        if (one.session == session) {
          lent.remove(one);
          leftBefore += one.wire.sent();
          host.remove(one.cable);
        }
      }
    }
  }

  /// The process is gone: nothing of it runs any more, and its memory is cleaned up from outside.
  /// Every frame must be there.
  void kill() {
    host.kill();
    cluster.network().died(host);
    bond.close();
    seats.values().forEach(seat -> seat.port.close("the end"));
    leaving.addAll(seats.values());
    seats.clear();
    sessions.close("the end");
    sessions.pump();
    if (!control.balanced() || !guest.balanced()) {
      throw new Violation("node " + name() + ": frames are missing");
    }
    for (RemoteMember seat : leaving) {
      if (seat.port.outstanding() > 0 || seat.port.inFlight() > 0) {
        throw new Violation("frames of " + seat.port + " are missing");
      }
      seat.memory.close();
    }
    leaving.clear();
    arena.close();
  }
}
