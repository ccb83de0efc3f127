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
    TurnOptions options = new TurnOptions(null, 5, rounds, seconds);
    for (int i = 0; i < args.size(); i++) {
      String name = args.get(i);
      if (name.equals("--quick")) {
        options = new TurnOptions(options.json, 1, 2, 1);
        continue;
      }
      if (!List.of("--json", "--forks", "--rounds", "--seconds").contains(name)) {
        throw new IllegalArgumentException("unknown option " + name);
      }
      if (++i == args.size()) {
        throw new IllegalArgumentException(name + " needs a value");
      }
      options = options.with(name, args.get(i));
    }
    return options;
  }

  private TurnOptions with(String name, String value) {
    return switch (name) {
      case "--json" -> new TurnOptions(Path.of(value), forks, rounds, seconds);
      case "--forks" ->
          new TurnOptions(json, (int) Bench.number(name, value, 1, 100), rounds, seconds);
      case "--rounds" ->
          new TurnOptions(json, forks, (int) Bench.number(name, value, 1, 1000), seconds);
      default -> new TurnOptions(json, forks, rounds, Bench.number(name, value, 0.2, 600));
    };
  }
}
