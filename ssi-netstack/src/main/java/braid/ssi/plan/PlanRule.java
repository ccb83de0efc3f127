package braid.ssi.plan;

import java.util.Locale;

/// Every rule of the failover plan, in the order in which they are tried. Within a [Stage], the
/// first rule that applies decides. docs/detection.md and docs/beacons.md have their conditions.
///
/// Nodes publish the names of the rules of [Stage#PORT], so those are never renamed.
public enum PlanRule {
  NO_CARRIER(Reach.SILENT, "it has no carrier"),
  HOSTS_LOST(Reach.SILENT, "neither a LAN host nor another NIC answers through it"),
  PEERS_LOST(Reach.SILENT, "none of the other NICs answers through it"),
  NEVER_ANSWERED(Reach.SILENT, "nothing has ever answered through it, not even the gateway"),
  AWAITING_REPLY(Reach.SILENT, "nothing has answered through it since its carrier came back"),
  ISOLATED_HOSTS_LOST(Reach.UNCONFIRMED, "no LAN host answers through it any more"),
  ONLY_PEER_LOST(Reach.UNCONFIRMED, "the only other NIC does not answer, and no LAN host is known"),
  NO_WITNESS(Reach.UNCONFIRMED, "it knows no LAN host and no other NIC that answers"),
  GATEWAY_SIDE_LOST(Reach.CONFIRMED, "it reaches neither the gateway nor a NIC that does"),
  CHECKING(Reach.CONFIRMED, "a witness has stopped answering, and others are being asked"),
  ANSWERED(Reach.CONFIRMED, "a LAN host or another NIC answers through it"),

  SAME_NETWORK(Stage.LAN, "it has the same 'network' as the reference"),
  OTHER_NETWORK(Stage.LAN, "it has another 'network' than the reference"),
  REFERENCE(Stage.LAN, "it is the reference"),
  SAME_SEGMENT(Stage.LAN, "it exchanges beacons with the LAN of the reference"),
  OTHER_SEGMENT(Stage.LAN, "it exchanges beacons with another LAN"),
  SAME_GATEWAY(Stage.LAN, "it has the same gateway as the reference"),
  SAME_BEFORE(Stage.LAN, "it was on the LAN of the reference"),
  REMEMBERS_REFERENCE(Stage.LAN, "a node remembers it and the reference on one LAN"),
  OTHER_GATEWAY(Stage.LAN, "it has another gateway than the reference"),
  SAME_BRIDGE_NAME(Stage.LAN, "it is the uplink of a protected bridge of the same name"),
  NO_BEACONS(Stage.LAN, "it or the reference takes no beacons"),
  ANY_GATEWAY(Stage.LAN, "it has a gateway, and nothing is known of the reference"),
  NOT_HEARD(Stage.LAN, "it exchanges no beacons with the LAN of the reference"),
  NOT_COMPARED(Stage.LAN, "the reference hears no other NIC"),

  BEFORE_TARGET(Stage.RANK, "no answer comes through it, and its target is still being asked"),
  INHERITED_FAILOVER(Stage.RANK, "the previous process had left it, and nothing has answered yet"),
  SILENT_PORT(Stage.RANK, "no answer comes through it"),
  UNANSWERED(Stage.RANK, "another NIC of its LAN gets answers, and it gets none"),
  STILL_SILENT(Stage.RANK, "no answer has come through it since it was left"),
  GATEWAY_HOLDER(Stage.RANK, "no answer comes through it, and the gateway runs on another host"),
  CUT_OFF(Stage.RANK, "its switch is cut off from the gateway"),
  ISOLATED_CUT_OFF(Stage.RANK, "the gateway answers another member, and no longer this one"),
  LOSSY(Stage.RANK, "it loses frames, and another member does not"),
  LOSSY_AGAIN(Stage.RANK, "it lost frames again soon after its return"),
  CARRIES_LESS(Stage.RANK, "another member is more likely to carry all traffic"),
  NO_OBJECTION(Stage.RANK, "no other member is known to be better"),

  DRAINED(Stage.LENDING, "the operator has drained it"),
  BORROWING(Stage.LENDING, "its own bridge borrows another NIC"),
  FLOODING(Stage.LENDING, "its bridge would flood borrowed frames to the guests"),
  UNCONNECTED(Stage.LENDING, "its frames reach no other host"),
  LENT(Stage.LENDING, "other nodes may use it"),

  LENDER_UNCONFIRMED(Stage.BRIDGE, "beacons confirm the uplink, but not the NIC in use"),
  FAILED_OVER(Stage.BRIDGE, "it forwards through another NIC"),
  STANDBY_READY(Stage.BRIDGE, "another NIC would carry its traffic"),
  NO_STANDBY(Stage.BRIDGE, "no other NIC is known to be able to carry its traffic"),

  LAN_UNREACHABLE(Stage.HEALTH, "no member reaches the LAN"),
  LAN_UNCONFIRMED(Stage.HEALTH, "the node cannot tell whether the member in use reaches the LAN"),
  GATEWAY_SILENT(Stage.HEALTH, "the LAN answers, but the gateway does not");

  /// The question that a rule answers.
  public enum Stage {
    /// Does the LAN answer through a NIC? See [PortRules].
    PORT,
    /// Is a NIC on a bond's LAN? See [LanRules].
    LAN,
    /// How does a member rank? See [RankRules].
    RANK,
    /// May other nodes use a NIC? See [OwnNic#lending].
    LENDING,
    /// What is the state of a protected bridge? See [StatusRules].
    BRIDGE,
    /// What does `status` report about a bond? See [StatusRules].
    HEALTH
  }

  private final Stage stage;
  private final Reach reach;
  private final String reason;

  PlanRule(Reach reach, String reason) {
    this.stage = Stage.PORT;
    this.reach = reach;
    this.reason = reason;
  }

  PlanRule(Stage stage, String reason) {
    this.stage = stage;
    this.reach = Reach.UNCONFIRMED;
    this.reason = reason;
  }

  public Stage stage() {
    return stage;
  }

  /// What a rule of [Stage#PORT] concludes.
  public Reach reach() {
    return reach;
  }

  /// Why it applies, as a clause whose subject is the NIC or the bridge.
  public String reason() {
    return reason;
  }

  /// Its name in the manual and in the directory, such as `hosts-lost`.
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
