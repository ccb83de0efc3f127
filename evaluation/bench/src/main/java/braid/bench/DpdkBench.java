package braid.bench;

import braid.bench.Contest.Rig;
import braid.bench.PairStatistics.Pair;
import braid.vm.HugePages;
import braid.vm.Testbed;
import braid.vm.measure.ResultFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Benches `ring`, `switch` and `frontend`: see [Bench] for the options and the package for the
/// method.
///
/// One fork = all processes restarted (a JVM's compiler decides differently each time, and so does
/// the placement of memory). Within a fork, per load: warm up, then pairs in the order AB, BA,
/// AB... until one state of the machine has enough valid ones, or the load's slice of time is over.
final class DpdkBench {
  private static final Path LOGS = Path.of("target", "bench-dpdk-logs");
  private static final int WARM_MILLIS = 1_000;
  private static final int SETTLE_MILLIS = 100;
  private static final int WINDOW_MILLIS = 500;

  private final Contest contest;
  private final DpdkOptions options;
  private final PrintStream out;
  private final Map<FrameLoad, PairStatistics> statistics = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();
  private int rejected;
  private int lost;

  /// A side with the load that it is timed with.
  private record Turn(Side side, FrameLoad load) {}

  DpdkBench(DpdkOptions options, PrintStream out) {
    this.contest = options.contest();
    this.options = options;
    this.out = out;
    options.loads().forEach(load -> statistics.put(load, new PairStatistics()));
  }

  /// Runs all forks that the time allows.
  ///
  /// @return the exit code: 0 when each load has a valid pair
  int run() throws IOException {
    checkMachine();
    long began = System.nanoTime();
    long end = began + (long) (options.minutes() * 60e9);
    int forks = 0;
    try (Testbed testbed = Testbed.open(LOGS)) {
      Path generator = CProgram.generator(testbed.directory());
      testbed.own(new OwnPriority());
      testbed.own(new HugePages((options.relative() ? 5 : 4) * Testpmd.HUGE_PAGES));
      StateProbe probe = testbed.own(new StateProbe(Contest.DEVICE_CPU, Contest.FRONT_CPU));
      for (int fork = 1;
          fork <= options.forks() && (fork == 1 || System.nanoTime() < end);
          fork++) {
        long forkEnd = partOf(end, options.forks() - fork + 1);
        try (Testbed processes = Testbed.open(LOGS)) {
          Rig rig = new Rig(processes, generator, options.ring(), options.jvmArgs());
          runFork(fork, rig, probe, forkEnd);
        }
        forks++;
      }
    }
    return report(forks, (System.nanoTime() - began) / 1e9);
  }

  private static void checkMachine() {
    if (Runtime.getRuntime().availableProcessors() < 2) {
      throw new IllegalStateException("needs two processors, one per poller; this machine has one");
    }
    for (String program : List.of("dpdk-testpmd", "pkg-config", "setsid", "stdbuf", "taskset")) {
      boolean there = false;
      for (String folder : System.getenv().getOrDefault("PATH", "/usr/bin").split(":", -1)) {
        there |= Files.isExecutable(Path.of(folder, program));
      }
      if (!there) {
        throw new IllegalStateException(
            program + " is missing: apt-get install dpdk-dev coreutils util-linux");
      }
    }
  }

  /// The end of the first of so many equal parts of the time until `end`.
  private static long partOf(long end, int parts) {
    long now = System.nanoTime();
    return now + (end - now) / parts;
  }

  private void runFork(int fork, Rig rig, StateProbe probe, long end) throws IOException {
    FrameLoad first = options.loads().getFirst();
    Side ours = options.selfCheck() ? contest.peer(rig) : contest.ours(rig);
    Side peer = contest.peer(rig);
    ours.warm(first, contest.warmMillis());
    Side base = ours;
    boolean otherBase = options.relative() && !contest.base().equals(contest);
    if (otherBase) {
      base = contest.base().ours(rig);
      base.warm(first.oneFlow(), contest.warmMillis());
    }
    int left = options.loads().size();
    for (FrameLoad load : options.loads()) {
      long loadEnd = partOf(end, left--);
      ours.warm(load, WARM_MILLIS);
      peer.warm(load, SETTLE_MILLIS);
      // Ours is in the middle, so that it is next to both in either order.
      List<Turn> turns = new ArrayList<>(List.of(new Turn(peer, load), new Turn(ours, load)));
      if (otherBase || (options.relative() && load.flows() > 1)) {
        turns.add(new Turn(base, load.oneFlow()));
      }
      runLoad(fork, load, turns, probe, loadEnd);
    }
    String note = ours.subject().note();
    if (!note.isEmpty()) {
      notes.add("fork " + fork + ": " + note);
      out.println("fork " + fork + ": " + note);
    }
  }

