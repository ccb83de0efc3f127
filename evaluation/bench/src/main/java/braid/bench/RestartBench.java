package braid.bench;

import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.Namespace;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.measure.UdpReport;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// How long a guest waits when its node is killed, or another process takes over, again and again
/// under 1,000 numbered packets a second each way; and that no packet leaves the guest twice.
///
/// **Method.** For each front-end and each way, a node and a guest of their own. A round: mark, the
/// old node goes and another one comes, until packets pass again, settle, mark. The outages and
/// losses are read between the marks at the end.
final class RestartBench {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final Pattern STANDS_BY = Pattern.compile("waits for the end");
  private static final long SETTLE_MILLIS = 300;
  private static final int FLOWING = 50;
  private static final int PORT = 5000;

  /// A Linux guest whose link goes down forgets its neighbours, and when it comes back waits a
  /// second before it asks for them again.
  private static final String STAYS_UP = ",status=off";

  /// Who uses the device.
  enum Front {
    DPDK("DPDK virtio-user"),
    QEMU("QEMU, split rings"),
    QEMU_PACKED("QEMU, packed rings");

    final String text;

    Front(String text) {
      this.text = text;
    }
  }

  /// How one node follows the other.
  enum Way {
    KILL("kill -9, then a start"),
    STANDBY("kill -9 with a standby"),
    TAKEOVER("takeover");

    final String text;

    Way(String text) {
      this.text = text;
    }
  }

  /// What is asked for.
  ///
  /// @param times how often, for each front-end and way
  record Options(@Nullable Path json, int times, List<Front> fronts, List<Way> ways) {
    static final String USAGE =
        """
             bench restart [--json FILE] [--times N] [--fronts LIST] [--ways LIST]

        How long a guest waits when its node is killed or replaced under traffic.

        --times N      how often, for each front-end and way (default 10)
        --fronts LIST  of dpdk, qemu, qemu-packed (default: all)
        --ways LIST    of kill, standby, takeover (default: all)
        """;

    static Options parse(List<String> args) {
      BenchArguments given =
          new BenchArguments(args, "--json=", "--times=", "--fronts=", "--ways=");
      return new Options(
          given.json(),
          given.integer("--times", 10, 1, 10_000),
          some(given, "--fronts", Front.class),
          some(given, "--ways", Way.class));
    }

    private static <E extends Enum<E>> List<E> some(
        BenchArguments given, String option, Class<E> type) {
      return given.list(
          option,
          List.of(type.getEnumConstants()),
          one -> Enum.valueOf(type, one.toUpperCase(Locale.ROOT).replace('-', '_')));
    }
  }

  /// The result of one front-end and way.
  ///
  /// @param outages ms, the shortest first
  private record Row(Front front, Way way, List<Double> outages, long sent, long lost, long twice) {
    double part(double share) {
      return outages.get(Math.min(outages.size() - 1, (int) (share * outages.size())));
    }
  }

  private final Options options;
  private final PrintStream out;

  RestartBench(Options options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    List<Row> rows = new ArrayList<>();
    for (Front front : options.fronts) {
      for (Way way : options.ways) {
        Path logs = Path.of("target", "bench-restart-logs", front + "-" + way);
        try (Testbed testbed = Testbed.open(logs)) {
          Row row = new Runner(testbed, front, way).run(options.times);
          rows.add(row);
          print(row);
        }
      }
    }
    out.println("load average " + Environment.load());
    if (options.json != null) {
      ResultFile.write(options.json, json(rows));
      out.println("wrote " + options.json);
    }
    return rows.stream().allMatch(row -> row.twice == 0) ? 0 : 1;
  }

  private void print(Row row) {
    out.printf(
        Locale.ROOT,
        "%-18s  %-22s  %d times: outage %4.0f ms in the median, %4.0f p99, %4.0f at most;"
            + " of %d packets %d lost, %d twice%n",
        row.front.text,
        row.way.text,
        row.outages.size(),
        row.part(0.5),
        row.part(0.99),
        row.part(1),
        row.sent,
        row.lost,
        row.twice);
  }

