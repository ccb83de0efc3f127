package braid.ssi.plan;

import braid.ssi.plan.PlanHistory.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Makes a node's [NodePlan].
public final class Planner {
  /// The most MAC addresses in [NodePlan#lookups]. A LAN needs three, so this is enough for 85
  /// LANs.
  public static final int LOOKUPS_MAX = 256;

  /// The most MAC addresses in [NodePlan#clusterStations].
  private static final int STATIONS_MAX = 1024;

  /// A guest stays a station of the cluster while it migrates, or while its node restarts.
  private static final long STATION_NANOS = Duration.ofMinutes(10).toNanos();

  private Planner() {}

  /// The plan for these facts. It is to be made again when a fact changes, and at [NodePlan#dueAt].
  ///
  /// @param previous [NodePlan#NONE] at first
  public static NodePlan plan(NodeFacts facts, NodePlan previous, long now) {
    List<NicFacts> all = new ArrayList<>(facts.others());
    Map<String, OwnNic> own = new HashMap<>();
    Map<String, PlanRule> lending = new HashMap<>();
    for (OwnNic one : facts.own()) {
      all.add(one.nic());
      own.put(one.nic().name(), one);
      lending.put(one.nic().name(), one.lending());
    }
    PlanHistory.Next history = previous.history().next(now);
    Gateways gateways = Gateways.of(all, clusterStations(all, history));
    long dueAt = history.dueAt();

    Map<String, BondPlan> bonds = new HashMap<>();
    Map<String, List<String>> former = new HashMap<>();
    Map<String, Integer> formerSegments = new HashMap<>();
    for (BondFacts bond : facts.bonds()) {
      PlanHistory.Next timers = previous.bond(bond.name()).history().next(now);
      LanRules lans = new LanRules(bond, timers);
      bonds.put(bond.name(), bond(bond, own, lans, gateways, timers));
      List<NicFacts> restarted = lans.former();
      List<String> unanswered =
          restarted.stream().filter(nic -> !nic.confirmed()).map(NicFacts::clusterName).toList();
      former.merge(lans.referenceName(), unanswered, (a, b) -> a.size() < b.size() ? b : a);
      restarted.forEach(nic -> formerSegments.put(nic.clusterName(), lans.referenceSegment()));
      dueAt = Math.min(dueAt, timers.dueAt());
    }
    Set<String> holders = new HashSet<>();
    for (OwnNic one : facts.own()) {
      if (gateways.runsBehind(one.nic())) {
        holders.add(one.nic().name());
      }
    }
    return new NodePlan(
        bonds,
        lending,
        former,
        holders,
        peers(all, own, gateways, formerSegments),
        gateways.clusterStations(),
        lookups(all),
        dueAt,
        history.done());
  }

  private static BondPlan bond(
      BondFacts bond,
      Map<String, OwnNic> own,
      LanRules lans,
      Gateways gateways,
      PlanHistory.Next history) {
    RankRules ranks = new RankRules(bond, lans, gateways, history);
    Map<String, MemberPlan> members = new HashMap<>();
    for (RankedMember member : ranks.members()) {
      OwnNic nic = own.get(member.name());
      // A bridge must be able to return to its uplink, although it borrows until then.
      boolean drained =
          nic != null && (nic.drained() || (nic.borrowing() && !bond.isUplink(member.name())));
      members.put(
          member.name(),
          new MemberPlan(
              member.standing(),
              member.rule(),
              drained,
              member.nic().confirmed(),
              member.nic().port().lossPercent(),
              MemberFindings.of(bond, member, lans)));
    }
    StatusRules status = new StatusRules(bond, ranks.members(), lans, gateways, history);
    PlanRule bridge = status.bridge();
    List<PlanFinding> findings = status.findings();
    return new BondPlan(
        lans.rules(), lans.admitted(), members, bridge, status.standby(), findings, history.done());
  }

  private static Set<Long> clusterStations(List<NicFacts> all, PlanHistory.Next history) {
    Set<Long> claimed = new HashSet<>();
    all.forEach(nic -> claimed.addAll(nic.stations()));
    List<Long> known = new ArrayList<>(claimed);
    known.addAll(history.subjects(Topic.STATION, Long.class));
    Set<Long> stations = new HashSet<>();
    for (Long mac : known) {
      if (stations.size() < STATIONS_MAX
          && history.within(Topic.STATION, mac, claimed.contains(mac), STATION_NANOS)) {
        stations.add(mac);
      }
    }
    return stations;
  }

  private static Set<Long> lookups(List<NicFacts> all) {
    Set<Long> macs = new HashSet<>();
    for (NicFacts nic : all) {
      if (nic.port().gatewayMac() != 0 && macs.size() < LOOKUPS_MAX) {
        macs.add(nic.port().gatewayMac());
      }
    }
    for (NicFacts nic : all) {
      if (macs.size() + nic.port().hosts().size() <= LOOKUPS_MAX) {
        macs.addAll(nic.port().hosts());
      }
    }
    return macs;
  }

  private static List<BeaconPeer> peers(
      List<NicFacts> all,
      Map<String, OwnNic> own,
      Gateways gateways,
      Map<String, Integer> formerSegments) {
    List<BeaconPeer> peers = new ArrayList<>();
    for (NicFacts nic : all) {
      NicFacts.BeaconAddress at = nic.beacon();
      OwnNic ours = own.get(nic.name());
      boolean withheld = ours == null ? nic.withheld() : ours.lending() != PlanRule.LENT;
      if (at != null) {
        boolean gateway = nic.port().gatewayAnswers() || (gateways.runsBehind(nic) && !withheld);
        peers.add(
            new BeaconPeer(
                at.mac(),
                at.key(),
                nic.carrier(),
                nic.segment(),
                formerSegments.getOrDefault(nic.clusterName(), 0),
                nic.confirmed(),
                gateway && nic.current() && nic.port().rule() == PlanRule.ANSWERED,
                nic.gateway(),
                nic.port().gatewayMac(),
                nic.port().loss().seen()));
      }
    }
    return peers;
  }

  /// By how much the intervals of probes to LAN hosts are stretched in a cluster of so many other
  /// NICs, and with them the times that a rule waits for such a probe.
  public static int scale(int nics) {
    return Math.max(1, Math.ceilDiv(nics, 16));
  }
}
