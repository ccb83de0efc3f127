package braid.bench;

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
/// Then how many frames the memory carries, and how long after the kill of the far node the near
/// one knows that it is gone.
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
  /// @param transport of Netty
  record Ends(Testbed testbed, Namespace a, Namespace b, String address, String transport) {
    /// Starts a [FabricPeer] and waits until it is ready.
    PeerProcess start(String role, int port, String memory) {
      List<String> line =
          JavaProcess.line(
              FabricPeer.class,
              List.of("-Xmx256m"),
              role,
              testbed.directory().toString(),
              address,
              Integer.toString(port),
              transport,
              memory);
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

  private static final List<Row> ROWS =
      List.of(
          new Row("both poll, idle", true, 0),
          new Row("both poll, under load", true, LOAD),
          new Row("both sleep, idle", false, 0),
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
          boolean _ = Files.deleteIfExists(memory);
        };
    AutoCloseable _ = ends.testbed().own(file); // also when the bench is interrupted
    turns(memory);
    kills("TCP+TLS", PORT + 2, "-");
    kills("shared memory", PORT + 3, memory.toString());
  }

  @SuppressWarnings("try") // the sinks only have to be there
  private void turns(Path memory) {
    try (PeerProcess _ = ends.start("sink", PORT, "-");
        PeerProcess tcp = ends.start("source", PORT, "-");
        PeerProcess _ = ends.start("sink", PORT + 1, memory.toString());
        PeerProcess shm = ends.start("source", PORT + 1, memory.toString());
        PeerProcess plain = pair(TcpPair.class);
        PeerProcess events = pair(EventFdPair.class)) {
      for (PeerProcess source : List.of(tcp, shm)) {
        for (Row row : ROWS) {
          double[] _ = ping(source, row, WARM_MILLIS / 2);
        }
        for (int bytes : List.of(MTU_FRAME, SMALL_FRAME)) {
          FabricBench.Sample _ = FabricBench.fabric(source, bytes, WARM_MILLIS / 1e3);
        }
      }
      for (int i = 0; i < options.rounds(); i++) {
        round(tcp, shm, plain, events);
      }
    }
    table();
    stages();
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
    figures.forEach(
        (what, all) -> {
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

  /// Splits a round trip over TCP and TLS by the ways that have only some of its stages. Clocks in
  /// the data path would cost every frame.
  private void stages() {
    double whole = micros("both sleep, idle, TCP+TLS");
    double tcp = micros("both poll, idle, plain TCP");
    Map<String, Double> stages = new LinkedHashMap<>();
    stages.put("records and rings", micros("both poll, idle, shared memory"));
    stages.put("the kernel's TCP", tcp);
    stages.put("sockets wake I/O threads, twice", micros("both sleep, idle, plain TCP") - tcp);
    stages.put(
        "worker and I/O thread, four wake-ups", 2 * micros("both sleep, idle, two eventfds"));
    double known = stages.values().stream().mapToDouble(Double::doubleValue).sum();
    stages.put("the rest: Netty, io_uring, TLS", whole - known);
    out.println("TCP+TLS, both sleep, idle, by stage, µs: estimated from the rows above");
    stages.forEach((stage, time) -> out.printf(Locale.ROOT, "  %-40s %12.1f%n", stage, time));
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
        double[] _ = ping(source, ROWS.get(2), 500); // the lifeline is laid meanwhile
        source.say("down");
        long killed = System.nanoTime();
        boolean _ = ProcessHandle.of(sink.pid()).map(ProcessHandle::destroyForcibly).orElse(false);
        long down = Long.parseLong(source.await(SINCE, PATIENCE_SECONDS).group(1));
        millis.add((down - killed) / 1e6);
        sink.close();
        sink = ends.start("sink", port, memory);
        source.say("up");
        Matcher _ = source.await(SINCE, PATIENCE_SECONDS);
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
