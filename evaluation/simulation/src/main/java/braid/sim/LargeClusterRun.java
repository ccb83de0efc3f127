package braid.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// One run of a [LargeCluster]: it starts, a rack loses power and gets it back, a switch cuts a
/// part off, a tenth of the NICs flap, some nodes lose all of theirs. After each, all maps and all
/// bonds must be right again within a limit; at the end no frame may be lost.
///
/// At every tenth of a second: no bond uses more NICs of other nodes than it may, and none stays on
/// a NIC without carrier while another has one.
public final class LargeClusterRun {
  private static final long MS = 1_000_000;
  private static final long SECOND = 1_000 * MS;
  private static final long LOOK = 100 * MS;
  private static final long LIMIT = 60 * SECOND;
  private static final int RACK = 25;
  private static final int FLAPPING = 10;
  private static final int BARE = 50;

  private final LargeCluster cluster;
  private final RandomGenerator random;
  private final Consumer<String> progress;
  private final List<Row> rows = new ArrayList<>();
  private List<ClusterNode> stuck = List.of();

  /// What happened in one phase.
  ///
  /// @param name       the event
  /// @param maps       from the event, or its end, until all maps were right, ns
  /// @param bonds      the same for the bonds, ns
  /// @param messages   of the directory that a node received, per second
  /// @param bytes      of these, per second
  /// @param fabric     bytes that a node's sessions sent, per second
  /// @param replaced   NICs of other nodes that gave their place in a bond to another
  public record Row(
      String name,
      long maps,
      long bonds,
      double messages,
      double bytes,
      double fabric,
      long replaced) {}

  /// The result of a run.
  ///
  /// @param nodes     of the cluster
  /// @param rows      its phases
  /// @param frames    of guests that were counted at the end, all of which left
  /// @param heapBytes that a node took, without the map, whose records all nodes share here
  /// @param virtual   how long it was in its own time, ns
  /// @param events    steps of the run
  public record Outcome(
      int nodes, List<Row> rows, long frames, long heapBytes, long virtual, long events) {
    /// As a table.
    public String text() {
      StringBuilder text = new StringBuilder();
      text.append(line("", "maps right", "bonds whole", "directory", "", "fabric", "replaced"));
      text.append(line("event", "after s", "after s", "msg/node/s", "kB/node/s", "kB/node/s", ""));
      for (Row row : rows) {
        text.append(
            line(
                row.name,
                "%.1f".formatted(row.maps / 1e9),
                "%.1f".formatted(row.bonds / 1e9),
                "%.1f".formatted(row.messages),
                "%.1f".formatted(row.bytes / 1e3),
                "%.1f".formatted(row.fabric / 1e3),
                Long.toString(row.replaced)));
      }
      return text.append(
              String.format(
                  Locale.ROOT,
                  "%n%d nodes, %d NICs; %.0f kB of heap for each node beside its map; %d frames of"
                      + " guests, 0 lost; 0 violated%n%.0f s of virtual time, %d events",
                  nodes,
                  nodes * ClusterNode.NICS,
                  heapBytes / 1e3,
                  frames,
                  virtual / 1e9,
                  events))
          .toString();
    }

    private static String line(String name, String... cells) {
      StringBuilder line = new StringBuilder("%-34s".formatted(name));
      for (String cell : cells) {
        line.append("%12s".formatted(cell));
      }
      return line.toString().stripTrailing() + "\n";
    }
  }

  private LargeClusterRun(int nodes, long seed, Consumer<String> progress) {
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    this.cluster = new LargeCluster(nodes, random);
    this.progress = progress;
  }

  /// Runs one.
  ///
  /// @param nodes    10 to 4096
  /// @param progress gets a line after each phase
  /// @throws Violation naming the broken rule
  public static Outcome run(int nodes, long seed, Consumer<String> progress) {
    return new LargeClusterRun(nodes, seed, progress).run();
  }

  private Outcome run() {
    int size = cluster.size();
    long before = used();
    phase("all nodes start", SECOND, () -> each(size, i -> later(SECOND, () -> cluster.start(i))));
    long heap = (used() - before) / size;

    int rack = Math.max(2, size / RACK);
    int first = size / 2;
    phase("a rack loses power", 0, () -> each(rack, i -> cluster.kill(first + i)));
    phase(
        "the rack comes back",
        SECOND,
        () -> each(rack, i -> later(SECOND, () -> cluster.start(first + i))));

    phase(
        "a switch cuts off a fifth",
        0,
        () -> cluster.cut(i -> i % 5 == 1 ? 1 : 0, SimGroup.SILENT));
    phase("the switch works again", 0, () -> cluster.cut(_ -> 0, SimGroup.MERGED));

    phase("a tenth of the NICs flap for 10 s", 10 * SECOND, this::flap);
    phase("every 50th node loses its NICs", 0, () -> bare(false));
    long frames = quiet();
    phase("they have them again", 0, () -> bare(true));
    frames += quiet();
    for (ClusterNode node : cluster.living()) {
      cluster.kill(node.index());
    }
    return new Outcome(size, rows, frames, heap, cluster.time().now(), cluster.time().events());
  }

