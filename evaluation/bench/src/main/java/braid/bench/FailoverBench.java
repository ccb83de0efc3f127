package braid.bench;

import braid.vm.Child;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.demo.FaultKind;
import braid.vm.measure.Environment;
import braid.vm.measure.ProcessorTime;
import braid.vm.measure.ResultFile;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The same faults against our bonds and the peers', interleaved in one run.
///
/// **Method.** Each contender has nodes, namespaces and a LAN of its own, and 1,000 numbered
/// packets a second each way. They take turns of a few faults each, the others paused meanwhile, so
/// that disturbances of the machine affect all of them. A round: a calm second (its longest gap is
/// the floor that the machine has without any fault), then for each kind that the contender can
/// notice: mark, fault, until the LAN's switch uses the other path, a settling time, mark; then the
/// repair and the way back, marked the same way. At the end the outages are read between the marks.
///
/// **Two floors.** A node takes seconds to join, a drain less than one, and the longest gap grows
/// with the time watched. So for a bond in a node the calm lasts longer, and each row is also
/// compared with as much calm time as it took itself.
final class FailoverBench {
  private static final long SETTLE_MILLIS = 400;
  private static final long FLOOR_MILLIS = 1000;

  /// Longer than a return usually takes.
  private static final long CALM_MILLIS = 5000;

  /// Beacons take a port that answers again within a second for overloaded, and give it more time.
  private static final long LASTING_MILLIS = 1500;

  private static final long POLL_MILLIS = 50;
  private static final long PATIENCE_NANOS = 60_000_000_000L;

  /// The results of a contender: the floor, and each kind of fault with its fail-back.
  private static final class Score {
    final Outages floor = new Outages();
    final Outages calm = new Outages();
    final Map<FaultKind, Outages> faults = new EnumMap<>(FaultKind.class);
    final Map<FaultKind, Outages> failBacks = new EnumMap<>(FaultKind.class);
    final List<Goal> goals = new ArrayList<>();
  }

  /// A row where nothing or little ought to be felt.
  ///
  /// @param calm as much time without a fault
  private record Goal(String what, Outages outages, Outages calm) {
    String above(Outages floor) {
      return outages.above(floor, 50) + "  " + outages.above(floor, 99);
    }
  }

  private final FailoverOptions options;
  private final PrintStream out;
  private final Set<String> failed = new HashSet<>();
  private final ProcessorTime processors = ProcessorTime.fromNow();
  private final long began = System.nanoTime();

