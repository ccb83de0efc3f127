package braid.bench.all;

import braid.bench.MarkdownTable;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/// A benchmark of `bench all`. It succeeds or fails as a whole.
///
/// @param name     for `--only` and for its files
/// @param seconds  that it is expected to take on two cores
/// @param commands what follows `./dev bench` in each of its runs, with single spaces between words
/// @param tables   what is made of its results
record SuiteEntry(String name, int seconds, List<String> commands, List<Table> tables) {
  /// A table of docs/numbers.md or of its appendix.
  ///
  /// @param marker the name in the comment before it
  /// @param render gets the JSON of each command
  record Table(String marker, Function<List<JsonNode>, MarkdownTable> render) {
    /// A table of a benchmark that has one command.
    static Table of(String marker, Function<JsonNode, MarkdownTable> render) {
      return new Table(marker, results -> render.apply(results.getFirst()));
    }

    /// @throws RuntimeException if the results lack a figure, or have too few samples of it
    void check(List<JsonNode> results) {
      MarkdownTable _ = render.apply(results);
    }
  }

  /// A command that takes longer than this hangs.
  Duration timeout() {
    return Duration.ofSeconds(3L * seconds).plusMinutes(2);
  }
}
