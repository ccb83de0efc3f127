package braid.daemon.bond;

import braid.control.NodeEvent;
import braid.daemon.config.BondSpec;
import braid.daemon.config.ConfigException;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.datapath.CheckPort;
import braid.daemon.datapath.LagNotice;
import braid.daemon.nic.load.LocalLoad;
import braid.daemon.nic.load.PathLoad;
import braid.daemon.nic.load.RemoteLoad;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.LinkWatch;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.ssi.beacon.VlanUse;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.MemberLeft;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.Reason;
import braid.ssi.plan.BondPlan;
import braid.ssi.plan.MemberPlan;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.StandbyCheck;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A bond below guests in the running wiring, and the switch that its guests share.
///
/// ```
///   vm1, vm2 ── ends ── Switch ── Cable ── Bond ─┬─ end of NIC a0's switch
///                                               └─ FabricPort b/b0
/// ```
/// **Thread**: the control thread, except the listener's methods and those marked as the worker's.
public final class BondUnit implements BondListener {
  /// Eight probes for each of the 64 members that there can be, and 64 announcements.
  private static final int CONTROL_FRAMES = 576;

  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// How long new members may need for their checks; LACP needs two seconds.
  private static final Duration CHECKS = Duration.ofSeconds(3);

  /// A VLAN counts as in use for one to two of these times after its last frame.
  private static final Duration VLAN_AGE = Duration.ofMinutes(10);

  private final NodeThreads threads;
  private final ControlFrames control = ControlFrames.of(CONTROL_FRAMES);
  private final SwitchUsers users;
  private final Bond bond;
  private final CapturePort capturePort;
  private final Cable cable;
  private final LinkWatch watch;
  private final RemoteMemberChoice seats;
  private final Runnable replan;
  private final VlanUse vlanUse;

  /// What the members were last told; written on the worker.
  private final Map<String, MemberPlan> applied = new ConcurrentHashMap<>();

  private volatile BondPlan plan = BondPlan.NONE;
  private volatile List<Integer> vlansSent = List.of();
  private long vlansAgedAt = Clock.SYSTEM.nanos();
  private final Map<String, MemberUnit> members = new ConcurrentHashMap<>();
  private final Map<String, StandbyCheck> checks = new ConcurrentHashMap<>();
  private final Map<String, CheckPort> checkPorts = new ConcurrentHashMap<>();
  private volatile BondSpec spec;
  private volatile @Nullable BondListener follower;
  private volatile Runnable changed = () -> {};
  private volatile LinkState link = LinkState.DOWN;
  private final CountDownLatch firstLink = new CountDownLatch(1);

  /// Members leave because the bond ends, which is no fault to report.
  private volatile boolean closing;

  private BondUnit(NodeThreads threads, String node, BondSpec spec, Runnable replan) {
    this.threads = threads;
    this.seats = new RemoteMemberChoice(threads, node, spec.name());
    this.replan = replan;
    this.spec = spec;
    Switch hub = new Switch(spec.name() + "/switch", SwitchConfig.DEFAULT, threads.clock());
    this.users = new SwitchUsers(hub);
    this.bond =
        new Bond(
            spec.name(),
            hub,
            spec.settings(),
            control.pool(),
            threads.clock(),
            this,
            threads.targets());
    this.capturePort = new CapturePort(bond);
    this.vlanUse = new VlanUse(capturePort);
    hub.feed(bond, false);
    this.cable = new Cable(hub.uplink(), vlanUse);
    this.watch = new LinkWatch(bond, this::linkChanged);
  }

  /// Makes a bond without members that no plan covers, so that its members rank alike.
  ///
  /// @param node this node's name
  /// @throws ConfigException when its settings are impossible
  public static BondUnit open(NodeThreads threads, String node, BondSpec spec) {
    return open(threads, node, spec, () -> {});
  }

  /// Makes a bond without members.
  ///
  /// @param node   this node's name
  /// @param replan called on any thread when a fact about its members has changed
  /// @throws ConfigException when its settings are impossible
  public static BondUnit open(NodeThreads threads, String node, BondSpec spec, Runnable replan) {
    try {
      BondUnit unit = new BondUnit(threads, node, spec, replan);
      threads.run(() -> {
        threads.worker().add(unit.cable);
        threads.worker().add(unit.watch);
      });
      return unit;
    } catch (IllegalArgumentException e) {
      throw impossible(spec, e);
    }
  }

  private static ConfigException impossible(BondSpec spec, IllegalArgumentException e) {
    return new ConfigException(
        spec.toString(), String.valueOf(e.getMessage()), "Change its settings");
  }

  /// Sets who else is told of the active member and the members' states, on the worker.
  public void follower(BondListener listener) {
    follower = listener;
  }

  /// Sets what runs, on the worker, when the active member or a member's state has changed; any
  /// thread.
  public void onChange(Runnable action) {
    changed = action;
  }

