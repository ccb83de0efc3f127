package braid.daemon.bridge;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.UplinkMember;
import braid.daemon.config.BridgeSpec;
import braid.daemon.config.ConfigException;
import braid.daemon.host.BridgeCheck;
import braid.daemon.host.Uplinks;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.nic.uplink.ProtectedBridge;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.wrap.CapturePort;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.MemberState;
import braid.ssi.plan.BondFacts;
import braid.ssi.wire.Macs;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// A protected bridge in the running wiring. While the host does not allow its protection, it waits
/// and leaves the bridge alone.
///
/// **Thread**: the control thread; methods that only read any; the listener's the worker.
public final class BridgeUnit implements ProtectedBridge, BondListener {
  private record Parts(StandbyTap standby, RuleWatch rules, BridgeFailover failover) {}

  private final NodeThreads threads;
  private final String node;
  private final BondUnit bond;
  private final Runnable changed;
  private final Runnable membersChanged;
  private final LastUplink lastUplink;
  private final VlanPorts vlanPorts = new VlanPorts();
  private final UplinkTraffic traffic = new UplinkTraffic();
  private volatile BridgeSpec spec;
  private volatile @Nullable Parts parts;
  private volatile @Nullable UplinkMember own;
  private volatile @Nullable BridgeLinks links;
  private volatile String obstacle = "";
  private volatile boolean busy;
  private volatile boolean inherited;
  private volatile boolean started;
  private boolean copiesVlans;
  private boolean bypassed;

  /// NICs that have carried the bridge's frames; the worker's.
  private final Set<String> former = new HashSet<>();

  /// One that waits until [#follow].
  ///
  /// @param node    this node's name
  /// @param state   the node's file of saved changes
  /// @param changed called on any thread when a fact for the plan has changed
  /// @param membersChanged called on any thread when [#withheld] may have changed
  public BridgeUnit(
      NodeThreads threads,
      String node,
      BridgeSpec spec,
      Path state,
      Runnable changed,
      Runnable membersChanged) {
    this.membersChanged = membersChanged;
    this.lastUplink = new LastUplink(state, spec.name());
    this.threads = threads;
    this.node = node;
    this.spec = spec;
    this.changed = changed;
    this.bond = BondUnit.open(threads, node, spec.bond(), changed);
    bond.follower(this);
  }

  /// Its present configuration.
  public BridgeSpec spec() {
    return spec;
  }

  /// The bond that elects its way to the LAN.
  public BondUnit bond() {
    return bond;
  }

  /// Applies other settings.
  public void change(BridgeSpec next) {
    UplinkMember uplink = own;
    bond.change(uplink == null ? next.bond() : next.bondWith(uplink.name()));
    Parts open = parts;
    if (open != null && next.rateMbps() != spec.rateMbps()) {
      open.standby.limit(next.rateMbps());
    }
    if (open != null) {
      open.rules.accept(next.accepted());
    }
    spec = next;
    failover().ifPresent(failover -> failover.resetsNic(next.resetNic()));
  }

  /// Brings it in step with the host.
  ///
  /// @param all       the host's interfaces
  /// @param nics      gives the NIC that watches the uplink
  /// @param inherited gives the [#descriptors] of a node that this one replaces
  public void follow(
      Netlink netlink,
      List<Link> all,
      Supplier<NicUnit> nics,
      Function<String, Optional<Fd>> inherited) {
    BridgeCheck check = new BridgeCheck(spec.name(), all, spec.toString());
    try {
      Link bridge = check.bridge();
      LinkDetails details = LinkDetails.of(netlink, bridge);
      check.spanningTree(details);
      Link uplink = uplinkOf(check, all);
      Parts open = parts == null ? open(netlink, check, inherited) : parts;
      NicUnit nic = nics.get();
      Link present = named(all, spec.standby()).or(() -> netlink.link(spec.standby())).orElse(null);
      boolean rejoined =
          open.standby.restore(netlink, present, bridge, Math.max(bridge.mtu(), uplink.mtu()));
      Link standby = rejoined || present == null ? netlink.requireLink(spec.standby()) : present;
      copiesVlans = details.vlanType() != 0;
      boolean newVlans = false;
      if (copiesVlans && all.contains(uplink)) {
        Stream<Link> lender =
            named(all, nic.spec().interfaceName())
                .filter(tap -> nic.spec().auto() && tap.master() == bridge.index())
                .stream();
        newVlans =
            new BridgePorts(netlink)
                .copyVlans(
                    uplink.index(),
                    Stream.concat(Stream.of(standby), lender).map(Link::index).toList());
      } else if (copiesVlans && !lastUplink.vlans().isEmpty()) {
        newVlans = new BridgePorts(netlink).setVlans(lastUplink.vlans(), List.of(standby.index()));
      }
      configure(withVlanBridges(netlink, new BridgeLinks(bridge, uplink, standby), nic), nic, "");
      if (rejoined || newVlans) {
        open.failover.announce();
      }
    } catch (ConfigException e) {
      configure(null, null, String.valueOf(e.getMessage()));
    } catch (LinuxException e) {
      // Mostly an interface has just gone: a failover goes on, and the next call decides.
      obstacle = spec + ": " + e.getMessage() + ". It is tried again";
    }
  }

