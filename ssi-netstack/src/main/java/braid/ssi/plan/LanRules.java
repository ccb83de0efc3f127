package braid.ssi.plan;

import braid.ssi.plan.PlanHistory.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides which NICs are on a bond's LAN. That is the LAN of its *reference*: the uplink of a
/// bridge, or else the NIC that the bond prefers most.
final class LanRules {
  /// The most names in [NicFacts#former].
  private static final int FORMER_MAX = 16;

  /// The most NICs that a bond remembers on its LAN, or on another, after they have left the directory.
  private static final int ABSENT_MAX = 256;

  /// Segments that hear each other have merged after this time.
  private static final long SETTLE_NANOS = Duration.ofSeconds(5).toNanos();

  /// A new segment number has reached the reference's neighbours after this time.
  private static final long SPREAD_NANOS = Duration.ofMillis(300).toNanos();

  /// How a NIC relates to the bond's LAN.
  enum Relation {
    SAME,
    /// It is probably the same LAN, and nothing better can be known.
    ASSUMED,
    /// There is nothing to compare.
    UNKNOWN,
    /// It is an isolated port, or on another LAN.
    UNCONFIRMED,
    OTHER
  }

  private record Segments(int home, int other) {}

  private final BondFacts bond;
  private final PlanHistory.Next history;
  private final @Nullable NicFacts reference;
  private final boolean segmentKnown;
  private final int lanGateway;
  private final Map<String, PlanRule> rules = new HashMap<>();
  private final Set<String> remembered = new HashSet<>();
  private final Set<String> admitted = new HashSet<>();

  /// The NICs that remember the reference on their LAN.
  private final List<NicFacts> remembering;

  LanRules(BondFacts bond, PlanHistory.Next history) {
    this.bond = bond;
    this.history = history;
    this.reference = chooseReference();
    int segment = referenceSegment();
    this.segmentKnown = history.lasted(Topic.SEGMENT_KNOWN, segment, segment != 0, SPREAD_NANOS);
    String home = reference == null ? "" : reference.clusterName();
    this.remembering =
        bond.candidates().stream().filter(nic -> nic.former().contains(home)).toList();
    for (NicFacts nic : bond.candidates()) {
      PlanRule rule = reference == null ? withoutReference(nic) : compare(nic, reference);
      remember(nic, rule);
      rules.put(nic.name(), excludedByGateway(nic, rule) ? PlanRule.OTHER_GATEWAY : rule);
      if (admits(nic)) {
        admitted.add(nic.name());
      }
    }
    this.lanGateway = findGateway();
    keepAbsent(Topic.ON_LAN);
    keepAbsent(Topic.OTHER_GATEWAY);
  }

  /// What is known of a NIC outlasts a restart of its node.
  private void keepAbsent(Topic topic) {
    history.subjects(topic, String.class).stream()
        .filter(name -> !rules.containsKey(name))
        .limit(ABSENT_MAX)
        .forEach(name -> history.note(topic, name, true));
  }

  /// The most preferred NIC, unless nothing at all answers it while two of the others share a
  /// segment.
  private @Nullable NicFacts chooseReference() {
    if (bond.preferred().isEmpty()) {
      return null;
    }
    NicFacts first = bond.preferred().getFirst();
    boolean unheard =
        first.beacons() && first.network().isEmpty() && first.segment() == 0 && !first.confirmed();
    if (!unheard || bond.bridge() != null) {
      return first;
    }
    Set<Integer> segments = new HashSet<>();
    for (NicFacts nic : bond.preferred()) {
      if (nic.segment() != 0 && !segments.add(nic.segment())) {
        return history.lasted(Topic.OUTVOTED, "", true, SETTLE_NANOS) ? nic : first;
      }
    }
    return first;
  }

  /// The default gateway that a NIC has or had in the reference's segment, 0 for none.
  private int findGateway() {
    int segment = referenceSegment();
    int found =
        bond.candidates().stream()
            .filter(nic -> segment != 0 && nic.segment() == segment && nic.gateway() != 0)
            .map(NicFacts::gateway)
            .findFirst()
            .or(() -> history.subjects(Topic.LAN_GATEWAY, Integer.class).stream().findFirst())
            .orElse(0);
    return history.note(Topic.LAN_GATEWAY, found, segment != 0 && found != 0) ? found : 0;
  }

  /// The gateway of a NIC's host. Without one, a NIC of the reference's segment has that of its
  /// peers.
  int gateway(NicFacts nic) {
    return nic.gateway() == 0 && nic.segment() == referenceSegment() ? lanGateway : nic.gateway();
  }

