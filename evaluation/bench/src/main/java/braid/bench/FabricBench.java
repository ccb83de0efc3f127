package braid.bench;

import braid.fabric.TransportKind;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The fabric beside plain TCP and a plain UDP tunnel, over the same pair of namespaces, in turn
/// within the same run.
///
/// | figure | ours | beside |
/// |---|---|---|
/// | throughput, 1514-byte frames | mTLS, one connection | iperf3, one TCP connection, no TLS |
/// | throughput, 65,550-byte GSO frames | the same | the same |
/// | 64-byte frames per second | the same | sendmmsg/recvmmsg over UDP, 64 a call, no TLS |
///
/// TLS alone ([NettyPeer]) shows how much of the difference is the fabric's.
///
/// Then the same through shared memory, and one frame there and back by both ([FabricLatency]).
///
/// Ours counts frames that the far end has acknowledged. The round trip is that of a small record,
/// like a continuity check, that has to overtake the traffic.
final class FabricBench {
  private static final int PORT = 7180;
  private static final int MTU_FRAME = 1514;
  private static final int GSO_FRAME = 65_550;
  private static final int SMALL_FRAME = 64;
  private static final int PATIENCE_SECONDS = 60;
  private static final double WARM_SECONDS = 6;
  private static final String ADDRESS_A = "10.77.0.1";
  private static final String ADDRESS_B = "10.77.0.2";
  private static final Pattern DONE =
      Pattern.compile("done frames=(\\d+) seconds=([\\d.]+) rtt_us=(\\d+)\n");
  private static final Pattern RECEIVED =
      Pattern.compile("received frames=(\\d+) seconds=([\\d.]+)\n");
  private static final Pattern SUM = Pattern.compile("([\\d.]+) Mbits/sec +receiver");

  /// The options of a run.
  ///
  /// @param json      where JSON goes, null for nowhere
  /// @param rounds    how often each figure is taken, in turn
  /// @param seconds   each time
  /// @param transport of the fabric: auto, worker, io_uring, epoll, nio
  /// @param spin      of both workers while rates are measured, µs
  /// @param kills     how often the far node is killed, over TCP and over shared memory
  /// @param stages    a round trip is also split into its stages
  record Options(
      @Nullable Path json,
      int rounds,
      double seconds,
      String transport,
      int spin,
      int kills,
      boolean stages) {
    static Options parse(List<String> args) {
      BenchArguments given =
          new BenchArguments(
              args,
              "--no-stages",
              "--json=",
              "--rounds=",
              "--seconds=",
              "--transport=",
              "--spin=",
              "--kills=");
      return new Options(
          given.json(),
          given.integer("--rounds", 5, 1, 100),
          given.number("--seconds", 3, 1, 60),
          TransportKind.of(given.value("--transport").orElse("auto")).toString(),
          given.integer("--spin", Bench.NODE_SPIN_NANOS / 1000, 0, 1_000_000),
          given.integer("--kills", 10, 0, 1000),
          !given.has("--no-stages"));
    }
  }

  /// The figures of one round.
  private record Round(
      double tcp, double tls, Sample mtu, Sample gso, double tunnel, Sample small) {
    double roundTripMillis() {
      return Math.max(mtu.millis, Math.max(gso.millis, small.millis));
    }
  }

  /// Ours under load.
  ///
  /// @param pps    frames per second
  /// @param millis round trip of a small record meanwhile
  record Sample(double pps, double millis) {
    double gbps(int bytes) {
      return pps * bytes * 8 / 1e9;
    }

    double mpps() {
      return pps / 1e6;
    }
  }

  private final Options options;
  private final PrintStream out;

  FabricBench(Options options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  @SuppressWarnings("try") // the sink only has to be there
  int run() throws IOException {
    List<Round> rounds = new ArrayList<>();
    Map<String, Object> latency;
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-fabric-logs"))) {
      Namespace a = testbed.namespace("a");
      Namespace b = testbed.namespace("b");
      a.veth("v0", b, "v0");
      a.address("v0", ADDRESS_A + "/24");
      b.address("v0", ADDRESS_B + "/24");
      certificates(testbed.directory());
      Path tunnel = CProgram.udpTunnel(testbed.directory());
      FabricLatency.Ends ends = new FabricLatency.Ends(testbed, a, b, ADDRESS_B, options.transport);
      try (PeerProcess sink = ends.spinning("sink", PORT, options.spin);
          PeerProcess source = ends.spinning("source", PORT, options.spin);
          PeerProcess _ = ends.netty("sink", PORT + 2, true);
          PeerProcess tls = ends.netty("source", PORT + 2, true)) {
        // Code is compiled by then.
        fabric(tls, GSO_FRAME, WARM_SECONDS);
        for (int bytes : List.of(GSO_FRAME, MTU_FRAME, SMALL_FRAME)) {
          fabric(source, bytes, WARM_SECONDS);
        }
        for (int i = 0; i < options.rounds; i++) {
          Round round =
              new Round(
                  tcp(a, b),
                  fabric(tls, GSO_FRAME, options.seconds).gbps(GSO_FRAME),
                  fabric(source, MTU_FRAME, options.seconds),
                  fabric(source, GSO_FRAME, options.seconds),
                  tunnel(tunnel, a, b),
                  fabric(source, SMALL_FRAME, options.seconds));
          rounds.add(round);
          out.printf(
              Locale.ROOT,
              "round %d: TCP %.1f Gbit/s, TLS alone %.1f, fabric %.1f (1514 B), %.1f (64 KiB GSO);"
                  + " 64 B: tunnel %.2f Mpps, fabric %.2f Mpps%n",
              i + 1,
              round.tcp,
              round.tls,
              round.mtu.gbps(MTU_FRAME),
              round.gso.gbps(GSO_FRAME),
              round.tunnel,
              round.small.mpps());
        }
      }
      FabricLatency turns = new FabricLatency(ends, options, out);
      turns.run();
      latency = turns.result();
    }
    report(rounds, latency);
    return 0;
  }

