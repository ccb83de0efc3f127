package braid.sim.segment;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.beacon.BeaconFilter;
import braid.ssi.beacon.BeaconMonitor;
import braid.ssi.beacon.BeaconSettings;
import braid.ssi.monitor.ProbeBudget;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.NodePlan;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.PortEvidence;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A NIC with its real filter and monitor. It checks what the monitor sends: at most ten ARP
/// requests in a second, and the host's addresses only while the host's traffic uses this NIC.
final class BeaconNic {
  private static final int ARP_PER_SECOND = 10;

  /// Its name in the cluster, and as a member of any bond.
  final String name;

  final BeaconNode node;
  final Jack jack;
  final BeaconFilter filter;
  final JackInterface host;

  /// Of its interface.
  int mtu = 1500;

  /// The host's MAC and IPv4 address on this LAN, and its default gateway; 0 for none.
  long hostMac;

  int address;
  int gateway;
  String network = "";

  /// The addresses in its host's ARP cache.
  List<Integer> contacts = List.of();

  /// False for a node with `beacons: off`.
  boolean beacons = true;

  /// The traffic of its bridge, which the monitor does not see.
  BeaconSettings.Load load = BeaconSettings.Load.IDLE;

  /// The limit of its ARP requests.
  ProbeBudget budget;

  /// Sees what the monitor sends.
  Consumer<byte[]> sniffer = _ -> {};

  /// What the other nodes know of it; null before its node's first plan.
  @Nullable NicFacts published;

  /// What its node has last given to the directory.
  @Nullable NicFacts offered;

  private final SegmentWorld world;
  private final JackPort data;
  private final JackPort wire;
  private final Queue<Long> arpAt = new ArrayDeque<>();
  private final Frame[] batch = new Frame[8];
  private NicFacts.BeaconAddress beacon;
  private BeaconSettings settings;
  private BeaconMonitor monitor;
  private List<Long> stations = List.of();

  BeaconNic(SegmentWorld world, BeaconNode node, String name, Jack jack) {
    this.world = world;
    this.node = node;
    this.name = name;
    this.jack = jack;
    this.data = new JackPort(name, jack, world.frames, _ -> {});
    this.wire = new JackPort(name, jack, world.frames, _ -> {});
    this.host =
        new JackInterface(jack, world.clock, this::send, nanos -> world.after(nanos, node::wake));
    this.filter = new BeaconFilter(data);
    jack.station = this::arrived;
    jack.behind = this::carries;
    restart();
  }

  /// Its node starts again, with a new key and no evidence.
  void restart() {
    UUID key = new UUID(world.random.nextLong(), world.random.nextLong());
    beacon = new NicFacts.BeaconAddress(jack.mac, key);
    arpAt.clear();
    budget = new ProbeBudget();
    data.arrived.clear();
    wire.arrived.clear();
    stations = List.of();
    var parts =
        new BeaconMonitor.Parts(
            filter, wire, host, world.frames, budget, key, _ -> false, this::borrowing);
    settings = settings(BeaconSettings.Cluster.NONE);
    monitor = new BeaconMonitor(parts, settings, world.clock, world.random, node::replanSoon);
    filter.monitor(monitor);
  }

  /// Whether it is the uplink of a bridge that uses another NIC.
  boolean borrowing() {
    return node.failedOver() && node.nics.getFirst().equals(this);
  }

  /// Whether a host or guest with this address sends through it.
  private boolean carries(long mac) {
    for (int i = 0; i < world.nodes.size(); i++) {
      BeaconNode user = world.nodes.get(i);
      if (equals(user.via()) && user.has(mac)) {
        return true;
      }
    }
    return false;
  }

  private void arrived(byte[] frame) {
    long destination = SwitchedLans.mac(frame, Ethernet.DESTINATION);
    if (node.running()) {
      if (destination == jack.mac || destination == hostMac) {
        wire.arrived.add(frame);
      } else if (!borrowing()) {
        data.arrived.add(frame);
      }
      node.wake();
    }
    if (SwitchedLans.isArp(frame)) {
      for (BeaconNode user : world.nodes) {
        if (equals(user.via())) {
          user.stations.forEach(one -> one.answer(frame).ifPresent(this::forward));
        }
      }
    }
  }

  /// Sends a frame of a host or guest.
  void forward(byte[] frame) {
    world.lans.offer(jack, frame);
  }

  /// Lets the monitor see a broadcast of a guest on the same bridge.
  void overhear(byte[] frame) {
    data.arrived.add(frame);
    node.wake();
  }

  private BeaconSettings settings(BeaconSettings.Cluster cluster) {
    var own =
        new BeaconSettings.Host(
            hostMac, address, ArpResponder.PREFIX, gateway, node.gatewayMac, contacts);
    return new BeaconSettings(jack.mac, mtu, own, cluster, world.vlans, load);
  }

  private boolean send(byte[] frame) {
    long source = SwitchedLans.mac(frame, Ethernet.SOURCE);
    boolean arp = SwitchedLans.isArp(frame);
    boolean asHost = arp && hostMac != 0 && !borrowing();
    SegmentWorld.require(
        source == (asHost ? hostMac : jack.mac), () -> name + " uses the wrong source MAC");
    sniffer.accept(frame);
    boolean accepted = world.lans.offer(jack, frame);
    if (arp && accepted) {
      SegmentWorld.require(
          asHost || ArpResponder.sender(frame) != address,
          () -> name + " uses the host's IP address");
      long now = world.clock.nanos();
      arpAt.removeIf(at -> now - at > SegmentWorld.SECOND);
      arpAt.add(now);
      SegmentWorld.require(arpAt.size() <= ARP_PER_SECOND, () -> name + " sends too much ARP");
    }
    return accepted;
  }

  /// Passes a plan on to the monitor.
  void tell(NodePlan plan) {
    BeaconSettings next =
        settings(
            beacons
                ? new BeaconSettings.Cluster(
                    plan.peers(), plan.clusterStations(), plan.gatewayHolders().contains(name))
                : BeaconSettings.Cluster.NONE);
    if (!next.equals(settings)) {
      settings = next;
      monitor.configure(next);
    }
  }

  /// Finds out which of the hosts that the cluster probes are on this NIC's bridge.
  void lookUp(NodePlan plan) {
    boolean behind = !node.bridge || node.nics.getFirst().equals(this);
    stations = plan.lookups().stream().filter(mac -> behind && node.has(mac)).sorted().toList();
  }

  PortEvidence report() {
    return monitor.report();
  }

  /// As its own node knows it.
  NicFacts facts() {
    return facts(false, List.of());
  }

  /// As its node publishes it under a plan.
  NicFacts facts(NodePlan plan) {
    return facts(
        plan.lending().get(name) != PlanRule.LENT, plan.former().getOrDefault(name, List.of()));
  }

  private NicFacts facts(boolean withheld, List<String> former) {
    return new NicFacts(
        name,
        name,
        jack.carrier,
        withheld,
        true,
        beacons ? beacon : null,
        network,
        gateway,
        report(),
        stations,
        former,
        node.bridge && node.nics.getFirst().equals(this) ? List.of(BeaconNode.BOND) : List.of());
  }

  void pump() {
    if (data.arm()) {
      Frame.release(batch, 0, filter.receive(batch, batch.length));
    }
    monitor.pump();
  }

  long deadline() {
    return monitor.arm() || data.arm() ? world.clock.nanos() : monitor.deadline();
  }
}