  /// An uplink that vanishes has failed, and no container's port stands in for it.
  private Link uplinkOf(BridgeCheck check, List<Link> all) {
    Optional<Link> found =
        check
            .uplink()
            .filter(
                port -> Uplinks.physical(port) || links == null || port.name().equals(uplink()));
    if (found.isPresent()) {
      lastUplink.remember(found.get().name(), threads.host().current().vlans(found.get()));
      return found.get();
    }
    String name = lastUplink.name().orElseThrow(check::noUplink);
    // The lease blocks a port by its name, which must not hit a port of another bridge.
    BridgeLinks before = links;
    return before == null || named(all, name).filter(port -> port.master() != 0).isPresent()
        ? BridgeLinks.absent(name)
        : before.uplink();
  }

  /// Until it has started, a predecessor's lease is in force, and its VLAN devices stay down.
  private BridgeLinks withVlanBridges(Netlink netlink, BridgeLinks at, NicUnit nic) {
    if (!started) {
      return at;
    }
    HostSnapshot host = threads.host().current();
    Link lending =
        host.link(nic.spec().interfaceName())
            .filter(tap -> tap.master() == at.bridge().index())
            .orElse(null);
    bypassed = nic.ports().bypass().active();
    return at.with(vlanPorts.follow(netlink, host, at, lending, bypassed));
  }

  private static Optional<Link> named(List<Link> all, String name) {
    return all.stream().filter(link -> link.name().equals(name)).findFirst();
  }

  private Parts open(Netlink netlink, BridgeCheck check, Function<String, Optional<Fd>> inherited) {
    check.nftables(BridgeLease::checkSupport);
    ClosingStack undo = new ClosingStack(LoggerFactory.getLogger("braid.node"));
    try {
      Optional<Tap> old =
          inherited.apply("standby:" + spec.name()).map(fd -> Tap.of(fd, spec.standby()));
      Tap tap = undo.own(old.orElseGet(() -> Tap.open(spec.standby())));
      BridgeLease lease =
          undo.own(
              inherited
                  .apply("lease:" + spec.name())
                  .map(fd -> BridgeLease.of(fd, spec.name()))
                  .orElseGet(() -> BridgeLease.open(spec.name())));
      Watchdog watchdog = undo.own(new Watchdog(spec));
      if (old.isEmpty()) {
        // A dead node's watchdog ends when this TAP joins the bridge, so ours is armed before.
        watchdog.armForSetup(netlink.requireLink(spec.standby()).index());
      }
      long mac =
          old.isPresent()
              ? netlink.requireLink(spec.standby()).mac()
              : StandbyTap.address(node, check.bridge());
      StandbyTap standby = new StandbyTap(threads, tap, mac, bond);
      undo.own(standby::close);
      standby.limit(spec.rateMbps());
      RuleWatch rules = undo.own(new RuleWatch(spec.name(), membersChanged));
      rules.accept(spec.accepted());
      Parts made =
          new Parts(
              standby,
              rules,
              new BridgeFailover(
                  threads.host(),
                  spec.name(),
                  lease,
                  standby,
                  watchdog,
                  rules,
                  new HungNicReset(spec.name(), threads.background(), this::holdUplink),
                  this::confirmed,
                  changed));
      made.failover.resetsNic(spec.resetNic());
      parts = made;
      return made;
    } catch (RuntimeException e) {
      undo.close();
      throw e;
    }
  }