  /// Frames of one size for so long, from a source that has been started.
  static Sample fabric(PeerProcess source, int bytes, double seconds) {
    source.say("run " + bytes + " " + (int) (seconds * 1000));
    Matcher done = source.await(DONE, PATIENCE_SECONDS);
    return new Sample(
        Double.parseDouble(done.group(1)) / Double.parseDouble(done.group(2)),
        Double.parseDouble(done.group(3)) / 1e3);
  }

  private double tcp(Namespace a, Namespace b) {
    try (PeerProcess server =
        PeerProcess.start(
            "iperf3 server", b.within(List.of("iperf3", "-s", "-1", "--forceflush")))) {
      server.await(Pattern.compile("listening"), PATIENCE_SECONDS);
      String said =
          a.run(
              "iperf3",
              "-c",
              ADDRESS_B,
              "-t",
              String.format(Locale.ROOT, "%.0f", Math.max(1, options.seconds)),
              "-f",
              "m");
      Matcher sum = SUM.matcher(said);
      if (!sum.find()) {
        throw new IllegalStateException("iperf3 gave no result:\n" + said);
      }
      return Double.parseDouble(sum.group(1)) / 1e3;
    }
  }

  /// Millions of packets per second that arrived.
  private double tunnel(Path program, Namespace a, Namespace b) {
    String seconds = String.format(Locale.ROOT, "%.1f", options.seconds);
    String port = Integer.toString(PORT + 1);
    try (PeerProcess receiver =
        PeerProcess.start(
            "tunnel", b.within(List.of(program.toString(), "receive", port, seconds)))) {
      receiver.await(Pattern.compile("listening\n"), PATIENCE_SECONDS);
      String longer = String.format(Locale.ROOT, "%.1f", options.seconds + 0.5);
      a.run(program.toString(), "send", ADDRESS_B, port, Integer.toString(SMALL_FRAME), longer);
      Matcher received = receiver.await(RECEIVED, PATIENCE_SECONDS);
      return Double.parseDouble(received.group(1)) / Double.parseDouble(received.group(2)) / 1e6;
    }
  }

  private static void certificates(Path directory) {
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Validity day = Validity.days(now, 1);
    Identity authority = Certificates.authority("bench", Validity.days(now, 2), random);
    PemFiles.write(directory, PemFiles.AUTHORITY, authority, false);
    for (String node : List.of("a", "b")) {
      PemFiles.write(directory, node, Certificates.issue(authority, node, day, random), false);
    }
  }

  /// A row of the report.
  ///
  /// @param key in JSON
  private record Line(
      String name,
      String key,
      String unit,
      ToDoubleFunction<Round> ours,
      String peerName,
      ToDoubleFunction<Round> peer,
      String aim) {
    static Line rate(String name, String key, ToDoubleFunction<Round> gbps, String aim) {
      return new Line(name, key, "Gbit/s", gbps, "iperf3", Round::tcp, aim);
    }
  }

  private static final List<Line> LINES =
      List.of(
          Line.rate("1514-byte frames", "fabric_1514", r -> r.mtu.gbps(MTU_FRAME), ""),
          Line.rate("64 KiB GSO frames", "fabric_gso", r -> r.gso.gbps(GSO_FRAME), ""),
          Line.rate("TLS alone", "tls_alone", Round::tls, "no fabric"),
          new Line(
              "1514 B beside it",
              "fabric_1514_to_tls",
              "Gbit/s",
              r -> r.mtu.gbps(MTU_FRAME),
              "TLS",
              Round::tls,
              "aim 0.9"),
          new Line(
              "64-byte frames",
              "fabric_64",
              "Mpps",
              r -> r.small.mpps(),
              "tunnel",
              Round::tunnel,
              "aim 10"));

  private void report(List<Round> rounds, Map<String, Object> latency) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("bench", "fabric");
    map.put("transport", options.transport);
    map.put("spin_us", options.spin);
    map.put("rounds", rounds.size());
    out.printf(
        "median of %d rounds, transport %s, spin %d µs, load %s%n",
        rounds.size(), options.transport, options.spin, Environment.load());
    for (Line line : LINES) {
      double ours = PairStatistics.median(rounds, line.ours);
      double peer = PairStatistics.median(rounds, line.peer);
      double ratio =
          PairStatistics.median(
              rounds, r -> line.ours.applyAsDouble(r) / line.peer.applyAsDouble(r));
      out.printf(
          Locale.ROOT,
          "  %-18s %6.2f %-6s   %s %6.2f %-6s   ratio %.2f (%s)%n",
          line.name,
          ours,
          line.unit,
          line.peerName,
          peer,
          line.unit,
          ratio,
          line.aim);
      map.put(
          line.key, Map.of("unit", line.unit, "median", ours, line.peerName, peer, "ratio", ratio));
    }
    double roundTrip = PairStatistics.median(rounds, Round::roundTripMillis);
    out.printf(
        Locale.ROOT,
        "  round trip of a small record meanwhile, the worst of the three: %.1f ms%n",
        roundTrip);
    if (options.json != null) {
      map.put("round_trip_ms", roundTrip);
      map.put("latency", latency);
      map.put("environment", Environment.texts());
      ResultFile.write(options.json, map);
    }
  }
}
