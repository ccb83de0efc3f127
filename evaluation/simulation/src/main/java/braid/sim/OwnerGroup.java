package braid.sim;

import braid.directory.AddressRegistry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What JGroups and Raft are for an [OwnershipRun]: views that come late and not at once, messages
/// that are lost in a partition, and one log that grows only with a majority and a leader. Nodes
/// apply the log late, and some commands or their answers are lost.
final class OwnerGroup {
  private static final long MS = 1_000_000;

  /// Longest time that a message takes.
  static final long LATENCY = 20 * MS;

  private static final long COMMIT_SPREADS = 400 * MS;
  private static final long ELECTION = 1_500 * MS;
  private static final int LOST_ONE_IN = 20;

  final EventQueue time = new EventQueue();
  private final RandomGenerator random;
  private final int voters;
  private final @Nullable OwnerNode[] nodes;
  private final int[] part;

  /// Commands that each node has on its disk.
  private final int[] stored;

  /// For each pair, grows whenever messages between the two may have been lost.
  private final long[][] breaks;

  private final long[][] lastArrival;
  private final List<byte[]> log = new ArrayList<>();

  /// Applies each command at once; it is no member.
  private final AddressRegistry leader;

  private long electedAt;

  /// @param voters how many of the first nodes vote
  OwnerGroup(int size, int voters, RandomGenerator random) {
    this.random = random;
    this.voters = voters;
    this.nodes = new OwnerNode[size];
    this.part = new int[size];
    this.stored = new int[size];
    this.breaks = new long[size][size];
    this.lastArrival = new long[size][size];
    this.leader = new OwnerNode(this, 0).registry;
  }

  static String name(int index) {
    return "n" + index;
  }

  /// The log's true state.
  AddressRegistry leader() {
    return leader;
  }

  @Nullable OwnerNode node(int index) {
    return nodes[index];
  }

  boolean runs(OwnerNode node) {
    return node.equals(nodes[node.index]);
  }

  List<OwnerNode> living() {
    return Arrays.stream(nodes).filter(Objects::nonNull).toList();
  }

  /// The living nodes that this one can reach, itself included.
  List<OwnerNode> reachable(OwnerNode from) {
    return living().stream().filter(other -> part[other.index] == part[from.index]).toList();
  }

  boolean majority(OwnerNode node) {
    return reachable(node).stream().filter(other -> other.index < voters).count() > voters / 2;
  }

  OwnerNode start(int index) {
    OwnerNode node = new OwnerNode(this, index);
    nodes[index] = node;
    apply(node, stored[index]);
    for (int other = 0; other < nodes.length; other++) {
      breaks[index][other]++;
      breaks[other][index]++;
    }
    changed(SimGroup.KILLED);
    return node;
  }

  void kill(int index) {
    nodes[index] = null;
    changed(random.nextBoolean() ? SimGroup.KILLED : SimGroup.SILENT);
  }

  /// Splits the cluster in two at random, or heals it.
  void partition(boolean split) {
    Arrays.setAll(part, _ -> split ? random.nextInt(2) : 0);
    for (int one = 0; one < nodes.length; one++) {
      for (int other = 0; other < nodes.length; other++) {
        breaks[one][other] += part[one] == part[other] ? 0 : 1;
      }
    }
    changed(split ? SimGroup.SILENT : SimGroup.MERGED);
  }

  void elect() {
    electedAt = time.now() + random.nextLong(ELECTION);
  }

  private void changed(long after) {
    elect();
    for (OwnerNode node : living()) {
      time.after(after + random.nextLong(4 * LATENCY), () -> view(node));
    }
  }

  private void view(OwnerNode node) {
    if (runs(node)) {
      Map<String, Long> seen = new TreeMap<>();
      reachable(node).forEach(other -> seen.put(other.name(), breaks[node.index][other.index]));
      node.view(seen, majority(node));
      spread();
    }
  }

  void send(OwnerNode from, String to, byte[] message) {
    OwnerNode receiver = nodes[Integer.parseInt(to.substring(1))];
    if (receiver == null || part[receiver.index] != part[from.index]) {
      return;
    }
    long at =
        Math.max(lastArrival[from.index][receiver.index], time.now() + random.nextLong(LATENCY));
    lastArrival[from.index][receiver.index] = at;
    time.at(at, () -> receiver.registry.heard(from.name(), message));
  }

  CompletableFuture<byte[]> append(OwnerNode from, byte[] command) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    time.after(
        random.nextLong(LATENCY),
        () -> {
          if (majority(from) && time.now() >= electedAt && random.nextInt(LOST_ONE_IN) > 0) {
            log.add(command);
            byte[] result = Objects.requireNonNull(leader.apply(command));
            spread();
            if (random.nextInt(LOST_ONE_IN) > 0) {
              time.after(random.nextLong(LATENCY), () -> answer.complete(result));
            }
          }
        });
    return answer;
  }

  private void spread() {
    int committed = log.size();
    for (OwnerNode node : living()) {
      if (node.applied < committed && majority(node)) {
        time.after(random.nextLong(COMMIT_SPREADS), () -> apply(node, committed));
      }
    }
  }

  private void apply(OwnerNode node, int commands) {
    while (runs(node) && node.applied < commands) {
      node.registry.apply(log.get(node.applied++));
      stored[node.index] = node.applied;
    }
  }
}