  private static PlanRule withoutReference(NicFacts nic) {
    if (!nic.beacons()) {
      return PlanRule.NO_BEACONS;
    }
    return nic.confirmed() && nic.gateway() != 0 ? PlanRule.ANY_GATEWAY : PlanRule.NOT_HEARD;
  }

  private PlanRule compare(NicFacts nic, NicFacts home) {
    if (!home.network().isEmpty() && !nic.network().isEmpty()) {
      return home.network().equals(nic.network()) ? PlanRule.SAME_NETWORK : PlanRule.OTHER_NETWORK;
    }
    if (home.name().equals(nic.name())) {
      return PlanRule.REFERENCE;
    }
    boolean beacons = takeBeacons(nic, home);
    PlanRule proven = beacons ? byBeacons(nic, home) : null;
    if (proven != null) {
      return proven;
    }
    if (sharesBridgeName(nic, home)) {
      return PlanRule.SAME_BRIDGE_NAME;
    }
    if (!beacons) {
      return PlanRule.NO_BEACONS;
    }
    // For a bridge this guess could join two networks.
    boolean nothingKnown = home.failed() && home.segment() == 0 && home.gateway() == 0;
    if (nothingKnown && bond.bridge() == null && nic.confirmed() && nic.gateway() != 0) {
      return PlanRule.ANY_GATEWAY;
    }
    return segmentKnown || home.failed() ? PlanRule.NOT_HEARD : PlanRule.NOT_COMPARED;
  }

  private static boolean takeBeacons(NicFacts nic, NicFacts home) {
    return nic.beacons() && (home.beacons() || !home.carrier());
  }

  /// Another gateway means another LAN, unless the NIC was found on this one. Without beacons it
  /// never could be, so it is not judged.
  private boolean excludedByGateway(NicFacts nic, PlanRule rule) {
    if (reference == null || remembered.contains(nic.name()) || rule == PlanRule.OTHER_NETWORK) {
      return false;
    }
    boolean judged = takeBeacons(nic, reference) || history.was(Topic.OTHER_GATEWAY, nic.name());
    return history.note(Topic.OTHER_GATEWAY, nic.name(), judged && gatewaysDiffer(nic, reference))
        && rule != PlanRule.OTHER_SEGMENT;
  }

  /// Many LANs have a gateway with the same IP address, so its MAC address counts too. While a NIC
  /// has lost either, as after a restart, the last finding stands.
  private boolean gatewaysDiffer(NicFacts nic, NicFacts home) {
    boolean before = history.was(Topic.OTHER_GATEWAY, nic.name());
    if (nic.gateway() == 0 || home.gateway() == 0) {
      return before;
    }
    if (nic.gateway() != home.gateway()) {
      return true;
    }
    long theirs = nic.port().gatewayMac();
    long ours = home.port().gatewayMac();
    if (theirs == 0 || ours == 0) {
      return before && ours != 0;
    }
    // A NIC that gets no answer does not see a backup router take over.
    boolean current = nic.port().gatewayAnswers() && home.port().gatewayAnswers();
    return theirs != ours && (current || !history.was(Topic.ON_LAN, nic.name()));
  }

  private @Nullable PlanRule byBeacons(NicFacts nic, NicFacts home) {
    if (home.segment() != 0 && nic.segment() == home.segment()) {
      return PlanRule.SAME_SEGMENT;
    }
    boolean sameGateway =
        home.gateway() != 0 && nic.gateway() == home.gateway() && !gatewaysDiffer(nic, home);
    if (stayedApart(nic, home) && !sameGateway) {
      return PlanRule.OTHER_SEGMENT;
    }
    // A restart during a split of the LAN gives the two parts different segments.
    boolean split =
        home.port().rule() == PlanRule.GATEWAY_SIDE_LOST
            && home.port().gatewayMac() == nic.port().gatewayMac();
    if (sameGateway && nic.confirmed() && (!home.confirmed() || home.segment() == 0 || split)) {
      return PlanRule.SAME_GATEWAY;
    }
    if (home.confirmed()) {
      return null;
    }
    if (history.was(Topic.ON_LAN, nic.name())) {
      return PlanRule.SAME_BEFORE;
    }
    for (NicFacts other : remembering) {
      boolean sameSegment = nic.segment() != 0 && nic.segment() == other.segment();
      if (sameSegment || other.former().contains(nic.clusterName())) {
        return PlanRule.REMEMBERS_REFERENCE;
      }
    }
    return null;
  }

