package braid.daemon.diagnosis;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.ssi.lacp.LacpReceive;
import braid.ssi.lacp.LacpStatus;
import java.util.List;
import java.util.Optional;

/// Finds what is wrong with a bond in mode 802.3ad.
final class LacpConditions {
  private LacpConditions() {}

  /// The condition of members that have carrier and hear no LACP, if there are any.
  static Optional<Condition> noPartner(String bond, List<LacpStatus> links) {
    List<String> alone =
        links.stream()
            .filter(link -> link.receive() == LacpReceive.DEFAULTED)
            .map(LacpStatus::member)
            .toList();
    if (alone.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Condition.of(
            Kind.LACP_NO_PARTNER,
            bond,
            Level.WARNING,
            "bond " + bond + " has no LACP partner on " + String.join(", ", alone),
            "Such links are not aggregated: put the switch's ports into one LAG with LACP, or choose"
                + " another mode"));
  }
}
