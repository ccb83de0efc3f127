package braid.bench;

import braid.vm.Deadline;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/// What several sides reach in the same tasks, measured in turn within one run.
///
/// One fork = all processes restarted. In a round each side does the task once, in the opposite
/// order of the round before. The machine's state is probed before each measurement and after the
/// last; a round in which it changed does not count, nor does one in which a side moved nothing.
final class Comparison {
  /// Rounds that are tried for each one wanted, since those must all have the same state.
  private static final int PATIENCE = 4;

  /// Rounds that are tried however few are wanted, or a short run would often end without a result.
  private static final int ATTEMPTS_MIN = 8;

  /// One short measurement would leave the JIT compiling during the first rounds.
  private static final Duration WARM_UP = Duration.ofMillis(1500);

  private static final Class<MachineState> STATES = MachineState.class;

  /// What is measured.
  ///
  /// @param name for tables
  /// @param unit of its values
  /// @param goal for our value as a multiple of the first other side's, for instance "at least 4";
  ///             empty for none
  record Task(String name, String unit, String goal) {}

  /// One of the things compared: idle, until its measurement is asked for.
  ///
  /// @param name    for tables
  /// @param measure does the work for as long as the options say, and gives a value for each task
  record Entrant(String name, Supplier<double[]> measure) {
    /// One with one value.
    static Entrant of(String name, DoubleSupplier measure) {
      return new Entrant(name, () -> new double[] {measure.getAsDouble()});
    }
  }

  /// The same work, done by several sides.
  ///
  /// @param tasks   one for each value of a measurement
  /// @param sides   ours is the first
  /// @param byState false if the state of the machine does not matter to the sides, or a round is
  ///                too long for one state; then all rounds count, and are reported as MIXED
  record Match(List<Task> tasks, List<Entrant> sides, boolean byState) {
    /// One whose rounds count only within one state of the machine.
    Match(List<Task> tasks, List<Entrant> sides) {
      this(tasks, sides, true);
    }
  }

  /// Starts all sides of a fork.
  @FunctionalInterface
  interface Setup {
    /// Starts them, idle.
    ///
    /// @param testbed owns all that is started
    List<Match> start(Testbed testbed) throws IOException;
  }

  /// The value of each side.
  private record Round(List<Double> values) {
    double ratio(int side) {
      return values.getFirst() / values.get(side);
    }
  }

  /// The rounds of one task in one state of the machine.
  private record Series(Task task, MachineState state, List<String> sides, List<Round> rounds) {
    Spread values(int side) {
      return Spread.of(rounds, round -> round.values.get(side));
    }

    Spread ratios(int side) {
      return Spread.of(rounds, round -> round.ratio(side));
    }
  }

  private final String name;
  private final TurnOptions options;
  private final PrintStream out;
  private final Map<Task, Map<MachineState, Series>> results = new LinkedHashMap<>();
  private int rejected;

  /// @param name of the bench, as on the command line
  Comparison(String name, TurnOptions options, PrintStream out) {
    this.name = name;
    this.options = options;
    this.out = out;
  }

  /// Runs all forks, and reports.
  ///
  /// @return the exit code: 0 when each task has a valid round
  int run(Setup setup) throws IOException {
    return run(List.of(setup));
  }

  /// The same for several set-ups, of which only one runs at a time.
  int run(List<Setup> setups) throws IOException {
    for (int fork = 1; fork <= options.forks(); fork++) {
      for (Setup setup : setups) {
        fork(fork, setup);
      }
    }
    return report();
  }

