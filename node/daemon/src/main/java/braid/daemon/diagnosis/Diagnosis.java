package braid.daemon.diagnosis;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.control.health.Repeats;
import braid.control.health.Resources;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.daemon.bond.LocalMember;
import braid.daemon.bond.MemberUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.Field;
import braid.daemon.config.MemberPattern;
import braid.daemon.config.NicSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.SocketReach;
import braid.daemon.nic.uplink.NicInterfaces;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.Wiring;
import braid.directory.NicMap;
import braid.host.NetDevice;
import braid.port.Port;
import braid.port.text.ShellWord;
import braid.ssi.bond.LanRank;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.MemberStatus;
import braid.ssi.plan.MemberPlan;
import braid.ssi.plan.PlanRule;
import braid.ssi.vswitch.Switch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the conditions of the running wiring. Any thread; the worker's state is read on the
/// worker.
public final class Diagnosis {
  /// State of the node outside the wiring.
  ///
  /// @param problems parts of the configuration that could not be applied
  /// @param refused  why the file was refused at the last attempt, empty when it was not
  /// @param door     why there is no control socket, empty when there is
  /// @param failure  why the worker stopped, empty while it works
  /// @param hangs    why the control thread is believed to hang, empty while it is not
  public record About(
      List<String> problems, String refused, String door, String failure, String hangs) {}

  private final NodeThreads threads;
  private final Wiring wiring;
  private final Cluster cluster;
  private final Repeats repeats = new Repeats();

  public Diagnosis(NodeThreads threads, Wiring wiring, Cluster cluster) {
    this.threads = threads;
    this.wiring = wiring;
    this.cluster = cluster;
  }

  /// The node can serve its guests at all.
  public static boolean ready(About about) {
    return about.failure.isEmpty() && about.hangs.isEmpty();
  }

  /// All that is wrong now.
  public synchronized List<Condition> look(About about, Instant now) {
    List<Condition> found = new ArrayList<>(Resources.judge());
    own(about, found);
    Map<BondUnit, List<MemberStatus>> bonds =
        threads.call(() -> {
          Map<BondUnit, List<MemberStatus>> members = new LinkedHashMap<>();
          wiring.bonds().forEach(bond -> members.put(bond, bond.bond().members()));
          return members;
        });
    guests(found, now);
    threads.call(this::overflowing).forEach(guest -> found.add(stationsFull(guest)));
    wiring.nics().forEach(nic -> nic(nic, bonds, found));
    threads.call(cluster::flooded).forEach(nic -> found.add(flooded(nic)));
    bonds.forEach((bond, members) -> bond(bond, members, found));
    for (Condition limited : PerNicFindings.conditions(wiring, cluster.node())) {
      if (found.stream()
          .noneMatch(
              it -> it.kind().equals(limited.kind()) && it.subject().equals(limited.subject()))) {
        found.add(limited);
      }
    }
    for (BondUnit bond : bonds.keySet()) {
      LacpConditions.noPartner(bond.spec().name(), threads.call(bond.bond()::aggregation))
          .ifPresent(found::add);
    }
    for (BridgeUnit bridge : wiring.protection().all()) {
      threads.call(() -> BridgeViews.condition(bridge)).ifPresent(found::add);
      found.addAll(BridgeViews.interfaceConditions(bridge));
    }
    cluster(found, now);
    StoppedNodes stopped = new StoppedNodes(cluster.stopped());
    bonds.forEach((bond, members) -> {
      // Without another NIC that runs, no answer to beacons is to be expected.
      if (members.size() > 1
          && members.stream().allMatch(member -> member.active() || stopped.have(member.name()))) {
        found.removeIf(each ->
            each.kind().equals(Kind.LAN_UNCONFIRMED.text())
                && each.subject().equals(bond.spec().name()));
      }
    });
    return stopped.amend(found);
  }

  private static void own(About about, List<Condition> found) {
    if (!about.failure.isEmpty()) {
      found.add(
          Condition.of(
              Kind.WORKER_STOPPED,
              "worker",
              Level.FAULT,
              about.failure + ": no frames move any more",
              "Start the node again, and report what its log says"));
    }
    if (!about.hangs.isEmpty()) {
      found.add(
          Condition.of(
              Kind.THREAD,
              NodeThreads.CONTROL,
              Level.FAULT,
              about.hangs,
              "Frames still move; start the node again, and report what its log says"));
    }
    if (!about.door.isEmpty()) {
      found.add(Condition.of(Kind.CONTROL_SOCKET, "control socket", Level.WARNING, about.door));
    }
    if (!about.refused.isEmpty()) {
      found.add(Condition.of(Kind.CONFIG, "file", Level.WARNING, about.refused));
    }
    for (String problem : about.problems) {
      int end = problem.indexOf(": ");
      String thing = end < 0 ? "configuration" : problem.substring(0, end);
      found.add(Condition.of(Kind.CONFIG, thing, Level.FAULT, "not in force: " + problem));
    }
  }

