package braid.daemon.diagnosis;

import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.bond.BondUnit;
import braid.ssi.plan.BondPlan;
import braid.ssi.plan.PlanFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Turns the findings of a bond's plan into health conditions. Any thread.
final class PlanConditions {
  private PlanConditions() {}

  /// The conditions of a bond and of its members.
  ///
  /// @param bridge it is the bond of a protected bridge
  /// @param guests some guest uses it
  static List<Condition> of(BondUnit unit, boolean bridge, boolean guests) {
    String bond = unit.spec().name();
    BondPlan plan = unit.plan();
    List<Condition> found = new ArrayList<>();
    for (PlanFinding finding : plan.findings()) {
      boolean fault = finding.kind() == PlanFinding.Kind.LAN_UNREACHABLE && (bridge || guests);
      String subject = (bridge ? "bridge " : "bond ") + bond;
      condition(finding, bond, subject, fault ? Level.FAULT : Level.WARNING).ifPresent(found::add);
    }
    plan.members().keySet().stream()
        .sorted()
        .forEach(name ->
            condition(
                    plan.member(name).finding(),
                    bond + " " + name,
                    "member " + name + " of " + bond,
                    Level.WARNING)
                .ifPresent(found::add));
    return found;
  }

  private static Optional<Condition> condition(
      PlanFinding finding, String subject, String words, Level level) {
    Kind kind =
        switch (finding.kind()) {
          case NOTE -> null;
          case MEMBER_UNCONFIRMED -> Kind.MEMBER_UNCONFIRMED;
          case MEMBER_LIMITED -> Kind.MEMBER_LIMITED;
          case MEMBER_LOSSY -> Kind.MEMBER_LOSSY;
          case LAN_UNREACHABLE -> Kind.LAN_UNREACHABLE;
          case LAN_UNCONFIRMED -> Kind.LAN_UNCONFIRMED;
          case GATEWAY_SILENT -> Kind.GATEWAY_SILENT;
        };
    return Optional.ofNullable(kind)
        .map(
            it -> Condition.of(it, subject, level, words + " " + finding.text(), finding.remedy()));
  }
}
