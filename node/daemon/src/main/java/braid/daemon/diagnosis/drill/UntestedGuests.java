package braid.daemon.diagnosis.drill;

import braid.control.DrillReport;
import braid.control.DrillReport.Untested;
import braid.daemon.config.GuestSpec;
import braid.daemon.guest.GuestUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds the running guests whose traffic a drill does not move. **Thread**: the worker.
final class UntestedGuests {
  private static final String OWN_BOND =
      "its own bond chooses the NIC. To move it, see 'braid nic drain --help'";

  private UntestedGuests() {}

  /// Returns the reports, each with the per-NIC guests of its bond.
  ///
  /// @param wholeNode no bond was named, so the last report also gets the guests that use none of
  ///     the drilled bonds
  static List<DrillReport> addTo(
      List<DrillReport> reports, Collection<GuestUnit> guests, boolean wholeNode) {
    List<String> drilled = reports.stream().map(DrillReport::name).toList();
    return reports.stream()
        .map(report -> {
          boolean others = wholeNode && report.name().equals(drilled.getLast());
          Map<String, Untested> found = new TreeMap<>();
          for (GuestUnit guest : guests) {
            String reason = guest.ready() ? reason(guest, report.name(), drilled, others) : "";
            if (!reason.isEmpty()) {
              String name = GuestUnit.guestName(guest.spec());
              found.put(name, new Untested(name, reason));
            }
          }
          return new DrillReport(
              report.name(),
              report.target(),
              report.passed(),
              report.steps(),
              List.copyOf(found.values()));
        })
        .toList();
  }

  /// Empty if the report of `bond` does not name this guest.
  private static String reason(GuestUnit guest, String bond, List<String> drilled, boolean others) {
    GuestSpec.Behind behind = guest.spec().behind();
    boolean perNic = !guest.spec().perNic().nics().isEmpty();
    if (behind.bond() && drilled.contains(behind.name())) {
      return behind.name().equals(bond) && !guest.dedicatedNic().isEmpty() ? OWN_BOND : "";
    }
    if (!others) {
      return "";
    }
    if (!behind.bond()) {
      return "it uses " + behind + " alone, and does not fail over";
    }
    return perNic ? OWN_BOND : "it uses %s. Run 'braid drill %s'".formatted(behind, behind.name());
  }
}
