package braid.ssi.bond;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.time.GraceSource;
import braid.ssi.lacp.LacpStatus;
import braid.ssi.monitor.TargetWatch;
import braid.ssi.pool.Pooling;
import braid.ssi.wire.LocalAddresses;
import braid.ssi.wire.Macs;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A Port made of Ports: sends on one member or on many (`BondMode`), receives on all, and moves
/// the frames of a member that fails to others.
///
/// **Theory of operation.** A bond is its health ([BondHealth]), which judges the members, and one
/// [Forwarder], which moves frames through those in use; [Changeover] leads from the first to the
/// second. Everything happens in [#receive], which a cable calls each turn, room or not.
/// Frames come before timers, so that a late turn does not declare a working path dead.
///
/// **The choice.** The members in use ([MembersInUse]) are the fittest ones, or in mode
/// active-backup one of them; in mode 802.3ad those that LACP lets distribute. One of them is the
/// active member: broadcast and multicast are sent and accepted there only, so nothing is
/// duplicated.
///
/// **Failover.** When a member in use is found dead, frames that it accepted and has not completed
/// are taken back ([Port#recall]) and sent again in their order, before any newer frame
/// ([BondSender]); then the hosts' addresses are announced. Until the failure is noticed, new
/// frames still go to the old member, and are then among those taken back. Flows on other members
/// stay where they are, except in the hashing modes, which hash over the remaining members, as
/// Linux does. With no member left frames are dropped and counted.
///
/// **Draining.** A member that is drained gets no new flows; those on it leave at their next gap,
/// or after a second without one. It is used again only if it is healthy and no other is, or if no
/// other member is usable at all.
///
/// **Idle.** A bond that carried nothing for a second checks its members less often
/// ([BondConfig.Health#idleNanos]), until the next frame or a check without an answer.
///
/// **Busy.** The rules are applied once to each run of data frames ([braid.ssi.wire.FrameRuns]),
/// and a busy bond visits its idle members only now and then ([PolledMembers]).
///
/// **Addresses.** The hosts behind the bond use their own MACs on every member. Probes go out from
/// an address of the member's own, never a host's.
///
/// **Never**: probes, their answers and continuity messages do not reach the host, and those of the
/// host are not sent. No allocation per frame.
public final class Bond implements Port, AutoCloseable {
  private final String name;
  private final LocalAddresses hosts;
  private final FramePool control;
  private final Clock clock;

  private final BondCounters counters = new BondCounters();
  private final List<Member> members = new ArrayList<>();
  private final MembersInUse inUse = new MembersInUse();
  private final PolledMembers polled = new PolledMembers(members, inUse);
  private final Aggregation aggregation = new Aggregation();
  private final Election election = new Election(members, inUse, aggregation);
  private final BondHealth health;
  private final Forwarder forwarder;
  private final BondStations stations;
  private final Changeover changeover;
  private final ReceiveBalance balance;
  private final Pooler pooler;
  private final TargetWatch targets;
  private final BondListener listener;
  private BondConfig config;

  /// A bond without members, the only one of its worker.
  public Bond(
      String name,
      LocalAddresses hosts,
      BondConfig config,
      FramePool control,
      Clock clock,
      BondListener listener) {
    this(name, hosts, config, control, clock, listener, new TargetWatch());
  }

