package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.SECOND;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The LAN that a bond's guests belong on, and how each NIC relates to it. It is the LAN of the
/// bond's *reference*: the NIC that it prefers most among those of its own node and those it names.
///
/// No I/O; time is an argument, in nanoseconds. One thread.
public final class HomeLan {
  /// How a NIC relates to that LAN.
  public enum Relation {
    /// It has the same `network` or segment. While the reference has no segment or has failed, it
    /// is enough that the same gateway answers.
    SAME,
    /// There is nothing to compare: it or the reference takes no beacons, or that has no segment.
    UNKNOWN,
    /// It is not in the reference's segment: an isolated port, or another LAN.
    UNCONFIRMED,
    /// It has another `network`, or is in a segment that has stayed apart while both worked.
    OTHER
  }

  /// Segments that hear each other have merged after this time.
  private static final long SETTLE_NANOS = 5 * SECOND;

  /// A new segment number has reached the reference's neighbours after this time.
  private static final long SPREAD_NANOS = 300 * MS;

  private static final long NONE = Long.MAX_VALUE;

  private final Map<Integer, Long> apartSince = new HashMap<>();
  private final Set<Integer> others = new HashSet<>();
  private @Nullable NicFacts reference;
  private long outvotedSince = NONE;
  private long segmentSince;
  private boolean known;

  /// Follows the cluster; to be called when it has changed, and about once a second.
  ///
  /// @param preferred the bond's own and named NICs, the most preferred first
  /// @param all       every NIC that the bond may use
  public void update(List<NicFacts> preferred, List<NicFacts> all, long now) {
    NicFacts before = reference;
    NicFacts next = preferred.isEmpty() ? null : choose(preferred, now);
    reference = next;
    if (next == null || before == null || before.segment() != next.segment()) {
      apartSince.clear();
      others.clear();
      segmentSince = now;
    }
    known = next != null && next.segment() != 0 && now - segmentSince >= SPREAD_NANOS;
    others.retainAll(all.stream().map(NicFacts::segment).collect(Collectors.toSet()));
    if (next == null || next.segment() == 0 || !next.confirmed()) {
      apartSince.clear();
      return;
    }
    Set<Integer> apart = new HashSet<>();
    all.stream().filter(NicFacts::confirmed).forEach(nic -> apart.add(nic.segment()));
    apart.removeAll(List.of(0, next.segment()));
    apartSince.keySet().retainAll(apart);
    for (int segment : apart) {
      if (now - apartSince.computeIfAbsent(segment, _ -> now) >= SETTLE_NANOS) {
        others.add(segment);
      }
    }
  }

  /// The first, unless nothing at all answers it while two of the others share a segment.
  private NicFacts choose(List<NicFacts> preferred, long now) {
    NicFacts first = preferred.getFirst();
    boolean unheard =
        first.beacons() && first.network().isEmpty() && first.segment() == 0 && !first.confirmed();
    Set<Integer> seen = new HashSet<>();
    for (NicFacts nic : preferred) {
      if (unheard && nic.segment() != 0 && !seen.add(nic.segment())) {
        outvotedSince = Math.min(outvotedSince, now);
        return now - outvotedSince >= SETTLE_NANOS ? nic : first;
      }
    }
    outvotedSince = NONE;
    return first;
  }

  /// The name of the reference, empty when there is none.
  public String reference() {
    return reference == null ? "" : reference.name();
  }

  /// Both `nic` and the reference have a `network`, so beacons do not decide.
  boolean named(NicFacts nic) {
    return reference != null && !reference.network().isEmpty() && !nic.network().isEmpty();
  }

  /// How `nic` relates to the bond's LAN.
  public Relation relation(NicFacts nic) {
    NicFacts home = reference;
    if (home != null && named(nic)) {
      return home.network().equals(nic.network()) ? Relation.SAME : Relation.OTHER;
    }
    if (home != null && home.name().equals(nic.name())) {
      return Relation.SAME;
    }
    if (!nic.beacons() || (home != null && home.up() && !home.beacons())) {
      return Relation.UNKNOWN;
    }
    int segment = home == null ? 0 : home.segment();
    if (segment != 0 && nic.segment() == segment) {
      return Relation.SAME;
    }
    int gateway = home == null ? 0 : home.gateway();
    boolean sameGateway = gateway != 0 && nic.gateway() == gateway;
    if (others.contains(nic.segment()) && !sameGateway) {
      return Relation.OTHER;
    }
    boolean failed = home == null || home.failed();
    // A reference that has been down since the start is taken to lead to a default gateway.
    boolean anyGateway = failed && segment == 0 && gateway == 0 && nic.gateway() != 0;
    if (nic.confirmed() && (anyGateway || (sameGateway && (failed || segment == 0)))) {
      return Relation.SAME;
    }
    return known || failed ? Relation.UNCONFIRMED : Relation.UNKNOWN;
  }

  /// The reference has a segment, so [Relation#UNCONFIRMED] is a finding about the other NIC.
  boolean known() {
    return known;
  }
}