  // Guests

  private void guests(List<Condition> found, Instant now) {
    Set<String> names = new HashSet<>();
    for (GuestUnit guest : wiring.guests()) {
      String name = guest.spec().name();
      if (!guest.refusal().isEmpty()) {
        found.add(
            Condition.of(
                Kind.GUEST_REFUSED,
                name,
                Level.FAULT,
                "guest " + name + " is kept off the network: " + guest.refusal()));
      }
      long hungUp = guest.hungUp();
      int ends = 0;
      if (hungUp > 0) {
        names.add(name);
        ends = repeats.often(name, hungUp, now);
      }
      Optional<String> flapping = guest.vhost().flatMap(vhost -> vhost.server().flapping());
      if (flapping.isPresent()) {
        found.add(flapping(name, flapping.get()));
      } else if (ends > 0) {
        found.add(
            Condition.of(
                Kind.GUEST_MISBEHAVES,
                name,
                Level.WARNING,
                "guest " + name + " was disconnected " + ends + " times in 10 minutes",
                "The node's log says what its front-end or driver did wrong"));
      }
      if (guest.spec().drop() > 0) {
        found.add(
            Condition.of(
                Kind.GUEST_DROPS,
                name,
                Level.WARNING,
                "guest " + name + " loses " + guest.spec().drop() + " % of its frames on purpose",
                "Take 'drop' out of its configuration"));
      }
    }
    repeats.retain(names);
    // Guests with sockets in one directory are one condition, checked once.
    found.addAll(
        wiring.guests().stream()
            .<SocketReach>mapMulti((guest, next) -> guest.reach().ifPresent(next))
            .distinct()
            .flatMap(reach -> reach.closed().stream())
            .collect(Collectors.toMap(Condition::subject, each -> each, (one, _) -> one))
            .values());
    for (String name : cluster.unclaimed()) {
      found.add(
          Condition.of(
              Kind.GUEST_UNCLAIMED,
              name,
              Level.WARNING,
              "it is not decided yet whether the address of guest " + name + " is its own",
              "It has its network; see what keeps the directory from deciding"));
    }
  }

  private static Condition flapping(String guest, String lastEnd) {
    return Condition.of(
        Kind.GUEST_MISBEHAVES,
        guest,
        Level.WARNING,
        "the VMM of guest " + guest + " connects and leaves again and again (" + lastEnd + ")",
        "It may want too many queue pairs: remove any key 'queues' of the guest, and give the machine at most "
            + NetDevice.PAIRS_MAX
            + ". Otherwise see the VMM's log");
  }

  /// On the worker: the guests with more stations than their bond keeps.
  private List<String> overflowing() {
    Set<String> ports = new HashSet<>();
    for (BondUnit bond : wiring.allBonds()) {
      Switch hub = bond.switchUsers().hub();
      hub.ports().stream().map(Port::name).filter(hub::overflows).forEach(ports::add);
    }
    if (ports.isEmpty()) {
      return List.of();
    }
    return wiring.guests().stream()
        .filter(guest -> ports.contains(guest.endName()))
        .map(guest -> guest.spec().name())
        .toList();
  }

  private static Condition stationsFull(String guest) {
    return Condition.of(
        Kind.STATIONS_FULL,
        guest,
        Level.WARNING,
        "guest " + guest + " uses more MAC addresses than are kept; a failover announces only some",
        "'braid capture " + guest + "' shows its frames; 'anti-spoof' limits its addresses");
  }

  private boolean used(String name, boolean bond) {
    return wiring.guests().stream()
        .map(guest -> guest.spec().behind())
        .anyMatch(behind -> behind.bond() == bond && behind.name().equals(name));
  }

  // NICs