  /// A bond without members.
  ///
  /// @param name     for logs and metrics
  /// @param hosts    the addresses of the hosts behind it
  /// @param config   how it behaves
  /// @param control  frames for probes (8 for each member), announcements (160) and,
  ///                 in mode broadcast, copies (128); at least 136 bytes each
  /// @param clock    the worker's time
  /// @param listener called for changes, on the worker
  /// @param targets  of all bonds of this worker
  public Bond(
      String name,
      LocalAddresses hosts,
      BondConfig config,
      FramePool control,
      Clock clock,
      BondListener listener,
      TargetWatch targets) {
    this.name = name;
    this.targets = targets;
    this.listener = listener;
    this.hosts = hosts;
    this.config = config;
    this.control = control;
    this.clock = clock;

    long now = clock.nanos();
    this.stations = new BondStations(hosts, inUse, control, counters, now);
    this.balance = new ReceiveBalance(members, inUse, hosts, stations, control, counters, listener);
    this.pooler = new Pooler(members, inUse, balance, clock);
    this.health = new BondHealth(members, election, aggregation, counters, listener, now);
    BondSender sender =
        new BondSender(members, inUse, polled, stations, balance, pooler, control, counters);
    BondReceiver receiver =
        new BondReceiver(
            new ProbeMacs(members),
            polled,
            inUse,
            aggregation,
            health,
            hosts,
            stations,
            balance,
            control,
            counters);
    this.forwarder = new Forwarder(members, polled, sender, receiver);
    this.changeover =
        new Changeover(members, inUse, election, forwarder, stations, counters.switches, listener);
    forwarder.configure(config, now);
  }

  /// Adds a member. It carries traffic as soon as its checks succeed.
  ///
  /// @throws IllegalArgumentException when the name or a MAC is taken, the bond is full, or the
  ///     control pool too small
  public void add(Port port, MemberConfig member) {
    add(port, member, GraceSource.NONE);
  }

  /// The same for a member whose far end is another process.
  ///
  /// @param grace knows when that process is only late
  public void add(Port port, MemberConfig member, GraceSource grace) {
    long probeMac = Macs.probe(member.mac(), hosts);
    for (Member other : members) {
      if (other.name().equals(member.name())) {
        throw new IllegalArgumentException("two members are named " + member.name());
      }
      if (other.probeMac() == probeMac) {
        throw new IllegalArgumentException(
            "members " + other.name() + " and " + member.name() + " have the same MAC");
      }
    }
    if (members.size() == BondLimits.MEMBERS) {
      throw new IllegalArgumentException("a bond has at most " + BondLimits.MEMBERS + " members");
    }
    members.add(
        new Member(
            Member.freeSlot(members),
            port,
            grace,
            member,
            config.health(),
            probeMac,
            counters,
            control,
            targets));
    forwarder.membersChanged();
    aggregation.configure(config, members, clock.nanos());
    balance.changed(clock.nanos());
    health.membersChanged();
  }

  /// Takes a member out; before its port is closed, so that its frames can be sent elsewhere.
  ///
  /// @return false when there is none of this name
  public boolean remove(String memberName) {
    Member member = find(memberName);
    if (member == null) {
      return false;
    }
    boolean carried = member.inUse();
    members.remove(member);
    forwarder.membersChanged();
    member.close(clock.nanos());
    election.unpin(member);
    aggregation.removed(member);
    health.membersChanged();
    long now = clock.nanos();
    if (carried) {
      changeover.left(member);
      changeover.choose(config, now, Reason.REMOVED);
    }
    forwarder.removed(member, now);
    return true;
  }

  /// Takes every member out and returns the control frames to the pool, as soon as no device holds
  /// them.
  @Override
  public void close() {
    pooler.suspend();
    while (!members.isEmpty()) {
      remove(members.getLast().name());
    }
    forwarder.close();
    stations.close();
  }

  /// The operator's choice of the active member: used as long as it is healthy, whatever its rank.
  ///
  /// @param memberName empty: the bond chooses by its own rules again
  /// @return false when there is no such member or it is not healthy
  public boolean setActive(String memberName) {
    return setActive(memberName, Reason.MANUAL);
  }

  /// The same, with the reason that the change to that member is reported with.
  public boolean setActive(String memberName, Reason reason) {
    if (memberName.isEmpty()) {
      election.pin(null);
      changeover.choose(config, clock.nanos(), Reason.FAIL_BACK);
      return true;
    }
    Member member = find(memberName);
    if (member == null || member.linkChanged() || !member.fitness().healthy()) {
      return false;
    }
    election.pin(member);
    changeover.choose(config, clock.nanos(), reason);
    return true;
  }