  /// Whether two segments have not merged although both worked. That stays so when one fails.
  private boolean stayedApart(NicFacts nic, NicFacts home) {
    if (home.segment() == 0 || nic.segment() == 0) {
      return false;
    }
    Segments both = new Segments(home.segment(), nic.segment());
    boolean working = home.confirmed() && nic.confirmed();
    return history.note(
        Topic.OTHER_SEGMENT,
        both,
        history.was(Topic.OTHER_SEGMENT, both)
            || history.lasted(Topic.APART, both, working, SETTLE_NANOS));
  }

  /// A host that boots without a cable has no other evidence. The assumption ends as soon as its
  /// own uplink gets an answer.
  private boolean sharesBridgeName(NicFacts nic, NicFacts home) {
    return history.note(
        Topic.ASSUMED,
        nic.name(),
        bond.bridge() != null
            && nic.users().contains(bond.name())
            && home.segment() == 0
            && !home.confirmed()
            && (!home.carrier() || history.was(Topic.ASSUMED, nic.name())));
  }

  /// A NIC that was found on the LAN is remembered until it is found to work elsewhere.
  private void remember(NicFacts nic, PlanRule rule) {
    boolean elsewhere =
        (rule == PlanRule.NOT_HEARD || rule == PlanRule.NOT_COMPARED)
            && nic.confirmed()
            && reference != null
            && reference.confirmed();
    boolean moved =
        relation(rule) == Relation.OTHER
            || history.lasted(Topic.MOVED, nic.name(), elsewhere, SETTLE_NANOS);
    boolean proven = relation(rule) == Relation.SAME && rule != PlanRule.ANY_GATEWAY;
    boolean kept = history.was(Topic.ON_LAN, nic.name()) && !moved;
    if (history.note(Topic.ON_LAN, nic.name(), proven || kept)) {
      remembered.add(nic.name());
    }
  }

  /// A bridge needs evidence, because a wrong guess would join two networks.
  private boolean admits(NicFacts nic) {
    if (bond.bridge() == null) {
      return relation(nic) != Relation.OTHER;
    }
    return remembered.contains(nic.name()) || relation(nic) == Relation.ASSUMED;
  }

  static Relation relation(PlanRule rule) {
    return switch (rule) {
      case SAME_NETWORK,
          REFERENCE,
          SAME_SEGMENT,
          SAME_GATEWAY,
          SAME_BEFORE,
          REMEMBERS_REFERENCE,
          ANY_GATEWAY ->
          Relation.SAME;
      case SAME_BRIDGE_NAME -> Relation.ASSUMED;
      case NOT_HEARD -> Relation.UNCONFIRMED;
      case OTHER_NETWORK, OTHER_SEGMENT, OTHER_GATEWAY -> Relation.OTHER;
      default -> Relation.UNKNOWN;
    };
  }

  /// The rule that applies to a candidate.
  PlanRule rule(NicFacts nic) {
    return rules.getOrDefault(nic.name(), PlanRule.NOT_COMPARED);
  }

  /// How a candidate relates to the bond's LAN, as far as the bond follows the beacons.
  Relation relation(NicFacts nic) {
    PlanRule rule = rule(nic);
    boolean named = rule == PlanRule.SAME_NETWORK || rule == PlanRule.OTHER_NETWORK;
    return named || bond.use() == BondFacts.Use.ALL ? relation(rule) : Relation.UNKNOWN;
  }

  /// Whether the reference has a segment, so that [Relation#UNCONFIRMED] says something about the
  /// other NIC.
  boolean segmentKnown() {
    return segmentKnown;
  }

  /// The name of the reference, empty when there is none.
  String referenceName() {
    return reference == null ? "" : reference.name();
  }

  /// The segment of the reference, 0 when there is none.
  int referenceSegment() {
    return reference == null ? 0 : reference.segment();
  }

  /// The NICs that were on the reference's LAN and have no segment now, as after a restart.
  List<NicFacts> former() {
    if (reference == null || reference.segment() == 0) {
      return List.of();
    }
    return bond.candidates().stream()
        .filter(nic -> nic.segment() == 0 && remembered.contains(nic.name()))
        .filter(nic -> rule(nic) != PlanRule.SAME_NETWORK)
        .limit(FORMER_MAX)
        .toList();
  }

  /// The NICs that only their gateway keeps out of the bond. Two segments need no word: they are
  /// what a cluster with two LANs has.
  List<String> excluded() {
    return bond.candidates().stream()
        .filter(nic -> rule(nic) == PlanRule.OTHER_GATEWAY && relation(nic) == Relation.OTHER)
        .filter(nic -> nic.segment() == 0 || referenceSegment() == 0)
        .map(NicFacts::name)
        .filter(name -> bond.members().stream().noneMatch(member -> member.name().equals(name)))
        .toList();
  }

  Map<String, PlanRule> rules() {
    return rules;
  }

  Set<String> admitted() {
    return admitted;
  }
}
