package braid.cli.conformance;

import braid.daemon.config.ConfigException;
import braid.tck.report.Case;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/// The options that choose tests.
final class TestSelection {
  @Option(
      names = "--only",
      paramLabel = "TEXT",
      description = "Run only tests with this in their name or rules. May be repeated.")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--skip",
      paramLabel = "TEXT",
      description = "Skip tests with this in their name or rules. May be repeated.")
  private List<String> skip = new ArrayList<>();

  @Option(names = "--rules", description = "Skip the hostile cases.")
  private boolean rules;

  /// Returns the chosen tests.
  ///
  /// @throws ConfigException if a text matches no test, or no test remains
  List<Case> choose(List<Case> all) {
    only.forEach(text -> requireMatch("--only", text, all));
    skip.forEach(text -> requireMatch("--skip", text, all));
    List<Case> chosen = all.stream().filter(test -> whySkipped(test).isEmpty()).toList();
    if (chosen.isEmpty()) {
      throw new ConfigException(
          "--only, --skip and --rules", "no test remains", "--list shows them");
    }
    return chosen;
  }

  /// Returns the reason for the reports, which is empty for a chosen test.
  String whySkipped(Case test) {
    if (!only.isEmpty() && only.stream().noneMatch(text -> matches(test, text))) {
      return "not chosen by --only";
    }
    if (skip.stream().anyMatch(text -> matches(test, text))) {
      return "skipped by --skip";
    }
    return rules && test.hostile() ? "skipped by --rules" : "";
  }

  private static void requireMatch(String option, String text, List<Case> all) {
    if (all.stream().noneMatch(test -> matches(test, text))) {
      throw new ConfigException(option + " " + text, "no test has that", "--list shows them");
    }
  }

  private static boolean matches(Case test, String text) {
    return test.toString().toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
  }
}
