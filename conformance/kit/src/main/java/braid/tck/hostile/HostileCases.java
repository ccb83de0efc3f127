package braid.tck.hostile;

import braid.tck.report.Case;
import java.util.ArrayList;
import java.util.List;

/// Everything that a bad front-end or guest does here.
public final class HostileCases {
  private HostileCases() {}

  /// All cases.
  public static List<Case> all() {
    List<Case> all = new ArrayList<>();
    all.addAll(RingCases.all());
    all.addAll(FrameCases.all());
    all.addAll(TableCases.all());
    all.addAll(MessageCases.all());
    all.addAll(SessionCases.all());
    all.addAll(GreedyCases.all());
    all.addAll(ControlCases.all());
    return List.copyOf(all);
  }
}
