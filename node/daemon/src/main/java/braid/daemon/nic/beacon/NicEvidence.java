package braid.daemon.nic.beacon;

import braid.directory.NicLan;
import braid.directory.NicRecord;
import braid.ssi.plan.Loss;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.PortEvidence;
import braid.ssi.plan.Reach;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Translates between the facts of the plan and the records of the directory. Pure.
public final class NicEvidence {
  private static final Map<String, PlanRule> PORT_RULES =
      Arrays.stream(PlanRule.values())
          .filter(rule -> rule.stage() == PlanRule.Stage.PORT)
          .collect(Collectors.toMap(PlanRule::text, rule -> rule));

  private static final Map<String, Loss> LOSSES =
      Arrays.stream(Loss.values()).collect(Collectors.toMap(Loss::name, loss -> loss));

  /// For a NIC that its node has not judged yet.
  private static final NicLan.Evidence NO_EVIDENCE =
      new NicLan.Evidence("", false, 0, List.of(), "", "", 0, List.of(), List.of());

  private NicEvidence() {}

  /// What a node publishes about one of its NICs.
  ///
  /// @param vlans    that the node's guests use
  /// @param withheld it has carrier, but is drained or its bridge borrows
  /// @param former   see [NicFacts#former]
  public static NicLan write(
      NicFacts nic, List<Integer> vlans, boolean withheld, List<String> former) {
    PortEvidence port = nic.port();
    NicFacts.BeaconAddress beacon = nic.beacon();
    return new NicLan(
        nic.network(),
        port.segment(),
        state(port.reach()),
        port.mtu(),
        nic.gateway(),
        vlans,
        port.missingVlans(),
        beacon == null ? null : new NicLan.Address(beacon.mac(), beacon.key()),
        withheld,
        new NicLan.Evidence(
            port.rule().text(),
            port.gatewayAnswers(),
            port.gatewayMac(),
            port.hosts(),
            port.peerLoss().name(),
            port.hostLoss().name(),
            port.lossPercent(),
            nic.stations(),
            former));
  }

  private static NicLan.State state(Reach reach) {
    return switch (reach) {
      case UNCONFIRMED -> NicLan.State.UNCONFIRMED;
      case CONFIRMED -> NicLan.State.CONFIRMED;
      case SILENT -> NicLan.State.SILENT;
    };
  }

  /// The facts of another node's NIC.
  ///
  /// @param current the directory sees its node
  public static NicFacts read(NicRecord nic, boolean current) {
    NicLan lan = nic.lan();
    NicLan.Evidence evidence = lan.evidence() != null ? lan.evidence() : NO_EVIDENCE;
    NicLan.Address beacon = lan.beacon();
    String name = nic.name();
    return new NicFacts(
        name,
        name,
        nic.carrier() || lan.withheld(),
        lan.withheld(),
        current,
        beacon == null ? null : new NicFacts.BeaconAddress(beacon.mac(), beacon.key()),
        lan.network(),
        lan.gateway(),
        new PortEvidence(
            PORT_RULES.getOrDefault(evidence.rule(), rule(lan.state())),
            lan.segment(),
            lan.mtu(),
            lan.missingVlans(),
            evidence.gatewayAnswers(),
            evidence.gatewayMac(),
            evidence.hosts(),
            LOSSES.getOrDefault(evidence.peerLoss(), Loss.UNKNOWN),
            LOSSES.getOrDefault(evidence.hostLoss(), Loss.UNKNOWN),
            evidence.lossPercent()),
        evidence.stations(),
        evidence.former(),
        nic.users());
  }

  /// For a node that names no rule, or one that only a newer release knows.
  private static PlanRule rule(NicLan.State state) {
    return switch (state) {
      case UNCONFIRMED -> PlanRule.NO_WITNESS;
      case CONFIRMED -> PlanRule.ANSWERED;
      case SILENT -> PlanRule.HOSTS_LOST;
    };
  }
}
