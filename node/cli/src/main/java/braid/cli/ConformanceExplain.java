package braid.cli;

import braid.daemon.config.ConfigException;
import braid.tck.Conformance;
import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.device.DriverRule;
import braid.tck.report.Case;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `braid conformance explain`: a rule in our words, and the tests of it.
@Command(
    name = "explain",
    mixinStandardHelpOptions = true,
    description = "Says what a rule asks for and what the kit does about it.",
    footer = {
      "",
      "Example:",
      "  braid conformance explain 2.7.7.2-3",
      "  braid conformance explain GET_VRING_BASE"
    })
final class ConformanceExplain implements Callable<Integer> {
  @Parameters(
      paramLabel = "RULE",
      description = "Its number in the report, or a section for all of its rules.")
  private String wanted = "";

  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  ConformanceExplain() {}

  @Override
  public Integer call() {
    List<Rule> rules = Catalogue.all().find(wanted);
    if (rules.isEmpty()) {
      throw new ConfigException(
          wanted, "no rule or section has this number", "Use one from a report, such as 2.7.7.2-3");
    }
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    for (Rule rule : rules) {
      out.println(rule);
      out.println("  revision: " + rule.document() + " " + rule.revision());
      if (!rule.seen()) {
        out.println("  cannot be seen from the other side: " + rule.unseen());
      }
      tests(rule).forEach(test -> out.println("  tested: " + test));
    }
    out.flush();
    return 0;
  }

  private static Stream<String> tests(Rule rule) {
    Stream<String> devices =
        Conformance.cases().stream()
            .filter(each -> each.clauses().contains(rule.id()))
            .map(Case::name);
    Stream<String> drivers =
        Stream.of(DriverRule.values())
            .filter(each -> each.clauses().contains(rule.id()))
            .map(DriverRule::sentence);
    return Stream.concat(devices, drivers);
  }
}
