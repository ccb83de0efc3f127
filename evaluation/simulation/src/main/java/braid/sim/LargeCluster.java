package braid.sim;

import braid.directory.NicRecord;
import braid.fabric.Timing;
import braid.fabric.Window;
import braid.ssi.bond.BondConfig;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Hundreds or thousands of nodes with four NICs each in virtual time, every node with a bond over
/// its own NICs and a few of the others', and the networks between them.
///
/// Real: the bond and its checks, the fabric's sessions, the map of NICs and its messages, the
/// choice of members. Not: sockets, the NICs, the guests, and the group communication ([SimGroup]).
final class LargeCluster {
  private static final long MS = 1_000_000;

  static final int VOTERS = 3;
  static final int REMOTE_MAX = 8;
  static final int SESSIONS_MAX = 64;
  static final CcmInterval CCM = CcmInterval.MS_100;
  static final BondConfig BOND = BondConfig.DEFAULT.withMonitors(Continuity.GUEST.every(CCM));

  /// Sessions ask for a sign of life only when the bond's checks, once a second while it is idle,
  /// do not come: half of all events of a run were such questions.
  static final Timing TIMING =
      new Timing(
          10 * MS, 1000 * MS, 5000 * MS, 2000 * MS, 1500 * MS, 3000 * MS, 1000 * MS, 10_000 * MS);

  static final Window WINDOW = new Window(64, 256 << 10, 256 << 10);

  private static final int RING_BYTES = 32 << 10;
  private static final long SECOND = 1_000 * MS;
  static final long TRAFFIC_GAP = 50 * MS;
  private static final int TRAFFIC_EVERY = 50;

  /// As the directory limits it: a hundred messages about load a second, of all nodes together.
  private static final long LOAD_SHARE = 10 * MS;

  private static final long REPAIR = 5 * SECOND;

  private final int size;
  private final RandomGenerator random;
  private final EventQueue time = new EventQueue();
  private final Network network;
  private final SimGroup group;
  private final @Nullable ClusterNode[] nodes;
  private final boolean[][] carriers;
  private List<ClusterNode> living = List.of();
  private IntUnaryOperator part = _ -> 0;
  private int behind;
  private long lives;
  private long replaced;

  LargeCluster(int size, RandomGenerator random) {
    this.size = size;
    this.random = random;
    this.network = new Network(time, random, RING_BYTES);
    this.group = new SimGroup(this);
    this.nodes = new ClusterNode[size];
    this.carriers = new boolean[size][ClusterNode.NICS];
    for (boolean[] nics : carriers) {
      Arrays.fill(nics, true);
    }
  }

  static String name(int index) {
    return "n%05d".formatted(index);
  }

  static int index(String name) {
    return Integer.parseInt(name.substring(1));
  }

  int size() {
    return size;
  }

  RandomGenerator random() {
    return random;
  }

  EventQueue time() {
    return time;
  }

  Network network() {
    return network;
  }

  SimGroup group() {
    return group;
  }

  /// The running node, null while there is none.
  @Nullable ClusterNode node(int index) {
    return nodes[index];
  }

  /// All running nodes.
  List<ClusterNode> living() {
    return living;
  }

  /// It is one of the directory's voters, which are far from each other.
  boolean votes(int index) {
    return index % Math.max(1, size / VOTERS) == 0 && index / Math.max(1, size / VOTERS) < VOTERS;
  }

  /// How many guests there are now.
  long guests() {
    return living.stream().filter(node -> node.index() % TRAFFIC_EVERY == 0).count();
  }

  /// The time between two frames of a node's guest.
  long gapOf(int index) {
    return index % TRAFFIC_EVERY == 0 ? TRAFFIC_GAP : Long.MAX_VALUE;
  }

  /// NICs of other nodes that were replaced by others so far.
  long replaced() {
    return replaced + living.stream().mapToLong(ClusterNode::replaced).sum();
  }

  // Faults

