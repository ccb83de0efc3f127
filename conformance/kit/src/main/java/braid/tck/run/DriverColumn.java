package braid.tck.run;

import braid.tck.device.DriverJudge;
import braid.tck.device.DriverRule;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.Remark;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The results of a driver, in which the tests of its front-end are marked.
public final class DriverColumn {
  private DriverColumn() {}

  /// Returns the column for the reports.
  public static Column of(String name, Findings findings, List<String> notes) {
    return of(name, findings, notes, false);
  }

  /// Returns the column for the reports.
  ///
  /// @param traced the status that was judged is the driver's own, from the machine's trace
  public static Column of(String name, Findings findings, List<String> notes, boolean traced) {
    Set<String> status =
        Set.of(
            DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER.sentence(),
            DriverRule.STATUS_BITS_ARE_NOT_CLEARED.sentence());
    Map<String, Remark> remarks =
        DriverJudge.cases().stream()
            .filter(DriverJudge::concernsFrontEnd)
            .filter(test -> !(traced && status.contains(test.name())))
            .collect(Collectors.toMap(Case::name, _ -> new Remark(true, "", "")));
    return new Column(name, false, findings, notes, remarks);
  }
}
