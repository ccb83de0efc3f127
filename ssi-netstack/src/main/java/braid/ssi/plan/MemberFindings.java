package braid.ssi.plan;

import braid.ssi.bond.LanRank;
import braid.ssi.plan.BondFacts.Use;
import braid.ssi.plan.LanRules.Relation;
import braid.ssi.plan.PlanFinding.Kind;
import java.util.stream.Collectors;

/// Puts into words the most important thing that is known, or cannot be known, about a member.
final class MemberFindings {
  private MemberFindings() {}

  static PlanFinding of(BondFacts bond, RankedMember member, LanRules lans) {
    NicFacts nic = member.nic();
    boolean last = member.standing() == LanRank.LAST;
    String effect = last ? ", so it is used last" : "";
    if (nic.carrier() && member.silent()) {
      return PlanFinding.note(
          "gets no reply to its beacons: its port is silent, or does not forward yet");
    }
    if (member.small()) {
      return new PlanFinding(
          Kind.MEMBER_LIMITED,
          "carries an MTU of " + nic.port().mtu() + ", but its guests have " + bond.mtu() + effect,
          "Raise the MTU of its interface and its switch port, or lower the guests' 'mtu'");
    }
    if (!nic.carrier()) {
      return PlanFinding.NONE;
    }
    if (member.standing() == LanRank.LOSSY || (bond.use() != Use.NONE && losing(nic.port()))) {
      return loss(member);
    }
    if (nic.withheld()) {
      return PlanFinding.NONE;
    }
    boolean other = member.relation() == Relation.OTHER;
    if (other || (member.relation() == Relation.UNCONFIRMED && lans.segmentKnown())) {
      return new PlanFinding(
          Kind.MEMBER_UNCONFIRMED,
          (other ? "is on another LAN than " : "exchanges no beacons with the LAN of ")
              + lans.referenceName()
              + effect,
          "Check its cable and switch port; if it is the same LAN, give both NICs one 'network'");
    }
    if (member.member().check().failed()) {
      return new PlanFinding(
          Kind.MEMBER_LIMITED,
          member.member().check().problem() + effect,
          "Check the firewall, the bridge and the switch port of its host");
    }
    if (!member.missingVlans().isEmpty()) {
      String ids =
          member.missingVlans().stream().map(String::valueOf).collect(Collectors.joining(", "));
      return new PlanFinding(
          last ? Kind.MEMBER_LIMITED : Kind.NOTE,
          "reaches no other NIC in VLAN " + ids + effect,
          "Allow the VLAN on its switch port");
    }
    return bond.members().size() == 1 ? PlanFinding.NONE : unchecked(nic, bond.use());
  }

  /// A NIC that loses only beacons, and no ARP, shows the loss of its peer.
  private static boolean losing(PortEvidence port) {
    return port.loss() == Loss.LASTING && port.hostLoss() != Loss.NONE;
  }

  private static PlanFinding loss(RankedMember member) {
    String text =
        member.rule() == PlanRule.LOSSY_AGAIN
            ? "lost frames again when its traffic returned, so it is not used for ten minutes"
            : "loses "
                + member.nic().port().lossPercent()
                + " % of its probes"
                + (member.rule() == PlanRule.LOSSY ? ", so it is not used" : "");
    return new PlanFinding(Kind.MEMBER_LOSSY, text, "Check its cable, transceiver and switch port");
  }

  private static PlanFinding unchecked(NicFacts nic, Use use) {
    if (use == Use.NONE) {
      return PlanFinding.note("is not checked by beacons: it is part of an aggregated link");
    }
    if (!nic.beacons()) {
      return PlanFinding.note(
          "is not checked by beacons: they are off, or its node or NIC type has none");
    }
    return nic.segment() == 0
        ? PlanFinding.note("hears no other NIC: its port is isolated, or on another LAN")
        : PlanFinding.NONE;
  }
}