  private static void each(int count, IntConsumer what) {
    for (int i = 0; i < count; i++) {
      what.accept(i);
    }
  }

  private void later(long within, Runnable what) {
    cluster.time().after(random.nextLong(within), what);
  }

  private void flap() {
    int nics = cluster.size() * ClusterNode.NICS;
    for (int i = 0; i < nics / FLAPPING; i++) {
      int nic = random.nextInt(nics);
      later(SECOND, () -> toggle(nic, cluster.time().now() + 8 * SECOND));
    }
  }

  private void toggle(int nic, long until) {
    int node = nic / ClusterNode.NICS;
    int which = nic % ClusterNode.NICS;
    boolean over = cluster.time().now() >= until;
    cluster.carrier(node, which, over || !cluster.carrier(node, which));
    if (!over) {
      later(2 * SECOND, () -> toggle(nic, until));
    }
  }

  private void bare(boolean carrier) {
    for (int node = 0; node < cluster.size(); node += BARE) {
      for (int nic = 0; nic < ClusterNode.NICS; nic++) {
        cluster.carrier(node, nic, carrier);
      }
    }
  }

  /// Runs until all is right again.
  ///
  /// @param lasts how long the event itself goes on
  private void phase(String name, long lasts, Runnable event) {
    long began = cluster.time().now();
    long messages = cluster.group().messages();
    long bytes = cluster.group().bytes();
    long fabric = cluster.network().bytes();
    long replaced = cluster.replaced();
    event.run();
    pass(Math.max(lasts, LOOK));
    long maps = -1;
    long bonds = -1;
    for (String lacks = "all"; !lacks.isEmpty(); pass(LOOK)) {
      long now = cluster.time().now() - began - lasts;
      // First the maps, then the bonds; and the maps again, which may have changed meanwhile.
      lacks = maps < 0 ? cluster.mapLacks() : "";
      maps = maps < 0 && lacks.isEmpty() ? now : maps;
      if (lacks.isEmpty()) {
        lacks = cluster.bondsLack();
        bonds = now;
        if (lacks.isEmpty() && bonds > maps) {
          lacks = cluster.mapLacks();
          maps = lacks.isEmpty() ? maps : -1;
        }
      }
      if (now > LIMIT) {
        throw new Violation("%s: not right after %d s: %s".formatted(name, now / SECOND, lacks));
      }
    }
    double nodeSeconds =
        (cluster.time().now() - began) / 1e9 * Math.max(1, cluster.living().size());
    rows.add(
        new Row(
            name,
            maps,
            bonds,
            (cluster.group().messages() - messages) / nodeSeconds,
            (cluster.group().bytes() - bytes) / nodeSeconds,
            (cluster.network().bytes() - fabric) / nodeSeconds,
            cluster.replaced() - replaced));
    progress.accept("%s: right after %.1f s".formatted(name, Math.max(maps, bonds) / 1e9));
  }

  private void pass(long nanos) {
    for (long end = cluster.time().now() + nanos; cluster.time().now() < end; ) {
      cluster.time().runUntil(Math.min(end, cluster.time().now() + LOOK));
      List<ClusterNode> now = new ArrayList<>();
      for (ClusterNode node : cluster.living()) {
        if (node.remotes() > LargeCluster.REMOTE_MAX) {
          throw new Violation(node.name() + " uses " + node.remotes() + " NICs of other nodes");
        }
        if (node.stuck()) {
          now.add(node);
          if (stuck.contains(node)) {
            throw new Violation(node.name() + " stays on a NIC without carrier");
          }
        }
      }
      stuck = now;
    }
  }

  /// Without faults every frame of a guest must leave through some NIC.
  ///
  /// @return how many there were
  private long quiet() {
    long[] before = counted();
    cluster.living().forEach(node -> node.traffic(true));
    pass(SECOND);
    long[] after = counted();
    long sent = after[0] - before[0];
    long least = cluster.guests() * (SECOND / LargeCluster.TRAFFIC_GAP - 2);
    if (after[1] - before[1] != sent || sent < least) {
      throw new Violation(
          "guests sent %d frames, at least %d were due, and %d left"
              .formatted(sent, least, after[1] - before[1]));
    }
    cluster.living().forEach(node -> node.traffic(true));
    return sent;
  }

  private long[] counted() {
    cluster.living().forEach(node -> node.traffic(false));
    pass(2 * LOOK);
    long[] sums = new long[2];
    for (ClusterNode node : cluster.living()) {
      sums[0] += node.sent();
      sums[1] += node.left();
    }
    return sums;
  }

  private static long used() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
