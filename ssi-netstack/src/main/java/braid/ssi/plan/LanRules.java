package braid.ssi.plan;

import braid.ssi.plan.History.Topic;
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

  /// The most NICs that a bond remembers on its LAN after they have left the directory.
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
  private final History.Next history;
  private final @Nullable NicFacts reference;
  private final boolean segmentKnown;
  private final Map<String, Rule> rules = new HashMap<>();
  private final Set<String> remembered = new HashSet<>();
  private final Set<String> admitted = new HashSet<>();

  LanRules(BondFacts bond, History.Next history) {
    this.bond = bond;
    this.history = history;
    this.reference = chooseReference();
    int segment = reference == null ? 0 : reference.segment();
    this.segmentKnown = history.lasted(Topic.SEGMENT_KNOWN, segment, segment != 0, SPREAD_NANOS);
    for (NicFacts nic : bond.candidates()) {
      Rule rule = reference == null ? withoutReference(nic) : compare(nic, reference);
      rules.put(nic.name(), rule);
      remember(nic, rule);
      if (admits(nic)) {
        admitted.add(nic.name());
      }
    }
    history.subjects(Topic.ON_LAN, String.class).stream()
        .filter(name -> !rules.containsKey(name))
        .limit(ABSENT_MAX)
        .forEach(name -> history.note(Topic.ON_LAN, name, true));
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

  private static Rule withoutReference(NicFacts nic) {
    if (!nic.beacons()) {
      return Rule.NO_BEACONS;
    }
    return nic.confirmed() && nic.gateway() != 0 ? Rule.ANY_GATEWAY : Rule.NOT_HEARD;
  }

  private Rule compare(NicFacts nic, NicFacts home) {
    if (!home.network().isEmpty() && !nic.network().isEmpty()) {
      return home.network().equals(nic.network()) ? Rule.SAME_NETWORK : Rule.OTHER_NETWORK;
    }
    if (home.name().equals(nic.name())) {
      return Rule.REFERENCE;
    }
    boolean beacons = nic.beacons() && (home.beacons() || !home.carrier());
    Rule proven = beacons ? byBeacons(nic, home) : null;
    if (proven != null) {
      return proven;
    }
    if (sharesBridgeName(nic, home)) {
      return Rule.SAME_BRIDGE_NAME;
    }
    if (!beacons) {
      return Rule.NO_BEACONS;
    }
    // For a bridge this guess could join two networks.
    boolean nothingKnown = home.failed() && home.segment() == 0 && home.gateway() == 0;
    if (nothingKnown && bond.bridge() == null && nic.confirmed() && nic.gateway() != 0) {
      return Rule.ANY_GATEWAY;
    }
    return segmentKnown || home.failed() ? Rule.NOT_HEARD : Rule.NOT_COMPARED;
  }

  private @Nullable Rule byBeacons(NicFacts nic, NicFacts home) {
    if (home.segment() != 0 && nic.segment() == home.segment()) {
      return Rule.SAME_SEGMENT;
    }
    boolean sameGateway = home.gateway() != 0 && nic.gateway() == home.gateway();
    if (stayedApart(nic, home) && !sameGateway) {
      return Rule.OTHER_SEGMENT;
    }
    if (sameGateway && nic.confirmed() && (!home.confirmed() || home.segment() == 0)) {
      return Rule.SAME_GATEWAY;
    }
    if (home.confirmed()) {
      return null;
    }
    if (history.was(Topic.ON_LAN, nic.name())) {
      return Rule.SAME_BEFORE;
    }
    return nic.former().contains(home.clusterName()) ? Rule.REMEMBERS_REFERENCE : null;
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
  private void remember(NicFacts nic, Rule rule) {
    boolean elsewhere =
        rule == Rule.NOT_HEARD && nic.confirmed() && reference != null && reference.confirmed();
    boolean moved =
        relation(rule) == Relation.OTHER
            || history.lasted(Topic.MOVED, nic.name(), elsewhere, SETTLE_NANOS);
    boolean proven = relation(rule) == Relation.SAME && rule != Rule.ANY_GATEWAY;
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

  private static Relation relation(Rule rule) {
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
      case OTHER_NETWORK, OTHER_SEGMENT -> Relation.OTHER;
      default -> Relation.UNKNOWN;
    };
  }

  /// The rule that applies to a candidate.
  Rule rule(NicFacts nic) {
    return rules.getOrDefault(nic.name(), Rule.NOT_COMPARED);
  }

  /// How a candidate relates to the bond's LAN, as far as the bond follows the beacons.
  Relation relation(NicFacts nic) {
    Rule rule = rule(nic);
    boolean named = rule == Rule.SAME_NETWORK || rule == Rule.OTHER_NETWORK;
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

  /// The NICs that were on the reference's LAN and have forgotten it, because their nodes have
  /// restarted and nothing has answered them since.
  List<String> former() {
    if (reference == null || reference.segment() == 0) {
      return List.of();
    }
    return bond.candidates().stream()
        .filter(nic -> nic.segment() == 0 && !nic.confirmed() && remembered.contains(nic.name()))
        .filter(nic -> rule(nic) != Rule.SAME_NETWORK)
        .map(NicFacts::clusterName)
        .limit(FORMER_MAX)
        .toList();
  }

  Map<String, Rule> rules() {
    return rules;
  }

  Set<String> admitted() {
    return admitted;
  }
}