  /// Starts a node.
  void start(int index) {
    ClusterNode node = new ClusterNode(this, index, ++lives, carriers[index]);
    nodes[index] = node;
    count();
    network.register(node);
    node.exchange().publish(node.records());
    group.changed(SimGroup.KILLED);
    every(node, SECOND, node::follow);
    every(node, Math.max(SECOND, LOAD_SHARE * size), () -> node.load(random.nextInt(101)));
    every(node, REPAIR, node.exchange()::repair);
  }

  private void every(ClusterNode node, long gap, Runnable task) {
    time.after(random.nextLong(gap), () -> repeat(node, gap, task));
  }

  private void repeat(ClusterNode node, long gap, Runnable task) {
    if (!node.host().dead()) {
      task.run();
      time.after(gap, () -> repeat(node, gap, task));
    }
  }

  /// Takes the power of a node away.
  void kill(int index) {
    ClusterNode node = nodes[index];
    if (node != null) {
      nodes[index] = null;
      count();
      replaced += node.replaced();
      node.kill();
      group.changed(SimGroup.KILLED);
    }
  }

  private void count() {
    List<ClusterNode> now = new ArrayList<>();
    for (ClusterNode node : nodes) {
      if (node != null) {
        now.add(node);
      }
    }
    living = List.copyOf(now);
  }

  /// A NIC gets or loses its carrier.
  void carrier(int index, int nic, boolean up) {
    ClusterNode node = nodes[index];
    if (node != null && carriers[index][nic] != up) {
      node.carrier(nic, up);
    }
  }

  boolean carrier(int index, int nic) {
    return carriers[index][nic];
  }

  /// Nodes of different parts do not reach each other from now on.
  void cut(IntUnaryOperator partOf, long seenAfter) {
    part = partOf;
    network.partition(
        (one, other) -> partOf.applyAsInt(index(one)) != partOf.applyAsInt(index(other)));
    group.parts(partOf);
    group.changed(seenAfter);
  }

  // What must be so

  /// Why not every node has the map of all that it can reach; empty when each has.
  String mapLacks() {
    Map<Integer, List<NicRecord>> truth = new HashMap<>();
    for (ClusterNode node : living) {
      truth
          .computeIfAbsent(part.applyAsInt(node.index()), _ -> new ArrayList<>())
          .addAll(node.records());
    }
    // The one that was behind last time first: most calls end there.
    for (int i = 0; i < living.size(); i++) {
      int at = (behind + i) % living.size();
      ClusterNode node = living.get(at);
      List<NicRecord> all = truth.getOrDefault(part.applyAsInt(node.index()), List.of());
      // A stale map keeps what it cannot see, and says so.
      if (!node.map().stale() && !same(all, node.map().nics())) {
        behind = at;
        return node.name() + " has another map, with " + node.map().nics().size() + " NICs";
      }
    }
    return "";
  }

  /// Equal; puts what `known` has into `all`, because nodes share these objects.
  @SuppressWarnings("ReferenceEquality") // only to be quicker
  private static boolean same(List<NicRecord> all, List<NicRecord> known) {
    if (all.size() != known.size()) {
      return false;
    }
    int i = 0;
    for (NicRecord one : known) {
      if (all.get(i) != one) {
        if (!all.get(i).equals(one)) {
          return false;
        }
        all.set(i, one);
      }
      i++;
    }
    return true;
  }

  /// Why not every bond has all of its members in use; empty when each has.
  String bondsLack() {
    Map<Integer, Integer> nodesIn = new HashMap<>();
    living.forEach(node -> nodesIn.merge(part.applyAsInt(node.index()), 1, Integer::sum));
    for (ClusterNode node : living) {
      int others = nodesIn.getOrDefault(part.applyAsInt(node.index()), 1) - 1;
      String lacks = node.lacks(Math.min(REMOTE_MAX, others * ClusterNode.NICS));
      if (!lacks.isEmpty()) {
        return lacks;
      }
    }
    return "";
  }
}