  private void fork(int fork, Setup setup) throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-" + name + "-logs"))) {
      StateProbe probe = testbed.own(new StateProbe(Contest.DEVICE_CPU, Contest.FRONT_CPU));
      for (Match match : setup.start(testbed)) {
        rounds(fork, match, probe);
      }
    }
  }

  /// Adds values that can be measured only once in a fork, such as those of a start. They are
  /// reported under the state MIXED, because the machine's state is not probed for them.
  ///
  /// @param values one for each side
  void once(Task task, List<Entrant> sides, List<Double> values) {
    add(task, MachineState.MIXED, sides, new Round(values));
  }

  private void rounds(int fork, Match match, StateProbe probe) {
    List<Entrant> sides = match.sides;
    match.tasks.forEach(task -> results.computeIfAbsent(task, _ -> new EnumMap<>(STATES)));
    sides.forEach(Comparison::warmUp);
    Map<MachineState, Integer> counts = new EnumMap<>(STATES);
    int valid = 0;
    int attempts = Math.max(ATTEMPTS_MIN, PATIENCE * options.rounds());
    for (int i = 0; valid < options.rounds() && i < attempts; i++) {
      double[][] values = new double[sides.size()][];
      double[] probes = new double[sides.size() + 1];
      for (int j = 0; j < sides.size(); j++) {
        int side = i % 2 == 0 ? j : sides.size() - 1 - j;
        probes[j] = probe.rttNanos();
        values[side] = sides.get(side).measure.get();
      }
      probes[sides.size()] = probe.rttNanos();
      MachineState state = match.byState ? MachineState.of(probes) : MachineState.MIXED;
      // A difference may be negative.
      boolean good =
          (state != MachineState.MIXED || !match.byState)
              && Arrays.stream(values).allMatch(side -> Math.abs(side[0]) > 0);
      for (int t = 0; t < match.tasks.size(); t++) {
        int figure = t;
        List<Double> row = Arrays.stream(values).map(side -> side[figure]).toList();
        say(fork, match.tasks.get(t), sides, row, state + (good ? "" : ", dropped"));
        if (good) {
          add(match.tasks.get(t), state, sides, new Round(row));
        }
      }
      valid = Math.max(valid, counts.merge(state, good ? 1 : 0, Integer::sum));
      rejected += good ? 0 : 1;
    }
  }

  private static void warmUp(Entrant side) {
    Deadline end = Deadline.in(WARM_UP);
    do {
      double[] _ = side.measure.get();
    } while (!end.passed());
  }

  private void say(int fork, Task task, List<Entrant> sides, List<Double> row, String state) {
    StringJoiner line = new StringJoiner(", ");
    for (int i = 0; i < row.size(); i++) {
      line.add(String.format(Locale.ROOT, "%s %.2f", sides.get(i).name, row.get(i)));
    }
    out.printf("fork %d  %s: %s %s  (%s)%n", fork, task.name, line, task.unit, state);
  }

  private void add(Task task, MachineState state, List<Entrant> sides, Round round) {
    List<String> names = sides.stream().map(Entrant::name).toList();
    results
        .computeIfAbsent(task, _ -> new EnumMap<>(STATES))
        .computeIfAbsent(state, _ -> new Series(task, state, names, new ArrayList<>()))
        .rounds
        .add(round);
  }

  private int report() throws IOException {
    List<Series> all =
        results.values().stream().flatMap(states -> states.values().stream()).toList();
    out.printf(
        "%n%s: median (least..most) of rounds in one state of the machine; load %s%n",
        name, Environment.load());
    for (Series series : all) {
      out.printf(
          "%n%s, %s; %s, %d rounds%n",
          series.task.name, series.task.unit, series.state, series.rounds.size());
      for (int side = 0; side < series.sides.size(); side++) {
        String goal = side != 1 || series.task.goal.isEmpty() ? "" : ", goal " + series.task.goal;
        String ratio =
            side == 0 ? "" : "  ours is %s times that%s".formatted(series.ratios(side), goal);
        out.printf("  %-28s %-22s%s%n", series.sides.get(side), series.values(side), ratio);
      }
    }
    out.printf(
        "%nrounds dropped, because the machine's state changed, a side was disturbed or moved nothing: %d%n",
        rejected);
    if (options.json() != null) {
      write(options.json(), all);
    }
    return results.values().stream().anyMatch(Map::isEmpty) ? 1 : 0;
  }

  private void write(Path json, List<Series> all) throws IOException {
    List<Object> list = new ArrayList<>();
    BarChart chart = new BarChart("bench " + name);
    for (Series series : all) {
      for (int side = 0; side < series.sides.size(); side++) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("task", series.task.name);
        map.put("unit", series.task.unit);
        map.put("goal", series.task.goal);
        map.put("state", series.state.name());
        map.put("rounds", series.rounds.size());
        map.put("side", series.sides.get(side));
        series.values(side).fields(map, "value");
        if (side > 0) {
          series.ratios(side).fields(map, "ratio");
        }
        list.add(map);
        chart.bar(
            "%s, %s (%s)".formatted(series.task.name, series.task.unit, series.state),
            series.sides.get(side),
            series.values(side));
      }
    }
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("benchmark", name);
    document.put("results", list);
    document.put("forks", options.forks());
    document.put("seconds", options.seconds());
    document.put("rounds_dropped", rejected);
    document.put("environment", Environment.texts());
    ResultFile.write(json, document);
    out.println("wrote " + json + " and " + chart.writeBeside(json));
  }
}
