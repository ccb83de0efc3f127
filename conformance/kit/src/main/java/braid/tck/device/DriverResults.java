package braid.tck.device;

import braid.tck.report.Coverage;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The verdicts of a driver over all boots. A test fails if it failed in any boot, and otherwise
/// passes if it passed in any. Any thread may call it.
final class DriverResults {
  private final Map<DriverRule, List<Verdict>> rules = new EnumMap<>(DriverRule.class);
  private final Map<DeviceFault, Verdict> hostile = new EnumMap<>(DeviceFault.class);
  private final PhaseSchedule schedule;

  DriverResults(PhaseSchedule schedule) {
    this.schedule = schedule;
  }

  /// Adds what was seen during a boot.
  synchronized void add(Watch watch) {
    for (DriverRule rule : DriverRule.values()) {
      rules.computeIfAbsent(rule, _ -> new ArrayList<>()).add(watch.verdict(rule, ""));
    }
  }

  synchronized void add(DeviceFault misdeed, Verdict verdict) {
    hostile.put(misdeed, verdict);
  }

  /// Returns a verdict for each test.
  ///
  /// @param current  what was seen during a boot that has not been added
  /// @param obstacle why the run has ended early, or the empty string
  /// @param features what the driver accepted of each offer
  synchronized List<Verdict> verdicts(Watch current, String obstacle, List<Long> features) {
    List<Verdict> verdicts = new ArrayList<>();
    for (DriverRule rule : DriverRule.values()) {
      List<Verdict> boots = new ArrayList<>(rules.getOrDefault(rule, List.of()));
      boots.add(current.verdict(rule, ""));
      Verdict verdict = Verdict.combine(boots);
      boolean unseen = verdict.leftOut() && verdict.detail().isEmpty();
      String undecided = schedule.whyUndecided(rule);
      if (undecided != null && (verdict.outcome() == Outcome.KEPT || unseen)) {
        verdict = Verdict.skipped(rule.shape(), undecided);
      } else if (unseen) {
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
    verdicts.addAll(schedule.sessions.verdicts());
    // A test that is left out holds for no ring format.
    verdicts.replaceAll(each -> each.leftOut() ? each.in(Coverage.NONE) : each);
    return verdicts;
  }
}