  private void configure(@Nullable BridgeLinks next, @Nullable NicUnit nic, String why) {
    links = next;
    obstacle = why;
    Parts open = parts;
    if (open != null && next != null) {
      open.rules.watch(next, threads.host().current());
    }
    failover()
        .ifPresent(failover -> failover.configure(next, spec.bond().settings().announce().rate()));
    if (Objects.equals(nic, nic())) {
      return;
    }
    // The uplink is the first to join and the last to leave, so that it stays elected.
    bond.members().stream()
        .sorted(Comparator.comparing(member -> member.equals(own)))
        .forEach(member -> bond.remove(member.name()));
    UplinkMember uplink = nic == null ? null : new UplinkMember(nic);
    own = uplink;
    change(spec);
    if (uplink != null) {
      bond.add(uplink);
    }
  }

  /// Lets it act, once [#follow] has succeeded and no other node acts on the bridge.
  public void start() {
    Parts open = parts;
    if (open != null && !started) {
      open.failover.start();
      started = true;
      connectVlanBridges();
      open.rules.started();
      membersChanged.run();
      inherited = borrowing();
      changed.run();
    }
  }

  private void connectVlanBridges() {
    BridgeLinks at = links;
    NicUnit nic = nic();
    if (at != null && nic != null) {
      try (Netlink netlink = new Netlink()) {
        configure(withVlanBridges(netlink, at, nic), nic, obstacle);
      } catch (LinuxException e) {
        obstacle = spec + ": " + e.getMessage() + ". It is tried again";
      }
    }
  }

  /// Whether the bypass of its NIC has begun or ended since the last [#follow].
  public boolean bypassChanged() {
    NicUnit nic = nic();
    return started && nic != null && nic.ports().bypass().active() != bypassed;
  }

  /// Once a second: measures the uplink's traffic, which does not pass the node.
  public void measure(Netlink netlink) {
    BridgeLinks at = links;
    NicUnit nic = nic();
    if (at == null || nic == null) {
      return;
    }
    try {
      long beacons =
          nic.ports().counted().counters().all().stream()
              .filter(counter -> counter.name().startsWith("beacon_"))
              .mapToLong(Counter::get)
              .sum();
      long packets = LinkDetails.of(netlink, at.uplink()).packets() - beacons;
      busy = traffic.busy(packets, otherNodes(), Clock.SYSTEM.nanos());
    } catch (LinuxException _) {
      busy = false; // the uplink is gone
    }
  }

  /// Their members are named `NODE/NIC`.
  private long otherNodes() {
    return bond.members().stream()
        .map(member -> member.name().split("/", 2))
        .filter(name -> name.length == 2)
        .map(name -> name[0])
        .distinct()
        .count();
  }

  /// Whether this change of an interface cannot wait for the next periodic [#follow].
  public boolean concerns(Link link, boolean present) {
    BridgeLinks at = links;
    if (at == null) {
      return false;
    }
    boolean port = present && link.master() == at.bridge().index();
    return link.name().equals(spec.standby())
        ? !port || !link.up()
        : port && Uplinks.physical(link) && !link.name().equals(at.uplink().name());
  }

  @Override
  public void activeChanged(ActiveChange change) {
    Parts open = parts;
    UplinkMember uplink = own;
    if (open == null || uplink == null) {
      return;
    }
    if (change.to().equals(uplink.name())) {
      open.failover.elected(BridgeFailover.Choice.UPLINK);
    } else if (change.to().equals(ActiveChange.NONE)) {
      open.failover.elected(BridgeFailover.Choice.NONE);
    } else {
      open.failover.elected(BridgeFailover.Choice.STANDBY);
    }
    former.add(change.from());
  }

