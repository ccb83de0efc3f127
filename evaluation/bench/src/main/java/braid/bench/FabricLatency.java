package braid.bench;

import braid.fabric.TransportKind;
import braid.vm.JavaProcess;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The second part of `bench fabric`: one frame of 64 bytes there and back between two nodes, over
/// TCP with TLS and through shared memory, beside plain TCP and two eventfds, in turn within the
/// same run. Both ends poll, or both sleep; the line is idle, or carries other frames meanwhile.
///
/// Then the stages of that time, how many frames the memory carries, and how long after the kill of
/// the far node the near one knows that it is gone.
final class FabricLatency {
  private static final int PORT = 7190;
  private static final int WARM_MILLIS = 4_000;
  private static final int PATIENCE_SECONDS = 60;
  private static final int SMALL_FRAME = 64;
  private static final int MTU_FRAME = 1514;

  /// Frames of 1,514 bytes per second: 1.2 Gbit/s.
  private static final int LOAD = 100_000;

  private static final Pattern READY = Pattern.compile("ready\n");
  private static final Pattern SINCE = Pattern.compile("(?:up|down) (\\d+)\n");

  /// Where the processes run.
  ///
  /// @param testbed   has the certificates
  /// @param a         the user's
  /// @param b         the NIC's
  /// @param address   in b
  /// @param transport of the fabric
  record Ends(Testbed testbed, Namespace a, Namespace b, String address, String transport) {
    /// Starts a [FabricPeer] whose worker sleeps at once, and waits until it is ready.
    PeerProcess start(String role, int port, String memory) {
      return start(FabricPeer.class, role, port, transport, memory, "0");
    }

    /// The same over TCP, with a worker that spins for so many µs.
    PeerProcess spinning(String role, int port, int micros) {
      return start(FabricPeer.class, role, port, transport, "-", Integer.toString(micros));
    }

    Ends with(TransportKind other) {
      return new Ends(testbed, a, b, address, other.toString());
    }

    /// The same for a [NettyPeer].
    PeerProcess netty(String role, int port, boolean tls) {
      return start(NettyPeer.class, role, port, tls ? "tls" : "plain");
    }

    private PeerProcess start(Class<?> main, String role, int port, String... more) {
      List<String> line =
          new ArrayList<>(
              JavaProcess.line(
                  main,
                  List.of("-Xmx256m"),
                  role,
                  testbed.directory().toString(),
                  address,
                  Integer.toString(port)));
      line.addAll(List.of(more));
      Namespace in = role.equals("sink") ? b : a;
      PeerProcess child = PeerProcess.start(role, in.within(line));
      child.await(READY, PATIENCE_SECONDS);
      return child;
    }
  }

  /// One way to send a frame there and back.
  ///
  /// @param name  for people
  /// @param times of a measurement: median and 99th percentile in µs
  private record Way(String name, Supplier<double[]> times) {}

  /// A row of the table.
  ///
  /// @param polls no end sleeps
  /// @param load  other frames per second
  private record Row(String name, boolean polls, int load) {}

  private static final Row ASLEEP = new Row("both sleep, idle", false, 0);

  private static final List<Row> ROWS =
      List.of(
          new Row("both poll, idle", true, 0),
          new Row("both poll, under load", true, LOAD),
          ASLEEP,
          new Row("both sleep, under load", false, LOAD));

  private final Ends ends;
  private final FabricBench.Options options;
  private final PrintStream out;
  private final Map<String, List<double[]>> figures = new LinkedHashMap<>();
  private final Map<String, Object> result = new LinkedHashMap<>();

  FabricLatency(Ends ends, FabricBench.Options options, PrintStream out) {
    this.ends = ends;
    this.options = options;
    this.out = out;
  }

  /// The figures for JSON.
  Map<String, Object> result() {
    return result;
  }

  void run() {
    Path memory = Path.of("/dev/shm", String.valueOf(ends.testbed().directory().getFileName()));
    AutoCloseable file =
        () -> {
          Files.deleteIfExists(memory);
        };
    ends.testbed().own(file); // also when the bench is interrupted
    turns(memory);
    kills("TCP+TLS", PORT + 2, "-");
    kills("shared memory", PORT + 3, memory.toString());
  }

