package braid.sim;

import braid.directory.NicExchange;
import braid.directory.NicNews;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What JGroups is for the directory of a [LargeCluster]: views of who is there, and messages to
/// all in one order.
///
/// Its threads cannot run in virtual time, so this takes its place; the map, the messages and their
/// rules are the directory's own classes. A message reaches all at the same moment. Times until a
/// change is seen are those of `ClusterTimings`.
final class SimGroup {
  private static final long MS = 1_000_000;

  /// A process was killed, and verified to be gone; nodes join in batches as long.
  static final long KILLED = 300 * MS;

  /// A silent node is suspected, and verified to be gone.
  static final long SILENT = 2_300 * MS;

  /// Groups find each other again.
  static final long MERGED = 5_800 * MS;

  private final LargeCluster cluster;
  private IntUnaryOperator part = _ -> 0;
  private boolean viewComing;
  private long lastToAll;

  /// A node sends the same bytes to many: they are read once.
  private byte[] lastMessage = new byte[0];

  private @Nullable NicNews lastNews;
  private long messages;
  private long bytes;

  SimGroup(LargeCluster cluster) {
    this.cluster = cluster;
  }

  /// Messages that nodes received so far.
  long messages() {
    return messages;
  }

  /// Their bytes.
  long bytes() {
    return bytes;
  }

  /// Nodes of different parts do not reach each other from now on.
  void parts(IntUnaryOperator partOf) {
    part = partOf;
  }

  /// Nodes started, ended, or are cut off: all see it after a while.
  void changed(long after) {
    if (!viewComing) {
      viewComing = true;
      cluster
          .time()
          .after(
              after,
              () -> {
                viewComing = false;
                view();
              });
    }
  }

  private void view() {
    Map<Integer, Map<String, Long>> groups = new HashMap<>();
    Map<Integer, Integer> voters = new HashMap<>();
    for (ClusterNode node : cluster.living()) {
      int in = part.applyAsInt(node.index());
      groups.computeIfAbsent(in, _ -> new HashMap<>()).put(node.name(), node.life());
      voters.merge(in, cluster.votes(node.index()) ? 1 : 0, Integer::sum);
    }
    for (ClusterNode node : cluster.living()) {
      int in = part.applyAsInt(node.index());
      int votes = voters.getOrDefault(in, 0);
      node.view(
          groups.getOrDefault(in, Map.of()),
          votes > LargeCluster.VOTERS / 2 ? "" : "no majority: " + votes + " members");
    }
  }

  /// The way from one node to the others.
  NicExchange.Group of(ClusterNode from) {
    return new NicExchange.Group() {
      @Override
      public void tellAll(byte[] message) {
        lastToAll = Math.max(lastToAll, cluster.time().now() + cluster.network().latency());
        send(from, cluster::living, message, lastToAll);
      }

      @Override
      public void tell(String node, byte[] message) {
        long at = cluster.time().now() + cluster.network().latency();
        send(from, () -> to(node), message, at);
      }
    };
  }

  private List<ClusterNode> to(String node) {
    ClusterNode there = cluster.node(LargeCluster.index(node));
    return there == null ? List.of() : List.of(there);
  }

  @SuppressWarnings("ReferenceEquality") // the message that was read last, not one like it
  private void send(ClusterNode from, Supplier<List<ClusterNode>> to, byte[] message, long at) {
    if (message != lastMessage) {
      lastMessage = message;
      lastNews = NicNews.parse(message);
    }
    NicNews news = Objects.requireNonNull(lastNews);
    cluster
        .time()
        .at(
            at,
            () -> {
              int in = part.applyAsInt(from.index());
              for (ClusterNode each : to.get()) {
                if (each != from && part.applyAsInt(each.index()) == in) {
                  messages++;
                  bytes += message.length;
                  each.exchange().heard(from.name(), news);
                }
              }
            });
  }
}
