package braid.daemon.diagnosis.drill;

import braid.daemon.bond.BondUnit;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.config.MacAddresses;
import braid.daemon.datapath.CheckPort;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.TimedLoop;
import braid.daemon.wiring.NicRecords;
import braid.daemon.wiring.Wiring;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.port.FramePool;
import braid.ssi.bond.Fitness;
import braid.ssi.bond.MemberStatus;
import braid.ssi.plan.StandbyCheck;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Checks the standby members of all protected bridges without moving traffic, and tells their
/// bonds the results. Test packets leave by the member, cross the LAN to the bridge's own uplink
/// and return the same way, so the lender needs to know nothing of the check.
///
/// **Thread**: it has one of its own. Methods are for any thread but the worker.
public final class StandbyChecks implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  /// Between rounds while a member is new or undecided.
  private static final Duration TICK = Duration.ofSeconds(2);

  /// The high 16 bits of the addresses that test packets have in a member; locally administered.
  private static final long PREFIX = 0x06b7;

  /// These requests come on top of the port's probes, and must stay below a switch's limit for ARP.
  private static final Duration ARP_GAP = Duration.ofMillis(350);

  private static final int ARP_TRIES = 6;

  private static final int SMALL_FRAMES = 128;
  private static final int LARGE_FRAMES = 16;

  /// What is known of one bridge.
  private static final class Known {
    private final Map<CheckPort, MemberCheck> members = new HashMap<>();
    private final Set<Integer> carried = new HashSet<>();
    private List<Integer> tags = List.of();
    private List<Integer> selected = List.of();
    private long dueAt = Clock.SYSTEM.nanos();
  }

  private final NodeThreads threads;
  private final Wiring wiring;
  private final String node;
  private final Map<BridgeUnit, Known> bridges = new HashMap<>();
  private final ControlFrames small = ControlFrames.of(SMALL_FRAMES);
  private final MemorySegment memory =
      NodeThreads.memory(FramePool.bytesFor(LARGE_FRAMES, UplinkEcho.FRAME_BYTES));
  private final FramePool large = new FramePool(memory, UplinkEcho.FRAME_BYTES, 0);
  private final TimedLoop loop = TimedLoop.background("standby-checks", this::turn);
  private volatile boolean closed;

  /// One that waits for [#start].
  ///
  /// @param node this node's name
  public StandbyChecks(NodeThreads threads, Wiring wiring, String node) {
    this.threads = threads;
    this.wiring = wiring;
    this.node = node;
  }

  /// Begins the periodic checks.
  public void start() {
    wiring.protection().onChange(loop::wake);
    loop.start();
  }

  private synchronized long turn(long now) {
    Set<BridgeUnit> present = Set.copyOf(wiring.protection().all());
    bridges.forEach((bridge, known) -> {
      if (!present.contains(bridge)) {
        threads.host().deselect(known);
      }
    });
    bridges.keySet().retainAll(present);
    for (BridgeUnit bridge : wiring.protection().all()) {
      Known known = bridges.computeIfAbsent(bridge, _ -> new Known());
      NicUnit nic = bridge.nic();
      boolean hurry =
          !known.members.keySet().containsAll(bridge.bond().checkPorts().values())
              || known.members.values().stream().anyMatch(MemberCheck::undecided);
      if (nic != null
          && nic.spec().beacons()
          && (hurry || Clock.SYSTEM.nanos() - known.dueAt >= 0)) {
        known.dueAt = Clock.SYSTEM.nanos() + PERIOD.minus(TICK.dividedBy(2)).toNanos();
        round(bridge, known);
      }
    }
    return present.isEmpty() ? now + TimedLoop.UNTIL_WOKEN : Clock.SYSTEM.nanos() + TICK.toNanos();
  }

  /// Checks a bridge now, with its present VLANs, until each member is decided.
  ///
  /// @return the results, by member
  synchronized Map<String, StandbyCheck> now(BridgeUnit bridge) {
    Known known = bridges.computeIfAbsent(bridge, _ -> new Known());
    // A VLAN that passes in one member can count against the members before it in the next round.
    for (int i = 0; i <= MemberCheck.ROUNDS; i++) {
      round(bridge, known);
      if (i > 0 && known.members.values().stream().noneMatch(MemberCheck::undecided)) {
        break;
      }
    }
    Map<String, StandbyCheck> results = new HashMap<>();
    bridge
        .bond()
        .checkPorts()
        .forEach((name, port) ->
            Optional.ofNullable(known.members.get(port))
                .ifPresent(check -> results.put(name, check.result())));
    return results;
  }

  private void round(BridgeUnit bridge, Known known) {
    Map<String, CheckPort> ports = bridge.bond().checkPorts();
    known.members.keySet().retainAll(ports.values());
    ports.values().forEach(port -> known.members.computeIfAbsent(port, _ -> new MemberCheck()));
    NicUnit nic = bridge.nic();
    long mac = nic == null ? 0 : bridge.beaconMac(nic);
    if (nic == null || mac == 0 || !nic.link().up() || ports.isEmpty()) {
      return;
    }
    try {
      HostSnapshot host = threads.host().current();
      Optional<Link> device = host.link(bridge.spec().name());
      Optional<Link> uplink = host.link(bridge.uplink());
      if (device.isPresent() && uplink.isPresent()) {
        readVlans(host, device.get(), uplink.get(), known);
        int mtu = Math.min(Math.min(device.get().mtu(), uplink.get().mtu()), measuredMtu(nic));
        try (UplinkEcho echo = new UplinkEcho(threads, uplink.get(), mac, small.pool(), large)) {
          checkMembers(bridge, known, echo, mtu);
        }
      }
    } catch (LinuxException _) {
      // An interface has just gone, which is no evidence about any member.
    }
  }

  private void checkMembers(BridgeUnit bridge, Known known, UplinkEcho echo, int mtu) {
    BondUnit bond = bridge.bond();
    Set<String> working =
        threads.call(bond.bond()::members).stream()
            .filter(member -> member.fitness().compareTo(Fitness.SILENT) < 0)
            .map(MemberStatus::name)
            .collect(Collectors.toSet());
    bond.checkPorts()
        .forEach((name, port) -> {
          MemberCheck check = known.members.get(port);
          if (check != null && working.contains(name) && !closed) {
            RoundTrip path = echo.through(port, address(bond, name));
            check.round(path, mtu, known.tags, known.carried, !bridge.borrowing());
            bond.checked(name, check.result());
          }
        });
  }

  /// The source of test packets in a member.
  private long address(BondUnit bond, String member) {
    long hash = MacAddresses.of(node + " " + bond.spec().name() + " " + member);
    return PREFIX << 32 | (hash & 0xffff_ffffL);
  }

  /// Whether a host of the LAN answers untagged ARP through a member of any bond. No traffic moves.
  ///
  /// @param target its IPv4 address, in network order
  synchronized boolean reaches(BondUnit bond, String member, int target) {
    CheckPort port = bond.checkPorts().get(member);
    if (port == null || closed) {
      return false;
    }
    try (var probe = new StandbyProbe(threads, port, small.pool(), address(bond, member), target)) {
      return IntStream.range(0, ARP_TRIES).anyMatch(_ -> probe.answered(ARP_GAP));
    }
  }

  private void readVlans(HostSnapshot host, Link bridge, Link uplink, Known known) {
    List<Integer> indexes = List.of(bridge.index(), uplink.index());
    if (!indexes.equals(known.selected)) {
      known.selected = indexes;
      threads.host().select(known, now -> StationVlans.ports(now, bridge, uplink));
    }
    StationVlans vlans = StationVlans.of(host, bridge, uplink, mac -> mac >>> 32 == PREFIX);
    known.tags = vlans.tags();
    known.carried.addAll(vlans.onLan());
  }

  /// No member is to blame for a packet that the uplink's own switch port does not carry.
  private int measuredMtu(NicUnit nic) {
    return NicRecords.of(wiring, node, null, Map.of()).stream()
        .filter(record -> record.nic().equals(nic.spec().name()) && record.lan().mtu() > 0)
        .mapToInt(record -> record.lan().mtu())
        .findFirst()
        .orElse(Integer.MAX_VALUE);
  }

  /// Waits for the end of the present round.
  @Override
  public void close() {
    closed = true;
    loop.stop();
    threads.later(() -> {
      small.retire(threads);
      threads.retire(memory, large::balanced);
    });
  }
}
