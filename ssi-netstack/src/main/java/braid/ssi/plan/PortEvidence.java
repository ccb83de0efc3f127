package braid.ssi.plan;

import java.util.List;

/// What the monitor of a NIC has found. MAC addresses are in the low 48 bits.
///
/// @param rule           of [PlanRule.Stage#PORT]
/// @param segment        shared by NICs that exchange beacons, 0 for none
/// @param mtu            the largest payload that interface and switch port carry, in bytes; 0 when
///     it is unknown
/// @param missingVlans   those of the tested VLANs that reach no peer
/// @param gatewayAnswers the gateway is outside the cluster, and answers this NIC
/// @param gatewayMac     the gateway's last known address, 0 for none
/// @param hosts          the addresses of the other hosts that it probes
/// @param peerLoss       of beacons
/// @param hostLoss       of ARP requests
/// @param lossPercent    the share of probes without a reply, at the best witness
public record PortEvidence(
    PlanRule rule,
    int segment,
    int mtu,
    List<Integer> missingVlans,
    boolean gatewayAnswers,
    long gatewayMac,
    List<Long> hosts,
    Loss peerLoss,
    Loss hostLoss,
    int lossPercent) {
  /// Of a NIC without a monitor.
  ///
  /// @param mtu of its interface
  public static PortEvidence none(int mtu) {
    return new PortEvidence(
        PlanRule.NO_WITNESS, 0, mtu, List.of(), false, 0, List.of(), Loss.UNKNOWN, Loss.UNKNOWN, 0);
  }

  /// The same with another [#gatewayMac].
  public PortEvidence withGatewayMac(long mac) {
    return new PortEvidence(
        rule,
        segment,
        mtu,
        missingVlans,
        gatewayAnswers,
        mac,
        hosts,
        peerLoss,
        hostLoss,
        lossPercent);
  }

  public Reach reach() {
    return rule.reach();
  }

  /// The loss of beacons, or of ARP requests if the NIC has no peer.
  Loss loss() {
    return peerLoss == Loss.UNKNOWN ? hostLoss : peerLoss;
  }
}