  private void nic(NicUnit unit, Map<BondUnit, List<MemberStatus>> bonds, List<Condition> found) {
    String nic = unit.spec().name();
    Level level = used(nic, false) ? Level.FAULT : Level.WARNING;
    unit.loop().ifPresent(loop -> found.add(loop(unit.spec(), loop, level)));
    if (!unit.stranded().isEmpty()) {
      found.add(stranded(unit));
    }
    String unreached =
        unit.ports().host().failure().isEmpty()
            ? unit.ports().bypass().failure()
            : unit.ports().host().failure();
    if (!unreached.isEmpty()) {
      found.add(
          Condition.of(
              Kind.HOST_UNREACHABLE,
              nic,
              Level.WARNING,
              unit + ": guests do not reach this host through it: " + unreached,
              "The kernel needs tun, sch_ingress, cls_u32 and act_mirred; it is tried again every minute"));
    }
    if (unit.ports().bypass().floods()) {
      found.add(notLent(unit.spec(), unit.ports().bypass().toAccept()));
    }
    String obstacle = unit.obstacle();
    if (!obstacle.isEmpty()) {
      found.add(Condition.of(Kind.NIC_MISSING, nic, level, obstacle));
    } else if (unit.incomplete()) {
      found.add(
          Condition.of(
              Kind.NIC_MISSING,
              nic,
              level,
              unit + ": an interface of it is not there",
              "'ip link' shows what is missing; the node uses it again when it is back"));
    } else if (!unit.link().up() && unit.loop().isEmpty()) {
      String watched = unit.spec().watched();
      found.add(
          Condition.of(
              Kind.NIC_DOWN,
              nic,
              level,
              unit + ": no carrier at " + watched,
              switch (unit.spec().kind()) {
                case VFIO -> "See the cable";
                case VHOST_USER -> "See whether the back-end at that socket runs, and has a link";
                case TAP, PACKET, MACVTAP, XDP ->
                    "See the cable and 'ip link show " + ShellWord.of(watched) + "'";
              }));
    } else if (!unit.usage().unconnected().isEmpty()) {
      found.add(
          Condition.of(
              Kind.NIC_UNCONNECTED,
              nic,
              onlyWay(nic, bonds) ? Level.FAULT : level,
              unit + ": its frames reach no other host, " + unit.usage().unconnected(),
              "Name its uplink in the configuration, or put "
                  + unit.spec().interfaceName()
                  + " into a bridge with a network"));
    }
  }

  private static Condition notLent(NicSpec nic, List<String> toAccept) {
    String bridge = ShellWord.of(String.valueOf(nic.bridge()));
    String uplink = ShellWord.of(String.valueOf(nic.uplink()));
    return Condition.of(
        Kind.NIC_NOT_LENT,
        nic.name(),
        Level.WARNING,
        "%s is not lent: %s does not learn addresses at %s, so its guests would get other hosts' frames"
            .formatted(nic, bridge, uplink),
        ("Run 'bridge link set dev %s learning on' and give the bridge an ageing time;"
                + " or allow the difference with 'braid protect %s accept=%s'")
            .formatted(uplink, bridge, String.join(",", toAccept)));
  }

  private static Condition loop(NicSpec nic, NicInterfaces.Loop loop, Level level) {
    String uplink = String.valueOf(nic.uplink());
    return Condition.of(
        Kind.NIC_LOOP,
        nic.name(),
        loop.severed() || !loop.out() ? level : Level.WARNING,
        nic
            + ": frames of "
            + uplink
            + " come back into bridge "
            + loop.bridge()
            + ", a loop"
            + (loop.out() ? "; it is kept out of the bridge" : ""),
        loop.out()
            ? "Unplug one of the two cables, or give each uplink a bridge of its own; it is tried"
                + " again every 30 s"
            : "Take it out ('ip link set "
                + ShellWord.of(uplink)
                + " nomaster'), the node did not put it there");
  }

  private static Condition flooded(String nic) {
    return Condition.of(
        Kind.UNKNOWN_UNICAST,
        nic,
        Level.WARNING,
        "nic " + nic + ": more unknown unicast arrives than is passed on to other nodes",
        "Find out why the switch floods it; 'braid capture " + nic + "' shows the frames");
  }

  private static Condition stranded(NicUnit unit) {
    return Condition.of(
        Kind.HOST_ADDRESS,
        unit.spec().name(),
        Level.WARNING,
        unit
            + ": "
            + unit.spec().uplink()
            + " has this host's address "
            + unit.stranded()
            + " while it is in a bridge, and the host cannot be reached at it",
        "Let the node move it ('addresses: move'), or give it to " + unit.spec().bridge());
  }

  /// The usable members of a guests' bond, this NIC among them, all have no network.
  private boolean onlyWay(String nic, Map<BondUnit, List<MemberStatus>> bonds) {
    return bonds.entrySet().stream()
        .anyMatch(entry -> {
          BondUnit bond = entry.getKey();
          List<MemberUnit> usable =
              entry.getValue().stream()
                  .filter(member -> member.state() == MemberState.UP)
                  .map(member -> bond.member(member.name()))
                  .filter(Objects::nonNull)
                  .toList();
          return used(bond.spec().name(), true)
              && usable.stream().anyMatch(member -> member.name().equals(nic))
              && usable.stream()
                  .allMatch(member ->
                      member instanceof LocalMember local
                          && !local.nic().usage().unconnected().isEmpty());
        });
  }

  // Bonds

