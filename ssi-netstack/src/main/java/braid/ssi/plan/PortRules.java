package braid.ssi.plan;

/// Decides whether the LAN answers through a NIC, from the replies of its witnesses: up to four
/// other NICs (*peers*) and up to three hosts. A host behind a bridge or bond of the cluster fails
/// together with a peer, so it is no witness.
///
/// The NIC's monitor calls this on the worker, so it allocates nothing.
public final class PortRules {
  /// The state of a NIC's witnesses at one moment.
  public interface Witnesses {
    boolean carrier();

    /// Whether the NIC has exchanged beacons with another one at some time.
    boolean hasSegment();

    /// The number of peers, lost ones included.
    int peers();

    int lostPeers();

    /// Whether no peer answers, if only because its process is late.
    boolean peersQuiet();

    /// Whether one of the hosts has been found to be outside the cluster.
    boolean hasLanHost();

    /// Whether no host answers. It is true without hosts.
    boolean hostsLost();

    /// Whether nothing has ever answered, although there is a default gateway to ask.
    boolean neverAnswered();

    /// Whether a probe was answered that was sent after the port last failed.
    boolean answeredSinceFailure();

    /// Whether the carrier came back so recently that spanning tree may still block the port.
    boolean mayBeBlocked();

    /// Whether other NICs reach the gateway, and neither they nor the gateway answer this one.
    boolean cutOff();

    /// Whether a peer is lost, and no other witness has answered since, or a peer that reaches the
    /// gateway is being sought.
    boolean checking();
  }

  private PortRules() {}

  /// The rule of [PlanRule.Stage#PORT] that applies now.
  ///
  /// @param before the rule that applied until now
  public static PlanRule decide(PlanRule before, Witnesses now) {
    if (!now.carrier()) {
      return PlanRule.NO_CARRIER;
    }
    boolean lanHostsLost = now.hasLanHost() && now.hostsLost() && now.peersQuiet();
    boolean allLost = now.hostsLost() && now.lostPeers() == now.peers();
    if (lanHostsLost && now.hasSegment()) {
      return PlanRule.HOSTS_LOST;
    }
    if (allLost && now.peers() >= 2) {
      return PlanRule.PEERS_LOST;
    }
    if (now.neverAnswered()) {
      return PlanRule.NEVER_ANSWERED;
    }
    if (!now.answeredSinceFailure()) {
      if (before == PlanRule.HOSTS_LOST || before == PlanRule.PEERS_LOST) {
        return before; // witnesses that leave the cluster are no sign of life
      }
      if (now.mayBeBlocked()) {
        return PlanRule.AWAITING_REPLY;
      }
    }
    if (lanHostsLost) {
      return PlanRule.ISOLATED_HOSTS_LOST;
    }
    if (allLost && now.peers() > 0) {
      return PlanRule.ONLY_PEER_LOST;
    }
    if (allLost || !now.answeredSinceFailure()) {
      return PlanRule.NO_WITNESS;
    }
    if (now.cutOff()) {
      return PlanRule.GATEWAY_SIDE_LOST;
    }
    return now.checking() ? PlanRule.CHECKING : PlanRule.ANSWERED;
  }
}