  private void turns(Path memory) {
    try (PeerProcess _ = ends.start("sink", PORT, "-");
        PeerProcess tcp = ends.start("source", PORT, "-");
        PeerProcess _ = ends.start("sink", PORT + 1, memory.toString());
        PeerProcess shm = ends.start("source", PORT + 1, memory.toString());
        PeerProcess plain = pair(TcpPair.class);
        PeerProcess events = pair(EventFdPair.class)) {
      for (PeerProcess source : List.of(tcp, shm)) {
        for (Row row : ROWS) {
          ping(source, row, WARM_MILLIS / 2);
        }
        for (int bytes : List.of(MTU_FRAME, SMALL_FRAME)) {
          FabricBench.fabric(source, bytes, WARM_MILLIS / 1e3);
        }
      }
      for (int i = 0; i < options.rounds(); i++) {
        round(tcp, shm, plain, events);
      }
      table();
      if (options.stages()) {
        stages(plain);
      }
    }
  }

  private void round(PeerProcess tcp, PeerProcess shm, PeerProcess plain, PeerProcess events) {
    int millis = (int) (options.seconds() * 1000);
    for (Row row : ROWS) {
      List<Way> ways = new ArrayList<>();
      ways.add(new Way("TCP+TLS", () -> ping(tcp, row, millis)));
      ways.add(new Way("shared memory", () -> ping(shm, row, millis)));
      if (row.load == 0) {
        ways.add(
            new Way("plain TCP", () -> ask(plain, millis + " " + (row.polls ? 1 : 0), millis)));
      }
      if (row.load == 0 && !row.polls) {
        ways.add(new Way("two eventfds", () -> ask(events, Integer.toString(millis), millis)));
      }
      ways.forEach(way -> keep(row.name + ", " + way.name, way.times.get()));
    }
    for (int bytes : List.of(SMALL_FRAME, MTU_FRAME)) {
      keep(bytes + " bytes, TCP+TLS", rate(tcp, bytes));
      keep(bytes + " bytes, shared memory", rate(shm, bytes));
    }
  }

  private void keep(String what, double[] figure) {
    figures.computeIfAbsent(what, _ -> new ArrayList<>()).add(figure);
  }

  private double[] rate(PeerProcess source, int bytes) {
    double mpps = FabricBench.fabric(source, bytes, options.seconds()).mpps();
    return new double[] {mpps, mpps * bytes * 8 / 1e3};
  }

  private static PeerProcess pair(Class<?> of) {
    PeerProcess pair =
        PeerProcess.start(of.getSimpleName(), JavaProcess.line(of, List.of("-Xmx64m")));
    pair.await(READY, PATIENCE_SECONDS);
    return pair;
  }

  private static double[] ping(PeerProcess source, Row row, int millis) {
    return ask(source, "ping " + millis + " " + (row.polls ? 1 : 0) + " " + row.load, millis);
  }

  private static double[] ask(PeerProcess one, String question, int millis) {
    one.say(question);
    Matcher times = one.await(RoundTrips.LINE, millis / 1000 + PATIENCE_SECONDS);
    return Arrays.copyOf(RoundTrips.micros(times), 2);
  }

  private void table() {
    out.printf(Locale.ROOT, "one frame there and back, µs, median of %d%n", options.rounds());
    figures.forEach((what, all) -> {
      double first = PairStatistics.median(all, one -> one[0]);
      double second = PairStatistics.median(all, one -> one[1]);
      boolean rate = what.contains(" bytes, ");
      out.printf(
          Locale.ROOT,
          rate ? "  %-40s %8.2f Mpps %8.2f Gbit/s%n" : "  %-40s p50 %8.1f   p99 %8.1f%n",
          what,
          first,
          second);
      result.put(what, List.of(first, second));
    });
  }