  /// Its present configuration; any thread.
  public BondSpec spec() {
    return spec;
  }

  /// The switch for its guests; the worker's.
  public SwitchUsers switchUsers() {
    return users;
  }

  /// The bond itself; the worker's.
  public Bond bond() {
    return bond;
  }

  /// Where its frames can be captured.
  public CapturePort capturePort() {
    return capturePort;
  }

  /// Its link as last seen; any thread.
  public LinkState link() {
    return link;
  }

  /// Waits until its link was up once: not at all while no member has carrier, and for three
  /// seconds at most.
  public void awaitLink() {
    if (threads.call(() -> bond.members().stream().anyMatch(member -> member.link().up()))) {
      try {
        firstLink.await(CHECKS.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Chooses among the NICs of other nodes.
  public RemoteMemberChoice seats() {
    return seats;
  }

  /// The plan in force for it; any thread.
  public BondPlan plan() {
    return plan;
  }

  /// Reads which VLANs its guests have recently sent in; on the worker.
  public void readVlans() {
    boolean aged = Clock.SYSTEM.nanos() - vlansAgedAt > VLAN_AGE.toNanos();
    if (aged) {
      vlansAgedAt = Clock.SYSTEM.nanos();
      vlanUse.age();
    }
    vlansSent = vlanUse.ids();
  }

  /// The VLANs of its guests, the configured ones first.
  public List<Integer> vlans(List<GuestSpec> guests) {
    Stream<Integer> configured =
        guests.stream().map(GuestSpec::vlan).filter(id -> id != 0).sorted();
    return Stream.concat(configured, vlansSent.stream()).distinct().toList();
  }

  /// Puts a plan into force, all in one turn of the worker; any thread, one at a time.
  ///
  /// @return whether the rank of a member has changed
  public boolean apply(BondPlan next) {
    plan = next;
    boolean differs =
        next.members().entrySet().stream()
            .anyMatch(member -> !member.getValue().ranksLike(applied(member.getKey())));
    if (differs) {
      threads.run(() -> next.members().forEach(this::apply));
    }
    String uplink = spec.settings().choice().primary();
    if (next.bridge() == PlanRule.LENDER_UNCONFIRMED) {
      String lender = threads.call(bond::activeMember);
      if (!lender.equals(uplink) && threads.call(() -> bond.setActive(uplink, Reason.FAIL_BACK))) {
        LOG.info("{}: back on its uplink, because no beacons confirm {}", spec.name(), lender);
      }
    }
    return differs;
  }

  private MemberPlan applied(String member) {
    return applied.getOrDefault(member, MemberPlan.NONE);
  }

  /// On the worker.
  private void apply(String member, MemberPlan next) {
    if (next.applyTo(bond, member, applied(member))) {
      applied.put(member, next);
    }
  }

  /// The last result of [#checked] for a member; any thread.
  public StandbyCheck check(String member) {
    return checks.getOrDefault(member, StandbyCheck.UNKNOWN);
  }

  /// Notes the result of checking a standby member with IP packets; any thread.
  public void checked(String member, StandbyCheck result) {
    if (members.containsKey(member) && !result.equals(checks.put(member, result))) {
      replan.run();
    }
  }

  /// The ports by which its members are checked, by name; any thread. A bridge's uplink has none.
  public Map<String, CheckPort> checkPorts() {
    return Map.copyOf(checkPorts);
  }

  /// Its members; any thread.
  public Collection<MemberUnit> members() {
    return List.copyOf(members.values());
  }

  /// Returns the state of its local and remote members, for [MemberChanges].
  public List<MemberChanges.Present> present() {
    return threads.call(() -> members.values().stream().flatMap(BondUnit::present).toList());
  }

  private static Stream<MemberChanges.Present> present(MemberUnit member) {
    return switch (member) {
      case UplinkMember _, DeviceMember _ -> Stream.empty();
      case LocalMember _ -> Stream.of(new MemberChanges.Present(member.config(), null, false));
      case RemoteMember remote ->
          Stream.of(new MemberChanges.Present(member.config(), remote.nic(), remote.connected()));
    };
  }

  /// A member, or null; any thread.
  public @Nullable MemberUnit member(String name) {
    return members.get(name);
  }

  /// Adds a member.
  ///
  /// @throws ConfigException when the bond does not take it
  public void add(MemberUnit member) {
    try {
      threads.run(() -> {
        Port port = member.plug();
        LoadSource load = loadOf(member, port);
        try {
          bond.add(
              wrap(member, load instanceof Port asking ? asking : port),
              member.config(),
              member.grace());
          bond.pooling().watch(member.name(), load);
        } catch (IllegalArgumentException e) {
          member.unplug();
          throw e;
        }
      });
    } catch (IllegalArgumentException e) {
      member.retire(threads);
      throw impossible(spec, e);
    }
    members.put(member.name(), member);
    replan.run();
  }

  /// The source of a member's load. That of another node's NIC wraps `port`.
  private LoadSource loadOf(MemberUnit member, Port port) {
    return switch (member) {
      case LocalMember local -> new LocalLoad(threads, local.nic(), port.counters());
      case RemoteMember remote ->
          new RemoteLoad(
              port,
              member.config().mac(),
              new PathLoad(threads, remote::exit),
              control.pool(),
              threads.clock());
      case DeviceMember _, UplinkMember _ -> () -> PortLoad.UNREPORTED;
    };
  }

  private Port wrap(MemberUnit member, Port plugged) {
    Port port = plugged;
    if (member instanceof RemoteMember remote) {
      remote.onLeaving(() -> threads.worker().submit(() -> followLeaving(remote)));
    }
    if (!(member instanceof UplinkMember)) {
      CheckPort checked = new CheckPort(port);
      checkPorts.put(member.name(), checked);
      port = checked;
    }
    return member instanceof RemoteMember
        ? new LagNotice.Sender(
            port, member.config().mac(), this::aggregated, control.pool(), threads.clock())
        : port;
  }

  /// On the worker, between two turns of the bond.
  private void followLeaving(RemoteMember member) {
    if (member.equals(members.get(member.name()))
        && bond.leaving(member.name(), member.leaving())) {
      bond.flush();
    }
  }

  private boolean aggregated() {
    return spec.settings().aggregated();
  }

  /// Removes a member; its frames go through the others.
  public void remove(String name) {
    MemberUnit member = members.remove(name);
    checks.remove(name);
    checkPorts.remove(name);
    if (member != null) {
      threads.run(() -> {
        bond.remove(name);
        applied.remove(name);
        bond.flush();
        member.unplug();
      });
      member.retire(threads);
    }
  }

  /// Changes the settings, but not the members.
  ///
  /// @throws ConfigException when that is impossible; nothing has changed then
  public void change(BondSpec next) {
    if (!next.settings().equals(spec.settings())) {
      try {
        threads.run(() -> bond.reconfigure(next.settings()));
      } catch (IllegalArgumentException e) {
        throw impossible(next, e);
      }
    }
    spec = next;
  }

  /// On the worker.
  private void linkChanged(LinkState state) {
    link = state;
    users.link(state);
    if (state.up()) {
      firstLink.countDown();
    }
  }

  @Override
  public void activeChanged(ActiveChange change) {
    if (closing) {
      return;
    }
    if (change.to().equals(ActiveChange.NONE)) {
      threads.background().resume(); // Only a new plan can admit another member.
    }
    changed.run();
    replan.run();
    BondListener also = follower;
    if (also != null) {
      also.activeChanged(change);
    }
    threads
        .events()
        .publish(
            new NodeEvent.ActiveChanged(
                spec.name(),
                change.from(),
                change.to(),
                words(change.reason()),
                change.detectionNanos() / 1_000,
                change.resent(),
                change.dropped()));
  }

  private static String words(Reason reason) {
    return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  @Override
  public void memberLeft(MemberLeft left) {
    if (closing) {
      return;
    }
    threads
        .events()
        .publish(
            new NodeEvent.MemberLeft(
                spec.name(),
                left.member(),
                words(left.reason()),
                left.detectionNanos() / 1_000,
                left.resent(),
                left.dropped()));
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    if (from == MemberState.UP && to == MemberState.DOWN) {
      // Even if this bond did not use it, that NIC's node is about to borrow one.
      threads.background().defer();
    }
    changed.run();
    replan.run();
    BondListener also = follower;
    if (also != null) {
      also.memberChanged(member, from, to);
    }
    threads
        .events()
        .publish(
            new NodeEvent.MemberChanged(spec.name(), member, Field.word(from), Field.word(to)));
  }

  @Override
  public void memberLeaving(String member, boolean leaving) {
    changed.run();
    replan.run();
    BondListener also = follower;
    if (also != null) {
      also.memberLeaving(member, leaving);
    }
  }

  @Override
  public void clientsRefused(int known) {
    LOG.warn(
        "{}: {} hosts of the LAN are busy sending, so further ones cannot move to another"
            + " NIC. If there are not so many, somebody floods the LAN",
        spec,
        known);
  }

  /// Tells the LAN's hosts the guests' own addresses, before this process stops serving them.
  public void suspendPooling() {
    if (threads.failure().isEmpty()) {
      threads.run(bond.pooling()::suspend);
    }
  }

  /// The node ends, so the loss of members is not reported from now on.
  public void closing() {
    closing = true;
    suspendPooling();
  }

  /// Removes it with its members; its guests were removed before.
  public void close() {
    closing();
    members().forEach(member -> remove(member.name()));
    threads.run(() -> {
      threads.worker().remove(cable);
      users.hub().discard();
      threads.worker().remove(watch);
    });
    control.retire(threads);
  }

  @Override
  public String toString() {
    return spec.toString();
  }
}