  /// A NIC that is back may have sent old frames, from which switches learn.
  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    boolean back =
        to == MemberState.HOLDING || (to == MemberState.UP && from != MemberState.HOLDING);
    if (back && (former.remove(member) || member.equals(bond.bond().activeMember()))) {
      failover().ifPresent(BridgeFailover::announce);
    }
  }

  /// The lender's new process does not know the stations.
  @Override
  public void memberLeaving(String member, boolean leaving) {
    if (!leaving && member.equals(bond.bond().activeMember())) {
      failover().ifPresent(BridgeFailover::announce);
    }
  }

  private void holdUplink(long nanos) {
    UplinkMember uplink = own;
    if (uplink != null) {
      threads.worker().submit(() -> bond.bond().holdDown(uplink.name(), nanos));
    }
  }

  private Optional<BridgeFailover> failover() {
    return Optional.ofNullable(parts).map(Parts::failover);
  }

  private boolean confirmed() {
    UplinkMember uplink = own;
    return uplink != null && bond.plan().member(uplink.name()).confirmed();
  }

  /// What the plan needs to know of it.
  public BondFacts.Bridge facts() {
    UplinkMember uplink = own;
    return new BondFacts.Bridge(uplink == null ? "" : uplink.name(), failedOver(), inherited);
  }

  /// The NIC that watches its uplink; null while it waits.
  public @Nullable NicUnit nic() {
    UplinkMember uplink = own;
    return uplink == null ? null : uplink.nic();
  }

  @Override
  public boolean borrowing() {
    Parts open = parts;
    return open != null && open.failover.borrowing();
  }

  @Override
  public boolean busy() {
    return busy;
  }

  @Override
  public long beaconMac(NicUnit nic) {
    Parts open = parts;
    return open != null && nic.equals(nic()) ? open.standby.mac() : 0;
  }

  /// Its frames go through the standby port.
  public boolean failedOver() {
    return failover().filter(BridgeFailover::failedOver).isPresent();
  }

  /// How often it has changed to the standby port.
  public long failovers() {
    return failover().map(BridgeFailover::failovers).orElse(0L);
  }

  /// The bridge's own address; 0 while it waits.
  public long mac() {
    return Optional.ofNullable(links).map(at -> at.bridge().mac()).orElse(0L);
  }

  /// Its uplink's interface; empty while it waits.
  public String uplink() {
    return Optional.ofNullable(links).map(at -> at.uplink().name()).orElse("");
  }

  /// Why it cannot be protected, with the remedy; empty when it can.
  public String obstacle() {
    String first = setupObstacle();
    Parts open = parts;
    return first.isEmpty() && open != null ? open.rules.refusal(failedOver()) : first;
  }

  /// The same as [#obstacle], without the host's rules. Only these are worth another [#follow].
  public String setupObstacle() {
    String failure = failover().map(BridgeFailover::failure).orElse("");
    return obstacle.isEmpty() && !failure.isEmpty() ? spec + ": " + failure : obstacle;
  }

  /// Whether its bond must have no other member than the uplink, because a failover would change
  /// whom its stations reach.
  public boolean withheld() {
    Parts open = parts;
    return started && open != null && open.rules.forbids();
  }

  /// The interfaces that use its uplink and do not fail over with it.
  public List<VlanBridges.Unprotected> unprotectedInterfaces() {
    Stream<VlanBridges.Unprotected> unreadable =
        failover().stream()
            .flatMap(failover -> failover.unreadableDevices().stream())
            .map(mac -> new VlanBridges.Unprotected(Macs.text(mac), GuestDevices.UNREADABLE));
    return links == null
        ? List.of()
        : Stream.concat(vlanPorts.unprotected().stream(), unreadable).toList();
  }

  /// Where the frames of its standby port can be captured.
  public Optional<CapturePort> capturePort() {
    return Optional.ofNullable(parts).map(open -> open.standby.capturePort());
  }

  /// What another process needs to go on with it, by name; they stay owned by this.
  public Map<String, Fd> descriptors() {
    Parts open = parts;
    return open == null
        ? Map.of()
        : Map.of(
            "standby:" + spec.name(),
            open.standby.fd(),
            "lease:" + spec.name(),
            open.failover.leaseFd());
  }

  /// That process goes on with it. Only [#close] may follow.
  public void handOver() {
    failover().ifPresent(BridgeFailover::handOver);
    vlanPorts.handOver();
  }

  /// Ends the protection for good, after [#close]. The NIC's TAP loses the uplink's VLANs, and
  /// joins the bridge again with the default.
  public void forget(Netlink netlink) {
    lastUplink.forget();
    NicUnit nic = nic();
    if (nic != null) {
      netlink
          .link(nic.spec().interfaceName())
          .ifPresent(tap -> VlanPorts.removeSurplus(netlink, netlink.links(), tap, List.of()));
    }
    if (copiesVlans && nic != null && nic.spec().auto()) {
      netlink.link(nic.spec().interfaceName()).ifPresent(tap -> netlink.setMaster(tap.index(), 0));
    }
  }

  /// Leaves the bridge on its uplink, without the standby port. The bond is the caller's to close.
  public void close() {
    Parts open = parts;
    if (open != null) {
      open.failover.close();
      open.standby.close();
    }
    parts = null;
  }
}
