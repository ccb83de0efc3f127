package braid.tck.run;

import braid.tck.device.DriverJudge;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.Remark;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The results of a driver, in which the tests of its front-end are marked.
public final class DriverColumn {
  private DriverColumn() {}

  /// Returns the column for the reports.
  public static Column of(String name, Findings findings, List<String> notes) {
    Map<String, Remark> remarks =
        DriverJudge.cases().stream()
            .filter(DriverJudge::concernsFrontEnd)
            .collect(Collectors.toMap(Case::name, _ -> new Remark(true, "", "")));
    return new Column(name, false, findings, notes, remarks);
  }
}
