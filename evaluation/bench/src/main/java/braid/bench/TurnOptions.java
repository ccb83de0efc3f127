package braid.bench;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Options of the benches that compare in turns ([Comparison]).
///
/// @param json    where JSON and a plot go, null for nowhere
/// @param forks   how often all processes are restarted
/// @param rounds  valid rounds wanted per task and fork
/// @param seconds of each measurement
record TurnOptions(@Nullable Path json, int forks, int rounds, double seconds) {
  static final String USAGE =
      """
        --json FILE    also write the result as JSON, and a plot beside it (SVG)
        --forks N      fresh processes N times (default 5)
        --rounds N     valid rounds wanted per task and fork (default 4)
        --seconds S    of each measurement (default 2)
        --quick        1 fork, 2 rounds, 1 s: shows that it works, is no measurement
      """;

  static TurnOptions parse(List<String> args) {
    return parse(args, 4, 2);
  }

  /// With other defaults.
  static TurnOptions parse(List<String> args, int rounds, double seconds) {
    return of(
        new BenchArguments(args, "--quick", "--json=", "--forks=", "--rounds=", "--seconds="),
        5,
        rounds,
        seconds);
  }

  static TurnOptions of(BenchArguments given, int forks, int rounds, double seconds) {
    boolean quick = given.has("--quick");
    return new TurnOptions(
        given.json(),
        given.integer("--forks", quick ? 1 : forks, 1, 100),
        given.integer("--rounds", quick ? 2 : rounds, 1, 1000),
        given.number("--seconds", quick ? 1 : seconds, 0.2, 600));
  }
}