  /// Splits a round trip over TCP and TLS by ways of which each has one stage more than the one
  /// before: clocks in the data path would cost every frame. All run on one processor, where times
  /// add up; on two they overlap, and wake-ups cost what the scheduler's choice makes of them.
  private void stages(PeerProcess plain) {
    Ends threads = ends.with(TransportKind.IO_URING);
    Ends worker = ends.with(TransportKind.WORKER);
    try (PeerProcess fabricSink = threads.start("sink", PORT + 8, "-");
        PeerProcess fabric = threads.start("source", PORT + 8, "-");
        PeerProcess directSink = worker.start("sink", PORT + 9, "-");
        PeerProcess direct = worker.start("source", PORT + 9, "-");
        PeerProcess nettySink = ends.netty("sink", PORT + 4, false);
        PeerProcess netty = ends.netty("source", PORT + 4, false);
        PeerProcess tlsSink = ends.netty("sink", PORT + 6, true);
        PeerProcess tls = ends.netty("source", PORT + 6, true)) {
      for (PeerProcess cold : List.of(netty, tls, fabric, direct)) {
        ping(cold, ASLEEP, WARM_MILLIS);
      }
      List.of(plain, nettySink, netty, tlsSink, tls, fabricSink, fabric, directSink, direct)
          .forEach(process -> process.pin(0));
      int millis = (int) (options.seconds() * 1000);
      climb(
          List.of(
              new Way(
                  "the kernel's TCP, two switches of task",
                  () -> ask(plain, millis + " 0", millis)),
              new Way("Netty and io_uring", () -> ping(netty, ASLEEP, millis)),
              new Way("TLS", () -> ping(tls, ASLEEP, millis)),
              new Way("records, rings, worker to I/O thread", () -> ping(fabric, ASLEEP, millis)),
              new Way(
                  "transport worker: without I/O threads", () -> ping(direct, ASLEEP, millis))));
    }
  }

  private void climb(List<Way> ladder) {
    for (int i = 0; i < options.rounds(); i++) {
      ladder.forEach(way -> keep(way.name, way.times.get()));
    }
    out.printf(
        Locale.ROOT, "%-42s %8s %8s%n", "TCP+TLS by stage, on one processor, µs", "adds", "so far");
    Map<String, Double> stages = new LinkedHashMap<>();
    double below = 0;
    for (Way way : ladder) {
      double time = micros(way.name);
      out.printf(Locale.ROOT, "  %-40s %8.1f %8.1f%n", way.name, time - below, time);
      stages.put(way.name, time - below);
      below = time;
    }
    result.put("stages", stages);
  }

  private double micros(String what) {
    return PairStatistics.median(Objects.requireNonNull(figures.get(what)), one -> one[0]);
  }

  /// From the kill of the far node's process until the near one's port is down.
  private void kills(String way, int port, String memory) {
    if (options.kills() == 0) {
      return;
    }
    List<Double> millis = new ArrayList<>();
    PeerProcess sink = ends.start("sink", port, memory);
    try (PeerProcess source = ends.start("source", port, memory)) {
      for (int i = 0; i < options.kills(); i++) {
        ping(source, ASLEEP, 500); // the lifeline is laid meanwhile
        source.say("down");
        long killed = System.nanoTime();
        boolean _ = ProcessHandle.of(sink.pid()).map(ProcessHandle::destroyForcibly).orElse(false);
        long down = Long.parseLong(source.await(SINCE, PATIENCE_SECONDS).group(1));
        millis.add((down - killed) / 1e6);
        sink.close();
        sink = ends.start("sink", port, memory);
        source.say("up");
        source.await(SINCE, PATIENCE_SECONDS);
      }
    } finally {
      sink.close();
    }
    double median = PairStatistics.median(millis, Double::doubleValue);
    double most = millis.stream().mapToDouble(Double::doubleValue).max().orElse(0);
    out.printf(
        Locale.ROOT,
        "kill -9 of the far node until the near one knows, %s: median %.1f ms, most %.1f, n=%d%n",
        way,
        median,
        most,
        millis.size());
    result.put("kill, " + way, List.of(median, most));
  }
}