  private void bond(BondUnit unit, List<MemberStatus> members, List<Condition> found) {
    String bond = unit.spec().name();
    BridgeUnit bridge = wiring.protection().get(bond);
    if (bridge != null && bridge.nic() == null) {
      return; // the bridge has a condition
    }
    if (!unit.link().up()) {
      boolean used = bridge != null || used(bond, true);
      found.add(
          Condition.of(
              Kind.BOND_DOWN,
              bond,
              used ? Level.FAULT : Level.WARNING,
              (members.isEmpty()
                      ? "bond " + bond + " has no member"
                      : members.stream()
                          .map(member -> member.name() + " is " + Field.word(member.state()))
                          .collect(Collectors.joining(", ", "bond " + bond + " is down: ", "")))
                  + (used ? "; its guests have no network" : ""),
              "See 'braid bond show " + bond + "' and 'braid nics'"));
    }
    found.addAll(PlanConditions.of(unit, bridge != null, used(bond, true)));
    for (MemberStatus member : members) {
      MemberPlan plan = unit.plan().member(member.name());
      MemberUnit of = unit.member(member.name());
      boolean told =
          !(of instanceof RemoteMember || of instanceof DeviceMember) && !member.link().up();
      boolean down = member.state() == MemberState.DOWN || member.state() == MemberState.PROBING;
      if (down && !told && !(plan.standing() == LanRank.LOSSY && member.link().up())) {
        found.add(
            Condition.of(
                Kind.MEMBER_DOWN,
                bond + " " + member.name(),
                Level.WARNING,
                "member " + member.name() + " of " + bond + " is down" + why(bond, member, plan),
                of instanceof RemoteMember
                    ? "See the network to it, and its node's log"
                    : of instanceof DeviceMember
                        ? "'braid status' on the host says more"
                        : "See its cable and switch port"));
      }
    }
    for (MemberPattern pattern : unit.spec().members()) {
      if (nothingFits(pattern)
          && unit.members().stream().noneMatch(DeviceMember.class::isInstance)) {
        found.add(
            Condition.of(
                Kind.PATTERN_EMPTY,
                bond + " " + pattern,
                Level.WARNING,
                "bond " + bond + ": no NIC that can be reached fits '" + pattern + "'",
                "'braid nics' lists what there is; a node lends its NICs when its fabric has"
                    + " 'listen'"));
      }
    }
  }

  private String why(String bond, MemberStatus member, MemberPlan plan) {
    PlanRule rule = plan.standing() == LanRank.SILENT ? plan.rule() : PlanRule.SILENT_PORT;
    return cluster.peers().stream()
        .filter(peer -> peer.node().equals(member.name() + " (" + bond + ")"))
        .filter(peer -> !peer.reason().isEmpty())
        .findFirst()
        .map(peer -> ": " + peer.reason())
        .orElse(member.link().up() ? ": " + rule.reason() : whyNoLink(member.name()));
  }

  /// A NIC that its node does not lend looks like one without carrier.
  private String whyNoLink(String member) {
    boolean withheld =
        cluster.map().nics().stream()
            .anyMatch(nic -> member.equals(nic.name()) && nic.lan().withheld());
    return withheld
        ? ": it is drained, or its bridge has failed over or does not learn"
        : ": no carrier";
  }

  private boolean nothingFits(MemberPattern pattern) {
    String here = cluster.node();
    NicMap map = cluster.map();
    return wiring.nics().stream().noneMatch(nic -> pattern.fitsOwn(here, nic.spec().name()))
        && map.nics().stream()
            .noneMatch(nic ->
                !nic.node().equals(here)
                    && nic.fabricAddress() != null
                    && pattern.fits(nic.node(), nic.nic()));
  }

  // Cluster

  private void cluster(List<Condition> found, Instant now) {
    var staleness = cluster.map().staleness();
    if (staleness != null) {
      found.add(
          Condition.of(
              Kind.DIRECTORY_STALE,
              "directory",
              Level.WARNING,
              "the map of NICs is stale: " + staleness.reason(),
              "This alone stops no traffic; see the other nodes and the network to them"
                  + (staleness.reason().startsWith("no majority") && cluster.majorityUnreachable()
                      ? ". If the voters are lost for good, run 'braid cluster recover'"
                      : "")));
    }
    List<Condition> nodes = cluster.judge(now);
    found.addAll(nodes);
    for (NodeView.Peer peer : cluster.peers()) {
      String node = cluster.member(peer.node().replaceFirst("[/ ].*", ""));
      // The reason for a missing node was reported already.
      boolean told = nodes.stream().anyMatch(each -> each.subject().equals(node));
      if (peer.state() == NodeView.PeerState.REFUSED && !told) {
        boolean known = cluster.map().members().contains(node) || cluster.expects(node);
        // A peer without a certificate may use any number of names.
        found.add(
            Condition.of(
                Kind.PEER_REFUSED,
                known ? node : "others",
                Level.WARNING,
                "node " + peer.node() + ": " + peer.reason(),
                "Compare certificates, names and versions of the two nodes"));
      }
    }
  }
}
