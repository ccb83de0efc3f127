package braid.tck.report;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What the kit found about several targets, rule by rule.
///
/// @param columns a target each
public record Matrix(List<Column> columns) {
  /// Copies the list.
  public Matrix {
    columns = List.copyOf(columns);
  }

  /// How a target keeps to a rule.
  public enum State {
    /// Every test of the rule passed.
    KEPT("✓"),
    /// A test failed.
    BROKEN("✗"),
    /// No test could be tried.
    LEFT_OUT("–"),
    /// The rule binds the other side.
    OTHER_SIDE("");

    private final String sign;

    State(String sign) {
      this.sign = sign;
    }

    /// One character.
    public String sign() {
      return sign;
    }
  }

  /// What was found about a rule.
  ///
  /// @param evidence of each test that failed, or why it was left out
  /// @param coverage the sessions for which a rule is kept or broken
  public record Cell(State state, List<String> evidence, Coverage coverage) {
    /// Returns the ring format if the state holds for only one.
    public Optional<VirtqueueFormat> onlyFormat() {
      return coverage.rings().stream().filter(_ -> coverage.rings().size() == 1).findAny();
    }
  }

  /// A target's cell for a rule.
  public static Cell cell(Column column, Rule rule) {
    if (column.device() != rule.device()) {
      return new Cell(State.OTHER_SIDE, List.of(), Coverage.NONE);
    }
    return cell(
        column.findings().verdicts().stream()
            .filter(verdict -> verdict.shape().clauses().contains(rule.id()))
            .map(verdict ->
                verdict.leftOut() || verdict.judgedClauses().contains(rule.id())
                    ? verdict
                    : Verdict.skipped(verdict.shape(), "not negotiated: " + rule.needs()))
            .toList());
  }

  private static Cell cell(List<Verdict> verdicts) {
    List<Verdict> failed = verdicts.stream().filter(each -> !each.passed()).toList();
    if (!failed.isEmpty()) {
      return new Cell(State.BROKEN, evidence(failed), Verdict.coverageOf(failed));
    }
    List<Verdict> passed = verdicts.stream().filter(each -> !each.leftOut()).toList();
    return passed.isEmpty()
        ? new Cell(State.LEFT_OUT, evidence(verdicts), Coverage.NONE)
        : new Cell(State.KEPT, evidence(passed), Verdict.coverageOf(passed));
  }

  private static List<String> evidence(List<Verdict> verdicts) {
    return verdicts.stream()
        .filter(each -> !each.detail().isEmpty())
        .map(each -> each.shape().name() + ": " + each.detail())
        .toList();
  }

  /// The rules that some test shows for one of the columns, by the heading of their section.
  public Map<String, List<Rule>> rules(boolean device) {
    Map<String, List<Rule>> sections = new LinkedHashMap<>();
    for (Rule rule : Catalogue.all().rules()) {
      if (rule.device() == device && rule.seen()) {
        String title = rule.title().isEmpty() ? "" : " " + rule.title();
        String heading = rule.document() + " " + rule.section() + title;
        sections.computeIfAbsent(heading, _ -> new ArrayList<>()).add(rule);
      }
    }
    return sections;
  }

  /// A target's cell for a hostile case.
  public static Cell cell(Column column, String hostile) {
    return cell(
        column.findings().verdicts().stream()
            .filter(verdict -> verdict.shape().hostile() && verdict.shape().name().equals(hostile))
            .toList());
  }

  /// Names of the hostile cases that were tried.
  public List<String> hostile() {
    return columns.stream()
        .flatMap(column -> column.findings().verdicts().stream())
        .filter(verdict -> verdict.shape().hostile())
        .map(verdict -> verdict.shape().name())
        .distinct()
        .toList();
  }

  /// Of one side.
  public List<Column> side(boolean device) {
    return columns.stream().filter(column -> column.device() == device).toList();
  }

  /// How many rules a target keeps, breaks and leaves open.
  ///
  /// @param kept   rules
  /// @param broken rules
  /// @param open   rules that did not come up
  public record Sum(int kept, int broken, int open) {}

  /// Counts a target's rules.
  public static Sum sum(Column column) {
    int kept = 0;
    int broken = 0;
    int open = 0;
    for (Rule rule : Catalogue.all().rules()) {
      if (rule.seen() && rule.device() == column.device()) {
        switch (cell(column, rule).state()) {
          case KEPT -> kept++;
          case BROKEN -> broken++;
          case LEFT_OUT, OTHER_SIDE -> open++;
        }
      }
    }
    return new Sum(kept, broken, open);
  }
}
