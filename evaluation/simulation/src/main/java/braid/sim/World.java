package braid.sim;

import braid.fabric.FabricEvent;
import braid.fabric.FabricPath;
import braid.fabric.PathDialer;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Everything in one run: nodes, their NICs, the networks, the guests.
final class World {
  private static final int STORY_MAX = 60;
  private static final long GUEST_MAC = 0x0200_0000_a001L;

  private final Plan plan;
  private final RandomGenerator random;
  private final EventQueue time = new EventQueue();
  private final List<Network> networks;
  private final SimLan lan;
  private final Ledgers ledgers = new Ledgers();
  private final List<SimNic> nics = new ArrayList<>();
  private final List<Vm> guests = new ArrayList<>();
  private final List<NodeProcess> processes = new ArrayList<>();
  private final Peer peer;
  private final Deque<String> story = new ArrayDeque<>();

  World(Plan plan, RandomGenerator random) {
    this(plan, random, 1);
  }

  /// @param networks how many join the nodes
  World(Plan plan, RandomGenerator random, int networks) {
    this.plan = plan;
    this.random = random;
    this.networks = IntStream.range(0, networks).mapToObj(_ -> new Network(time, random)).toList();
    this.lan = new SimLan(time, random);
    for (int i = 0; i < Plan.NODES; i++) {
      nics.add(new SimNic(Plan.nic(i), i, time, lan));
    }
    for (int i = 0; i < plan.guests(); i++) {
      FrameLedger ledger = ledgers.open(new FrameLedger(i, time, plan, Plan.NODES));
      guests.add(new Vm("vm" + i, GUEST_MAC + i, ledger, Plan.STREAM_IN + i, time, random, plan));
    }
    this.peer = new Peer(time, random, lan, guests, plan.vlan());
    for (int i = 0; i < Plan.NODES; i++) {
      processes.add(new NodeProcess(this, i));
    }
  }

  Plan plan() {
    return plan;
  }

  RandomGenerator random() {
    return random;
  }

  EventQueue time() {
    return time;
  }

  /// The first network between the nodes.
  Network network() {
    return networks.getFirst();
  }

  List<Network> networks() {
    return networks;
  }

  /// The paths to a node, one on each network, the first best.
  List<FabricPath> pathsTo(String node) {
    return IntStream.range(0, networks.size())
        .mapToObj(
            i -> new FabricPath(InetSocketAddress.createUnresolved(node, 1 + i), "net" + i, i))
        .toList();
  }

  /// The index of the network with an address of [#pathsTo].
  static int networkOf(InetSocketAddress address) {
    return address.getPort() - 1;
  }

  /// How a process makes connections, on the network of each address.
  PathDialer dialer(FabricEnd from) {
    return (remote, outcome) ->
        networks.get(networkOf(remote.address())).dial(from, remote, outcome);
  }

  Ledgers book() {
    return ledgers;
  }

  Peer peer() {
    return peer;
  }

  SimNic nic(int index) {
    return nics.get(index);
  }

  List<Vm> guests() {
    return guests;
  }

  NodeProcess process(int index) {
    return processes.get(index);
  }

  /// The guest of a node, null for none.
  @Nullable Vm guestOf(int node) {
    return node < guests.size() ? guests.get(node) : null;
  }

  /// The NICs of a guest's bond: all of them for the first; its node's own and node a's for others.
  List<SimNic> nicsOf(Vm guest) {
    int node = guests.indexOf(guest);
    return node == 0 ? nics : List.of(nics.get(node), nics.get(0));
  }

  /// A node's process is paused.
  boolean somebodyPaused() {
    return processes.stream().anyMatch(process -> process.host().paused());
  }

  /// Restarts the process of a node, after it was killed.
  void restart(int node) {
    processes.set(node, new NodeProcess(this, node));
  }

  /// Records an event, for the search for a cause.
  void tell(String what) {
    if (story.size() == STORY_MAX) {
      story.remove();
    }
    story.add("%10.3f ms  %s".formatted((time.now() - 1_000_000_000L) / 1e6, what));
  }

  void event(FabricEvent event) {
    tell("fabric: %s %s %s: %s".formatted(event.kind(), event.node(), event.nic(), event.detail()));
  }

  String story() {
    return String.join(System.lineSeparator(), story);
  }

  /// Ends all processes in order, and checks that nothing is missing.
  void close() {
    for (NodeProcess process : processes) {
      if (!process.host().dead()) {
        process.clear();
      }
    }
    for (Vm guest : guests) {
      guest.assertBalanced();
    }
  }
}
