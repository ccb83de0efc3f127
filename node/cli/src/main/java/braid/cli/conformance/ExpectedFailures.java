package braid.cli.conformance;

import braid.daemon.config.ConfigException;
import braid.port.text.Failures;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The tests that are known to fail. Their file has a test on each line, by its name or as `--list`
/// prints it. A `#` begins a comment.
record ExpectedFailures(Set<String> names) {
  static final ExpectedFailures NONE = new ExpectedFailures(Set.of());

  private static final int BYTES_MAX = 1 << 20;
  private static final int QUOTED_MAX = 120;
  private static final String REMEDY =
      "Write one test on each line, in UTF-8; --list shows them, and --write-expected-failures makes such a file";

  /// Reads a file.
  ///
  /// @param session makes the test of a generated session from its name
  /// @throws ConfigException if it cannot be read, or a line names none of the tests
  static ExpectedFailures read(
      Path file, List<Case> tests, Function<String, Optional<Case>> session) {
    Map<String, String> known = new HashMap<>();
    for (Case test : tests) {
      known.put(test.name(), test.name());
      known.put(test.toString(), test.name());
    }
    Set<String> names = new HashSet<>();
    List<String> lines = text(file).lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).replaceFirst("#.*", "").strip();
      String name = session.apply(withoutRules(line)).map(Case::name).orElse(known.get(line));
      if (name != null) {
        names.add(name);
      } else if (!line.isEmpty()) {
        String quoted =
            line.substring(0, Math.min(line.length(), QUOTED_MAX)).replaceAll("\\p{Cntrl}", "?");
        throw new ConfigException(
            file + ":" + (i + 1), "there is no test '" + quoted + "'", REMEDY);
      }
    }
    return new ExpectedFailures(names);
  }

  /// Returns a line of `--list` without the rules at its end.
  static String withoutRules(String line) {
    return line.replaceFirst(" \\([^()]*\\)$", "");
  }

  private static String text(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new ConfigException(file.toString(), "the file is larger than 1 MiB", REMEDY);
      }
      return new String(bytes, StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "");
    } catch (IOException e) {
      throw new ConfigException("--expected-failures " + file, Failures.words(e), REMEDY);
    }
  }

  boolean contains(Case test) {
    return names.contains(test.name());
  }

  /// Returns the text of the file after a run. An entry whose test did not run stays.
  String updated(List<Verdict> verdicts) {
    return verdicts.stream()
        .filter(verdict -> verdict.leftOut() ? contains(verdict.shape()) : !verdict.passed())
        .map(verdict -> verdict.shape().name() + "\n")
        .sorted()
        .collect(Collectors.joining("", "# For 'braid conformance --expected-failures'.\n", ""));
  }
}
