package braid.bench.all;

import braid.vm.measure.ResultFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The files of a run. A benchmark has JSON and a log for each of its commands, and a file
/// `NAME.done` once all of them have succeeded. It has one result, which the next one replaces.
record ResultStore(Path directory) {
  /// A ratio to a peer whose value is 0 is written as `Infinity` or `NaN`.
  private static final JsonMapper READER =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

  /// Where and when a result was measured.
  ///
  /// @param load the load average at its end
  record Origin(String commit, String date, String processor, String load) {}

  /// The JSON of the command with that index.
  Path json(SuiteEntry entry, int command) {
    return directory.resolve(entry.name() + "-" + (command + 1) + ".json");
  }

  /// The output of the command with that index.
  Path log(SuiteEntry entry, int command) {
    return directory.resolve(entry.name() + "-" + (command + 1) + ".log");
  }

  private Path done(SuiteEntry entry) {
    return directory.resolve(entry.name() + ".done");
  }

  /// Deletes a result.
  void discard(SuiteEntry entry) throws IOException {
    Files.createDirectories(directory);
    Files.deleteIfExists(done(entry));
    for (int i = 0; i < entry.commands().size(); i++) {
      Files.deleteIfExists(json(entry, i));
    }
  }

  /// Notes that all commands have succeeded.
  void complete(SuiteEntry entry, Origin origin) throws IOException {
    ResultFile.write(
        done(entry),
        Map.of(
            "commands",
            entry.commands(),
            "commit",
            origin.commit,
            "date",
            origin.date,
            "processor",
            origin.processor,
            "load",
            origin.load));
  }

  /// Whether there is a complete result of exactly these commands.
  boolean has(SuiteEntry entry) {
    return Files.exists(done(entry))
        && read(done(entry))
            .path("commands")
            .valueStream()
            .map(JsonNode::stringValue)
            .toList()
            .equals(entry.commands());
  }

  Origin origin(SuiteEntry entry) {
    JsonNode done = read(done(entry));
    return new Origin(
        done.required("commit").stringValue(),
        done.required("date").stringValue(),
        done.path("processor").stringValue("unknown"),
        done.required("load").stringValue());
  }

  /// The JSON of each command.
  List<JsonNode> results(SuiteEntry entry) {
    return IntStream.range(0, entry.commands().size()).mapToObj(i -> read(json(entry, i))).toList();
  }

  private static JsonNode read(Path file) {
    return READER.readTree(file);
  }
}