  /// @param turns the peer, ours, and perhaps our base
  private void runLoad(int fork, FrameLoad load, List<Turn> turns, StateProbe probe, long end) {
    Map<MachineState, Integer> counts = new EnumMap<>(MachineState.class);
    int valid = 0;
    for (int i = 0; valid < options.pairs() && (i == 0 || System.nanoTime() < end); i++) {
      List<Side.Sample> taken = new ArrayList<>();
      double[] probes = new double[turns.size() + 1];
      probes[0] = probe.rttNanos();
      for (Turn turn : i % 2 == 0 ? turns.reversed() : turns) {
        taken.add(turn.side.measure(turn.load, SETTLE_MILLIS, WINDOW_MILLIS));
        probes[taken.size()] = probe.rttNanos();
      }
      List<Side.Sample> samples = i % 2 == 0 ? taken.reversed() : taken;
      MachineState state = MachineState.of(probes);
      double base = samples.size() > 2 ? samples.get(2).pps() : 0;
      Pair pair = new Pair(fork, samples.get(1).pps(), samples.get(0).pps(), base);
      String flaw = flaw(state, samples);
      if (flaw.isEmpty()) {
        Objects.requireNonNull(statistics.get(load)).add(state, pair);
        valid = Math.max(valid, counts.merge(state, 1, Integer::sum));
      } else {
        rejected++;
        lost += samples.stream().mapToInt(sample -> Math.abs(sample.lost())).sum();
      }
      out.printf(
          Locale.ROOT,
          "fork %d  %s B%s  rtt %s ns %-5s  ours %6.2f  peer %6.2f%s Mpps  ratio %.2f  share %.2f/%.2f%s%n",
          fork,
          load.bytes(),
          load.variant(),
          Arrays.stream(probes)
              .mapToObj(rtt -> "" + Math.round(rtt))
              .collect(Collectors.joining("/")),
          state,
          pair.ours() / 1e6,
          pair.peer() / 1e6,
          base > 0 ? String.format(Locale.ROOT, "  base %6.2f", base / 1e6) : "",
          pair.ratio(),
          samples.get(1).share(),
          samples.get(0).share(),
          flaw.isEmpty() ? "" : "  dropped: " + flaw);
    }
  }

  /// Why a pair does not count; empty if it does.
  ///
  /// @param samples the peer's is the first
  static String flaw(MachineState state, List<Side.Sample> samples) {
    for (int i = 0; i < samples.size(); i++) {
      if (samples.get(i).lost() != 0) {
        return "%s lost %d frames".formatted(i == 0 ? "the peer" : "ours", samples.get(i).lost());
      }
    }
    if (state == MachineState.MIXED) {
      return "state";
    }
    return samples.stream().allMatch(Side.Sample::valid) ? "" : "share";
  }

  private int report(int forks, double seconds) throws IOException {
    String path = contest.subject() + ", " + options.ring().option + contest.variant();
    out.printf(
        "%n%s, beside DPDK%s%n", path, options.selfCheck() ? " (self-check: DPDK twice)" : "");
    out.println("state   ratio      min-max  pairs  forks  ours Mpps  peer Mpps  bytes");
    List<Object> results = new ArrayList<>();
    boolean complete = true;
    for (Map.Entry<FrameLoad, PairStatistics> entry : statistics.entrySet()) {
      FrameLoad load = entry.getKey();
      List<PairStatistics.Row> rows = entry.getValue().rows();
      complete &= !rows.isEmpty();
      for (PairStatistics.Row row : rows) {
        results.add(PairStatistics.fields(path + load.variant(), load.bytes(), row));
        out.printf(
            Locale.ROOT,
            "%-5s  %6.2f  %5.2f-%-5.2f  %5d  %5d  %9.2f  %9.2f  %s%s%n",
            row.state(),
            row.median(),
            row.min(),
            row.max(),
            row.pairs(),
            row.forks(),
            row.oursMpps(),
            row.peerMpps(),
            load.bytes() + load.variant(),
            row.relative() == null ? "" : "; " + row.relative() + " of our base");
      }
    }
    out.printf(
        Locale.ROOT,
        "%d of %d forks in %.0f s, wanted %d pairs per load and fork, %d pairs dropped, %d frames lost%n",
        forks,
        options.forks(),
        seconds,
        options.pairs(),
        rejected,
        lost);
    if (options.json() != null) {
      Map<String, Object> document = new LinkedHashMap<>();
      document.put("results", results);
      document.put("environment", environment(forks, seconds));
      ResultFile.write(options.json(), document);
    }
    return complete ? 0 : 1;
  }

  private Map<String, Object> environment(int forks, double seconds) throws IOException {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("date", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    map.put("kernel", System.getProperty("os.version"));
    map.put("cpu", firstValue(Path.of("/proc/cpuinfo"), "model name"));
    map.put("processors", Runtime.getRuntime().availableProcessors());
    map.put("load", Files.readString(Path.of("/proc/loadavg")).strip());
    map.put("java", System.getProperty("java.vm.version"));
    map.put("jvm_args", options.jvmArgs());
    map.put("peer", "DPDK of this system's dpdk package");
    map.put("self_check", options.selfCheck());
    map.put("seconds", seconds);
    map.put("forks_done", forks);
    map.put("forks_wanted", options.forks());
    map.put("pairs_wanted_per_fork", options.pairs());
    map.put("pairs_dropped", rejected);
    map.put("frames_lost", lost);
    map.put("window_ms", WINDOW_MILLIS);
    map.put("notes", notes);
    return map;
  }

  private static String firstValue(Path file, String key) throws IOException {
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(key)) {
        return line.substring(line.indexOf(':') + 1).strip();
      }
    }
    return "unknown";
  }
}
