package braid.cli.conformance;

import braid.daemon.config.ConfigException;
import braid.tck.device.DriverJudge;
import braid.tck.report.Case;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The options that choose tests.
final class TestSelection {
  private static final int NAMES_MAX = 8;

  @Option(
      names = "--only",
      paramLabel = "TEXT",
      description =
          "Run only the tests with this name, with these words in their name, or of this rule or section. May be repeated.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--skip",
      paramLabel = "TEXT",
      description = "Skip the tests that this names, as for --only. May be repeated.")
  private List<String> skip = new ArrayList<>();

  @Option(names = "--rules", description = "Skip the hostile cases.")
  private boolean rules;

  private final Set<Case> wanted = new HashSet<>();
  private final Set<Case> skipped = new LinkedHashSet<>();

  /// Returns the texts of `--only` and `--skip`.
  Stream<String> texts() {
    return Stream.concat(only.stream(), skip.stream());
  }

  /// Returns the chosen tests.
  ///
  /// @throws ConfigException if a text matches no test, or no test remains
  List<Case> choose(List<Case> all) {
    only.forEach(text -> wanted.addAll(withFailures(find("--only", text, all), all)));
    skip.forEach(
        text -> skipped.addAll(withFailures(keepWatching(text, find("--skip", text, all)), all)));
    List<Case> chosen = all.stream().filter(test -> whySkipped(test).isEmpty()).toList();
    if (chosen.isEmpty()) {
      throw new ConfigException(
          "--only, --skip and --rules", "no test remains", "--list shows them");
    }
    return chosen;
  }

  /// Takes the named failures of generated sessions with their search, which finds them anyway.
  private static List<Case> withFailures(List<Case> found, List<Case> all) {
    List<String> prefixes = found.stream().map(test -> test.name() + ": ").toList();
    Stream<Case> failures =
        all.stream().filter(test -> prefixes.stream().anyMatch(test.name()::startsWith));
    return Stream.concat(found.stream(), failures).toList();
  }

  /// After [#choose], returns the reason for the reports, which is empty for a chosen test.
  String whySkipped(Case test) {
    if (!only.isEmpty() && !wanted.contains(test)) {
      return "not chosen by --only";
    }
    if (skipped.contains(test)) {
      return "skipped by --skip";
    }
    return rules && test.hostile() ? "skipped by --rules" : "";
  }

  /// Returns a sentence that shows what `--skip` has taken, if it was given.
  List<String> notes() {
    String names =
        skipped.stream().limit(NAMES_MAX).map(Case::name).collect(Collectors.joining("; "));
    String more =
        skipped.size() > NAMES_MAX ? "; and " + (skipped.size() - NAMES_MAX) + " more" : "";
    return skipped.isEmpty() ? List.of() : List.of("skipped by --skip: " + names + more);
  }

  /// Returns the text with which `--only` chooses this test alone.
  static String textFor(Case test, List<Case> all) {
    return named(test.name(), all).size() == 1 ? test.name() : test.toString();
  }

  /// A whole name does not also count as a part of other names.
  private static List<Case> find(String option, String text, List<Case> all) {
    List<Case> found = named(text, all);
    if (found.isEmpty()) {
      found = all.stream().filter(test -> has(test.toString(), text)).toList();
    }
    if (found.isEmpty()) {
      throw new ConfigException(option + " " + text, "no test has that", "--list shows them");
    }
    return found;
  }

  /// Returns the test with this line of `--list`, or those with this name on any ring and queue.
  private static List<Case> named(String text, List<Case> all) {
    String prefix = text + ", ";
    return all.stream()
        .filter(test ->
            test.name().equalsIgnoreCase(text)
                || test.name().regionMatches(true, 0, prefix, 0, prefix.length())
                || (text.endsWith(")") && test.toString().equalsIgnoreCase(text)))
        .toList();
  }

  /// The text must begin where a word or a rule's number does, and must not end inside a number.
  private static boolean has(String whole, String text) {
    String before = text.matches("\\w.*") ? "(?<![\\w.-])" : "";
    String after = text.matches(".*\\d") ? "(?!\\d)" : "";
    return Pattern.compile(before + Pattern.quote(text) + after, Pattern.CASE_INSENSITIVE)
        .matcher(whole)
        .find();
  }

  /// Words that name some traffic of a driver's run skip that traffic. A test that only watches
  /// costs nothing and may find another fault, so it stays although it has the same words.
  private static List<Case> keepWatching(String text, List<Case> found) {
    boolean namesTraffic =
        found.stream().anyMatch(test -> has(test.name(), text) && !DriverJudge.onlyWatches(test));
    return found.stream()
        .filter(test -> !(namesTraffic && has(test.name(), text) && DriverJudge.onlyWatches(test)))
        .toList();
  }
}