  /// From now on each announcement is repeated 1, 3 and 7 s later. A guest's bond needs that,
  /// because a node that is starting may lose the first ones.
  public void repeatAnnouncements() {
    stations.repeats = true;
  }

  /// Announces the hosts' addresses again, as after a failover. A device asks for that when its
  /// machine has moved to another host.
  public void announce() {
    stations.announce(clock.nanos());
    balance.announce(clock.nanos());
    health.wake();
  }

  /// For the node that runs this bond.
  @SuppressWarnings("exports")
  public Pooling pooling() {
    return pooler;
  }

  /// Tells the bond that frames of its hosts have just passed the active member without passing the
  /// bond, so that it checks its members as often as under traffic.
  public void carriedElsewhere() {
    health.carried(clock.nanos());
  }

  /// The member of [#setActive], empty while the bond chooses by its own rules.
  public String pinned() {
    return election.pinned();
  }

  /// How it behaves now.
  public BondConfig config() {
    return config;
  }

  /// Changes the configuration. Members, frames and learned addresses stay; flows stay on their
  /// members if the mode does not change. A fit member stays fit until a new check has had its
  /// time.
  ///
  /// @throws IllegalArgumentException when the control pool is too small for mode broadcast;
  ///     nothing has changed then
  public void reconfigure(BondConfig next) {
    long now = clock.nanos();
    forwarder.configure(next, now);
    config = next;
    for (Member member : members) {
      member.reconfigure(next.health(), now);
    }
    aggregation.configure(next, members, now);
    health.wake();
    changeover.choose(config, now, Reason.RECONFIGURED);
  }

  /// Moves traffic off a member: no new flows go there, those on it leave at their next gap, at the
  /// latest after a second. It is used again only if it is healthy and no other is, or if no other
  /// member is usable at all.
  ///
  /// @return false when there is none of this name
  public boolean drain(String memberName) {
    return draining(memberName, true);
  }

  /// Takes [#drain] back.
  ///
  /// @return false when there is none of this name
  public boolean undrain(String memberName) {
    return draining(memberName, false);
  }

  private boolean draining(String memberName, boolean on) {
    Member member = find(memberName);
    if (member == null) {
      return false;
    }
    long now = clock.nanos();
    member.draining(on, now);
    election.unpin(member);
    changeover.choose(config, now, on ? Reason.DRAINED : Reason.FAIL_BACK);
    return true;
  }

  /// Sets whether the process behind a member is about to end, or is being replaced. Such a member
  /// is drained at once, and only its carrier is checked. So a bond without another member keeps
  /// its link, and its frames wait. Afterwards the hosts are announced to the new process.
  ///
  /// @return false when there is none of this name
  public boolean leaving(String memberName, boolean on) {
    Member member = find(memberName);
    long now = clock.nanos();
    if (member != null && member.leaving(on, now)) {
      if (on) {
        changeover.choose(config, now, Reason.DRAINED);
      } else if (member.inUse()) {
        stations.announce(now);
      }
      health.membersChanged();
      listener.memberLeaving(memberName, on);
    }
    return member != null;
  }

  /// Lets the hold time of a member that has failed end no sooner than `nanos` from now. As in any
  /// hold time, it is still used if no other member is up, or by [#setActive].
  ///
  /// @return false when there is none of this name
  public boolean holdDown(String memberName, long nanos) {
    Member member = find(memberName);
    if (member != null) {
      member.holdDown(clock.nanos() + nanos);
    }
    return member != null;
  }

  /// Sets what is known of the LAN behind a member, from the next turn on; a new member is
  /// [LanRank#NORMAL]. No standing makes a member unusable.
  ///
  /// @return false when there is none of this name
  public boolean lanRank(String memberName, LanRank standing) {
    Member member = find(memberName);
    if (member != null) {
      member.standing(standing);
      health.membersChanged();
    }
    return member != null;
  }

