package braid.tck.device;

import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The verdicts of a driver over all boots. A test fails if it failed in any boot, and otherwise
/// passes if it passed in any. Any thread may call it.
final class DriverResults {
  private final Map<DriverRule, Verdict> rules = new EnumMap<>(DriverRule.class);
  private final Map<DeviceFault, Verdict> hostile = new EnumMap<>(DeviceFault.class);
  private final PhaseSchedule schedule;

  DriverResults(PhaseSchedule schedule) {
    this.schedule = schedule;
  }

  /// Adds what was seen during a boot.
  synchronized void add(Watch watch) {
    for (DriverRule rule : DriverRule.values()) {
      rules.put(rule, merge(rules.get(rule), watch.verdict(rule, "")));
    }
  }

  synchronized void add(DeviceFault misdeed, Verdict verdict) {
    hostile.put(misdeed, verdict);
  }

  private static Verdict merge(@Nullable Verdict earlier, Verdict later) {
    return earlier == null || weight(later) > weight(earlier) ? later : earlier;
  }

  private static int weight(Verdict verdict) {
    if (verdict.leftOut()) {
      return verdict.detail().isEmpty() ? 0 : 1;
    }
    return verdict.passed() ? 2 : 3;
  }

  /// Returns a verdict for each test.
  ///
  /// @param current  what was seen during a boot that has not been added
  /// @param obstacle why the run has ended early, or the empty string
  /// @param features what the driver accepted of each offer
  synchronized List<Verdict> verdicts(Watch current, String obstacle, List<Long> features) {
    List<Verdict> verdicts = new ArrayList<>();
    for (DriverRule rule : DriverRule.values()) {
      Verdict verdict = merge(rules.get(rule), current.verdict(rule, ""));
      String undecided = schedule.whyUndecided(rule);
      if (undecided != null && (verdict.outcome() == Outcome.KEPT || weight(verdict) == 0)) {
        verdict = Verdict.skipped(rule.shape(), undecided);
      } else if (weight(verdict) == 0) {
        verdict =
            Verdict.skipped(rule.shape(), obstacle.isEmpty() ? rule.whyUnseen(features) : obstacle);
      }
      verdicts.add(verdict);
    }
    String unrun =
        obstacle.isEmpty() ? "the kit has not acted as a broken device (--broken)" : obstacle;
    for (DeviceFault misdeed : DeviceFault.values()) {
      verdicts.add(hostile.getOrDefault(misdeed, misdeed.verdict(Outcome.LEFT_OUT, unrun)));
    }
    return verdicts;
  }
}