  FailoverBench(FailoverOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    Map<Contender, Score> scores = new LinkedHashMap<>();
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-failover-logs"))) {
      testbed.endsFirst();
      for (ContenderKind kind : options.contenders()) {
        say("start " + kind.text);
        Contender contender = testbed.own(kind.start(testbed));
        scores.put(contender, new Score());
        // One fault of each kind that does not count, because code is not compiled the first time.
        take(contender, new Score(), 1);
      }
      Child watch = options.watched() ? Standstills.watch(testbed) : null;
      int turns = Math.ceilDiv(options.faults(), options.perTurn());
      for (int turn = 0; turn < turns; turn++) {
        int faults = Math.min(options.perTurn(), options.faults() - turn * options.perTurn());
        for (Map.Entry<Contender, Score> entry : scores.entrySet()) {
          if (!out(entry.getKey())) {
            take(entry.getKey(), entry.getValue(), faults);
          }
        }
        say("turn %d of %d done, load average %s".formatted(turn + 1, turns, Environment.load()));
      }
      Standstills seen = watch == null ? Standstills.NONE : Standstills.seenBy(watch);
      for (Map.Entry<Contender, Score> entry : scores.entrySet()) {
        entry.getKey().resume();
        if (hasGoals(entry.getKey())) {
          setGoals(entry.getValue());
        }
        judge(entry.getValue(), entry.getKey().finish(), seen);
      }
    }
    report(scores);
    if (options.json() != null) {
      ResultFile.write(options.json(), json(scores));
      out.println("wrote " + options.json());
    }
    return failed.isEmpty() ? 0 : 1;
  }

  /// One turn. A contender that does not recover from a fault is left out from then on; all earlier
  /// results stay.
  private void take(Contender contender, Score score, int faults) {
    try {
      turn(contender, score, faults);
    } catch (IllegalStateException | TestbedException e) {
      say("OUT: " + e.getMessage());
      failed.add(contender.name());
      contender.pause();
    }
  }

  private boolean out(Contender contender) {
    return failed.contains(contender.name());
  }

  private void turn(Contender contender, Score score, int faults) {
    contender.resume();
    awaitPath(contender, 0);
    pause(SETTLE_MILLIS);
    for (int i = 0; i < faults; i++) {
      UdpProbe.Mark calm = contender.probe().mark();
      pause(FLOOR_MILLIS);
      score.floor.add(calm, calm.atMillis(), contender.probe().mark());
      if (hasGoals(contender)) {
        pause(CALM_MILLIS - FLOOR_MILLIS);
        score.calm.add(calm, calm.atMillis(), contender.probe().mark());
      }
      for (FaultKind kind : contender.catches()) {
        round(contender, kind, score);
      }
    }
    // An outage at the end of a fail-back must not include the time of the others' turns.
    pause(SETTLE_MILLIS);
    contender.pause();
  }

  private void round(Contender contender, FaultKind kind, Score score) {
    contender.rig().prepare(kind);
    awaitPath(contender, 0);
    pause(SETTLE_MILLIS);
    UdpProbe.Mark before = contender.probe().mark();
    double broken = System.currentTimeMillis();
    contender.rig().set(kind, true);
    awaitPath(contender, 1);
    pause(SETTLE_MILLIS);
    UdpProbe.Mark after = contender.probe().mark();
    if (kind == FaultKind.SILENT) {
      pause(LASTING_MILLIS);
    }
    UdpProbe.Mark mending = contender.probe().mark();
    double mended = System.currentTimeMillis();
    contender.rig().set(kind, false);
    awaitPath(contender, 0);
    pause(SETTLE_MILLIS);
    UdpProbe.Mark end = contender.probe().mark();
    score.faults.computeIfAbsent(kind, k -> new Outages()).add(before, broken, after);
    score.failBacks.computeIfAbsent(kind, k -> new Outages()).add(mending, mended, end);
  }

  private static void awaitPath(Contender contender, int path) {
    long deadline = System.nanoTime() + PATIENCE_NANOS;
    while (contender.rig().path() != path) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException(
            contender.name() + " did not go to path " + path + " within a minute");
      }
      pause(POLL_MILLIS);
    }
  }

  private static boolean hasGoals(Contender contender) {
    return contender.rig().bondInNode();
  }

  private static void setGoals(Score score) {
    score.faults.forEach((kind, row) -> {
      if (kind.planned() || kind == FaultKind.SILENT || kind == FaultKind.CUT) {
        score.goals.add(new Goal(kind.text(), row, score.calm.cutTo(row)));
      }
    });
    score.failBacks.forEach(
        (kind, row) -> score.goals.add(new Goal(kind.back(), row, score.calm.cutTo(row))));
  }

  private static void judge(Score score, Traffic.Reports reports, Standstills seen) {
    score.goals.forEach(goal -> goal.calm.judge(reports, seen));
    score.floor.judge(reports, seen);
    score.faults.values().forEach(outages -> outages.judge(reports, seen));
    score.failBacks.values().forEach(outages -> outages.judge(reports, seen));
  }

  private void report(Map<Contender, Score> scores) {
    out.printf("%n%-34s %s%n", "outage, worse way", Outages.header());
    out.println("no fault (floor of the same run)");
    scores.forEach((contender, score) -> row(contender, score.floor));
    for (FaultKind kind : FaultKind.values()) {
      out.println(kind.text());
      scores.forEach((contender, score) -> row(contender, score.faults.get(kind)));
      out.println(kind.back());
      scores.forEach((contender, score) -> row(contender, score.failBacks.get(kind)));
    }
    out.printf(
        "outage: nothing arrived that was sent; pause: nothing arrived, be it that nothing was sent%n"
            + "lost>: from the guest, before: of these sent before the fault, lost<: to the guest%n"
            + "a contender without a row in a kind cannot notice it; load average %s%n%s%n",
        Environment.load(), processors.text());
    scores.forEach(this::goals);
  }

  private void goals(Contender contender, Score score) {
    if (score.goals.isEmpty()) {
      return;
    }
    out.printf("%n%s: ms above the same percentile of the floor%n", contender.name());
    score.goals.forEach(goal -> out.printf("  %-18s %s%n", goal.what, goal.above(score.floor)));
    out.println("the same, above as much calm time as each took (median seconds, calm seconds)");
    for (Goal goal : score.goals) {
      out.printf(
          Locale.ROOT,
          "  %-18s %4.1f %4.1f  %s%n",
          goal.what,
          goal.outages.seconds(),
          goal.calm.seconds(),
          goal.above(goal.calm));
    }
    if (options.watched()) {
      out.println("ms of the outages in which a processor ran no program (still), and the rest");
      out.printf("  %-18s %s%n", "", Outages.STANDSTILLS);
      out.printf("  %-18s %s%n", "no fault", score.floor.standstills());
      score.goals.forEach(g -> out.printf("  %-18s %s%n", g.what, g.outages.standstills()));
    }
  }

  private void row(Contender contender, @Nullable Outages outages) {
    if (outages != null && outages.count() > 0) {
      out.printf("  %-32s %s%n", contender.name(), outages.row());
    }
  }

  private static Map<String, Object> json(Map<Contender, Score> scores) {
    List<Object> results = new ArrayList<>();
    scores.forEach((contender, score) -> {
      results.add(entry(contender, "none", score.floor));
      score.faults.forEach((kind, o) -> results.add(entry(contender, kind.text(), o)));
      score.failBacks.forEach((kind, o) -> results.add(entry(contender, kind.back(), o)));
      score.goals.forEach(
          goal -> results.add(entry(contender, "none, as long as " + goal.what, goal.calm)));
    });
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("benchmark", "failover");
    map.put("results", results);
    map.put("environment", Environment.texts());
    return map;
  }

  private static Map<String, Object> entry(Contender contender, String fault, Outages outages) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("contender", contender.name());
    map.put("fault", fault);
    map.putAll(outages.json());
    return map;
  }

  private void say(String what) {
    out.printf(Locale.ROOT, "[%7.1f] %s%n", (System.nanoTime() - began) / 1e9, what);
    out.flush();
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
