package braid.vm.demo;

import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The packets around one fault. They can be judged only when the probes have ended.
///
/// @param detectionMs the silence before the bond moved, or [FaultReport#NO_DETECTION]
/// @param from        a mark of each probe before the fault
/// @param to          the same after it
@NullMarked
record FaultWindow(
    String name,
    double detectionMs,
    List<UdpProbe.Mark> from,
    List<UdpProbe.Mark> to,
    Recovery after) {

  /// With one probe.
  FaultWindow(
      String name, double detectionMs, UdpProbe.Mark from, UdpProbe.Mark to, Recovery after) {
    this(name, detectionMs, List.of(from), List.of(to), after);
  }

  /// All probes together: sums, and the worst outage.
  ///
  /// @param reports of each probe, in the order of the marks
  FaultReport.Fault judge(List<Traffic.Reports> reports) {
    FaultReport.Way out = FaultReport.Way.NONE;
    FaultReport.Way in = out;
    for (int i = 0; i < reports.size(); i++) {
      out = out.and(FaultReport.Way.of(reports.get(i).peer(), from.get(i).out(), to.get(i).out()));
      in = in.and(FaultReport.Way.of(reports.get(i).guest(), from.get(i).in(), to.get(i).in()));
    }
    return new FaultReport.Fault(name, detectionMs, out, in, after.in(reports));
  }
}