  private static Map<String, Object> json(List<Row> rows) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("benchmark", "restart");
    for (Row row : rows) {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("times", row.outages.size());
      one.put("outage_median_ms", row.part(0.5));
      one.put("outage_p99_ms", row.part(0.99));
      one.put("outage_longest_ms", row.part(1));
      one.put("packets", row.sent);
      one.put("lost", row.lost);
      one.put("twice", row.twice);
      map.put((row.front + " " + row.way).toLowerCase(Locale.ROOT), one);
    }
    map.put("environment", Environment.texts());
    return map;
  }

  /// One front-end, and the nodes that follow each other.
  private static final class Runner {
    private final Testbed testbed;
    private final Front front;
    private final Way way;
    private final Namespace host;
    private final Path socket;
    private int nodes;
    private Child node;
    private @Nullable Child next;

    Runner(Testbed testbed, Front front, Way way) {
      this.testbed = testbed;
      this.front = front;
      this.way = way;
      this.host = testbed.namespace("host");
      this.socket = testbed.directory().resolve("vm1.sock");
      // Not the node's: the peer keeps its address there.
      host.ip("link", "add", "br0", "type", "bridge");
      host.address("br0", Topology.GATEWAY + "/24");
      host.ip("link", "set", "br0", "up");
      this.node = node(READY);
      standBy();
    }

    private Child node(Pattern until, String... more) {
      List<String> command = new ArrayList<>(BraidProgram.command("node"));
      command.addAll(List.of("--nic", "a0=tap:brd-a0,bridge=br0"));
      String mode = front == Front.DPDK ? ",mode=client" : "";
      command.addAll(List.of("--guest", "vm1=" + socket + ",nic=a0" + mode));
      command.addAll(List.of("--control", testbed.directory().resolve("node.sock").toString()));
      command.addAll(List.of(more));
      Child started = testbed.start("node" + nodes++, host, command);
      started.console().await(until, WAIT);
      return started;
    }

    private void standBy() {
      next = way == Way.STANDBY ? node(STANDS_BY, "--standby") : null;
    }

    Row run(int times) {
      UdpProbe probe = start();
      awaitFlow(probe);
      List<UdpProbe.Mark> marks = new ArrayList<>();
      for (int i = 0; i < times; i++) {
        marks.add(probe.mark());
        follow();
        awaitFlow(probe);
        standBy();
        Side.sleep((int) SETTLE_MILLIS);
      }
      marks.add(probe.mark());
      return row(probe.finish(), marks);
    }

    private UdpProbe start() {
      if (front == Front.DPDK) {
        return new DpdkApplication(testbed, "", host, PORT, DpdkApplication.Setup.awaiting(socket))
            .probe();
      }
      Guest vm =
          QemuVm.builder("stock")
              .version(QemuVm.Version.DEBIAN_13)
              .nic(
                  new Nic.VhostUser(
                      socket,
                      Topology.GUEST_MAC
                          + STAYS_UP
                          + (front == Front.QEMU_PACKED ? ",packed=on" : "")))
              .address(Topology.GUEST + "/24")
              .start(testbed);
      vm.awaitReady(Guest.BOOT);
      return UdpProbe.start(testbed, "udp", vm, host, Topology.GUEST, Topology.GATEWAY, PORT);
    }

    private void follow() {
      Child before = node;
      if (way == Way.TAKEOVER) {
        node = node(READY, "--takeover");
        before.awaitExit(WAIT);
        return;
      }
      before.kill();
      if (next == null) {
        node = node(READY);
      } else {
        node = next;
        node.console().await(READY, WAIT);
      }
    }

    /// Until packets of the guest arrive again.
    private static void awaitFlow(UdpProbe probe) {
      long seen = probe.mark().out();
      long end = System.nanoTime() + WAIT.toNanos();
      while (probe.mark().out() < seen + FLOWING) {
        if (System.nanoTime() > end) {
          throw new IllegalStateException("no packet of the guest arrives any more");
        }
        Side.sleep(100);
      }
    }

    private Row row(Traffic.Reports reports, List<UdpProbe.Mark> marks) {
      UdpReport peer = reports.peer();
      List<Double> outages =
          IntStream.range(1, marks.size())
              .mapToObj(i -> peer.longestOutageWithin(marks.get(i - 1).out(), marks.get(i).out()))
              .sorted()
              .toList();
      long first = marks.getFirst().out();
      long last = marks.getLast().out();
      return new Row(
          front, way, outages, last - first, peer.lostWithin(first, last), peer.duplicated());
    }
  }
}