  /// A member under [#drain] carries nothing, no flow will come back to it, and its device holds
  /// none of our frames: it can be taken away without loss.
  public boolean drained(String memberName) {
    Member member = find(memberName);
    return member != null
        && member.draining()
        && member.empty(config.balance().flowletGapNanos(), clock.nanos());
  }

  private @Nullable Member find(String memberName) {
    for (Member member : members) {
      if (member.name().equals(memberName)) {
        return member;
      }
    }
    return null;
  }

  /// All members as they are now, in the order they were added.
  public List<MemberStatus> members() {
    long now = clock.nanos();
    long gap = config.balance().flowletGapNanos();
    return members.stream().map(member -> member.status(inUse.isActive(member), gap, now)).toList();
  }

  /// The LACP state of each member; empty in other modes than 802.3ad.
  public List<LacpStatus> aggregation() {
    return aggregation.status();
  }

  /// Name of the active member, [ActiveChange#NONE] when there is none.
  public String activeMember() {
    return ActiveChange.named(inUse.activeOrNull());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = clock.nanos();
    if (polled.beginTurn(now)) {
      health.beginTurn(now);
    }
    int count = forwarder.receive(into, max, now);
    if (count > 0) {
      pooler.wake(now);
    }
    if (health.due(polled.list(), now)) {
      polled.wakeAll();
      if (health.judge(now)) {
        changeover.choose(config, now, Reason.FAIL_BACK);
      }
      health.probe(config.mode(), now);
      health.sleep(stations.dueAt(), now);
    }
    stations.turn(now);
    forwarder.resume(now);
    return stations.takeQueries(into, count, max);
  }

  @Override
  public void send(Frame[] frames, int count) {
    long now = clock.nanos();
    health.carried(now);
    forwarder.sender().send(frames, count, now);
  }

  /// Where `frame` would go if a host sent it now. The bond stays as it is.
  ///
  /// @param frame the caller's own
  public BondTrace ask(Frame frame) {
    return forwarder.sender().ask(frame, clock.nanos());
  }

  /// Why the host would not get `frame` if it came in by this member now: the counter of the drop,
  /// empty when it would. The bond stays as it is.
  public String refusal(String memberName, Frame frame) {
    Member member = find(memberName);
    Counter why =
        member == null ? null : forwarder.receiver().refusal(member, frame, clock.nanos());
    return why == null ? "" : why.name();
  }

  /// The IP addresses that the hosts have stated in ARP and neighbour discovery, and nobody else
  /// since, each with the MAC of its host. Allocates.
  public List<Map.Entry<InetAddress, Long>> addresses() {
    return stations.snooper.addresses(clock.nanos()).stream()
        .map(address -> Map.entry(address.ip(), address.mac()))
        .toList();
  }

  /// The room of the member that has most, less a few slots for control frames. Frames of a flow
  /// whose own member is full are dropped and counted by its port.
  @Override
  public int room() {
    return forwarder.sender().room();
  }

  /// That of the member that has most.
  @Override
  public int byteRoom() {
    return inUse.byteRoom();
  }

  @Override
  public void flush() {
    forwarder.flush();
  }

  /// Up while a member is in use; its speed is the sum of those in use, in mode broadcast the
  /// lowest.
  @Override
  public LinkState link() {
    return inUse.link();
  }

  @Override
  public boolean arm() {
    return forwarder.arm();
  }

  @Override
  public long deadline() {
    return Math.min(health.deadline(stations.dueAt(), clock.nanos()), forwarder.deadline());
  }

  @Override
  public int pending() {
    return forwarder.pending();
  }

  @Override
  public PortCounters counters() {
    return counters.port;
  }

  @Override
  public String toString() {
    return "Bond[" + name + ", " + config.mode() + " → " + activeMember() + "]";
  }
}
