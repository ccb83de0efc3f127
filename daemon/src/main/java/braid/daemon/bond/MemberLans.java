package braid.daemon.bond;

import braid.daemon.config.BondSpec;
import braid.directory.NicLan;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.port.Clock;
import braid.ssi.BondConfig;
import braid.ssi.beacon.BeaconReport;
import braid.ssi.beacon.GatewayComparison;
import braid.ssi.beacon.HomeLan;
import braid.ssi.beacon.HomeLan.Relation;
import braid.ssi.beacon.MemberRanking;
import braid.ssi.beacon.MemberRanking.Use;
import braid.ssi.beacon.MemberRanking.Verdict;
import braid.ssi.beacon.NicFacts;
import braid.ssi.beacon.Reach;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.NsTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Applies what the records of NICs say of their LANs to one bond: which NICs its patterns leave
/// out, and how its members rank.
///
/// **Thread**: the control thread; [#note] any.
public final class MemberLans {
  private final String node;
  private final Clock clock;
  private final GatewayComparison gateways = new GatewayComparison();
  private final HomeLan home = new HomeLan();
  private final Map<String, NicFacts> known = new LinkedHashMap<>();

  /// NICs whose records may be out of date, because the directory does not see their nodes.
  private final Set<String> unseen = new HashSet<>();

  /// Of a bridge's bond: the NICs that have been found on its LAN. Null for other bonds.
  private @Nullable Set<String> proven;

  private Use use = Use.ALL;
  private int mtu;
  private MemberRanking ranking = new MemberRanking(home, use, 0, List.of());
  private volatile Map<String, MemberNote> notes = Map.of();

  /// @param node this node's name
  MemberLans(String node, Clock clock) {
    this.node = node;
    this.clock = clock;
  }

  /// Follows the NICs.
  ///
  /// @param own      this node's NICs, more recent than in `map`
  /// @param guestMtu the largest of the bond's guests, 0 without any
  /// @param vlans    that its guests use
  void update(
      BondSpec bond, Collection<NicRecord> own, NicMap map, int guestMtu, List<Integer> vlans) {
    known.clear();
    unseen.clear();
    own.stream()
        .filter(nic -> bond.members().stream().anyMatch(each -> each.fitsOwn(node, nic.nic())))
        .sorted(Comparator.comparing(NicRecord::nic))
        .forEach(nic -> known.put(nic.nic(), facts(nic.nic(), nic, nic.carrier())));
    List<NicFacts> preferred = new ArrayList<>(known.values());
    // Other nodes avoid a NIC that is drained or borrows, but this bond can still return to it.
    own.stream()
        .filter(nic -> nic.lan().withheld() && nic.lan().state() == NicLan.State.CONFIRMED)
        .forEach(nic -> known.replace(nic.nic(), facts(nic.nic(), nic, true)));
    Set<String> named = bond.named();
    Predicate<NicRecord> open = MemberSelection.open(bond, node);
    for (NicRecord nic : map.nics()) {
      if (open.test(nic) || (!nic.node().equals(node) && named.contains(nic.name()))) {
        known.put(nic.name(), facts(nic.name(), nic, nic.carrier()));
        if (!map.seen(nic)) {
          unseen.add(nic.name());
        }
      }
    }
    named.stream().map(known::get).filter(Objects::nonNull).forEach(preferred::add);
    String primary = bond.settings().choice().primary();
    preferred.sort(
        Comparator.comparing((NicFacts nic) -> !nic.name().equals(primary))
            .thenComparingInt(nic -> -bond.priority(nic.name())));
    gateways.update(
        known.values().stream().filter(nic -> !unseen.contains(nic.name())).toList(),
        clock.nanos());
    known.replaceAll((_, nic) -> gateways.apply(nic));
    preferred.replaceAll(gateways::apply);
    home.update(preferred, List.copyOf(known.values()), clock.nanos());
    use = use(bond.settings());
    mtu = guestMtu;
    ranking = new MemberRanking(home, use, mtu, vlans);
  }

  /// After [#update] of a bridge's bond: patterns match only NICs with evidence that they are on
  /// the uplink's LAN, because a guess would join two networks. It holds until they are found on
  /// another.
  ///
  /// @param uplink  the name of the NIC that watches the uplink
  /// @param sharers NICs of other hosts' bridges of this name, which count if the uplink has never
  /// worked
  void requireProof(String uplink, Set<String> sharers) {
    Set<String> found = proven == null ? new HashSet<>() : proven;
    proven = found;
    NicFacts own = known.get(uplink);
    if (own == null) {
      return;
    }
    for (NicFacts nic : known.values()) {
      Relation relation = home.relation(nic);
      boolean unheard = own.report().segment() == 0;
      boolean comparable =
          home.reference().equals(uplink)
              && (!unheard
                  || own.gateway() != 0
                  || (!own.network().isEmpty() && !nic.network().isEmpty()));
      boolean failed = !own.up() || own.report().reach() == Reach.SILENT;
      if (relation == Relation.OTHER) {
        found.remove(nic.name());
      } else if ((relation == Relation.SAME && comparable)
          || (unheard && failed && sharers.contains(nic.name()))) {
        found.add(nic.name());
      }
    }
  }

  private static Use use(BondConfig settings) {
    boolean target =
        settings.health().monitors().stream()
            .anyMatch(monitor -> monitor instanceof ArpTarget || monitor instanceof NsTarget);
    return settings.aggregated() ? Use.NONE : target ? Use.CAPABILITIES : Use.ALL;
  }

  private static NicFacts facts(String name, NicRecord nic, boolean up) {
    NicLan lan = nic.lan();
    Reach reach = Reach.valueOf(lan.state().name());
    return new NicFacts(
        name,
        up,
        lan.beacon() != null,
        lan.network(),
        lan.gateway(),
        new BeaconReport(reach, lan.segment(), lan.mtu(), lan.missingVlans()));
  }

  /// The NIC of this member name is on another LAN, so a pattern does not match it.
  public boolean excludes(String member) {
    NicFacts nic = known.get(member);
    return proven == null ? nic != null && ranking.excludes(nic) : !proven.contains(member);
  }

  /// The NIC of this member name takes beacons, and no current record says that they confirm it.
  boolean unconfirmed(String member) {
    NicFacts nic = known.get(member);
    return nic != null
        && nic.beacons()
        && (nic.report().reach() != Reach.CONFIRMED || unseen.contains(member));
  }

  /// The verdicts on those of `members` that have a record.
  List<Verdict> rank(Set<String> members) {
    List<Verdict> verdicts =
        ranking.rank(members.stream().map(known::get).filter(Objects::nonNull).toList());
    Map<String, MemberNote> next = new LinkedHashMap<>();
    for (Verdict verdict : verdicts) {
      boolean alone = members.size() == 1;
      next.put(verdict.nic().name(), MemberNote.of(verdict, use, alone, home.reference(), mtu));
    }
    notes = next;
    return verdicts;
  }

  /// What there is to say of a member's LAN.
  public MemberNote note(String member) {
    return notes.getOrDefault(member, MemberNote.NONE);
  }
}
