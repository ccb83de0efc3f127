package braid.sim.segment;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.Reason;
import braid.ssi.monitor.Carrier;
import braid.ssi.plan.BondFacts;
import braid.ssi.plan.BondPlan;
import braid.ssi.plan.MemberPlan;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.NodeFacts;
import braid.ssi.plan.NodePlan;
import braid.ssi.plan.OwnNic;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.Planner;
import braid.ssi.plan.StandbyCheck;
import braid.ssi.wire.LocalAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A node with its NICs, the real plan, and a real bond of `*`. As the daemon does, it gathers the
/// facts and applies the plan at once, and changes the members a little later.
final class BeaconNode implements BondListener {
  /// The name of every node's bond, or bridge.
  static final String BOND = "vmbr0";

  private static final long GUEST = 0x5254_0000_0001L;
  private static final int CONTROL_FRAMES = 320;
  private static final int CONTROL_BYTES = 192;

  final String name;
  final List<BeaconNic> nics = new ArrayList<>();

  /// Its host and the guests on its bridge.
  final List<ArpResponder> stations = new ArrayList<>();

  /// The results of checking its members with IP packets.
  final Map<String, StandbyCheck> checks = new HashMap<>();

  /// Its first NIC is the uplink of a protected bridge.
  boolean bridge;

  BondConfig config = BondConfig.DEFAULT.withMonitors(new Carrier());
  BondFacts.Use use = BondFacts.Use.ALL;
  int guestMtu = 1500;

  /// The gateway's MAC address in its host's ARP cache, 0 for none.
  long gatewayMac;

  /// How long its control thread takes to follow a plan.
  long controlNanos;

  /// Its process gets no processor until then.
  long stalledUntil = Long.MIN_VALUE;

  /// How often its traffic has moved to another NIC.
  int changes;

  /// How often its bond has taken a member out of use.
  int givenUp;

  private final SegmentWorld world;
  private final Map<String, BeaconNic> members = new LinkedHashMap<>();
  private final Map<String, MemberPlan> applied = new HashMap<>();
  private final Frame[] batch = new Frame[1];
  private final FramePool control;
  private @Nullable Bond bond;
  private NodePlan plan = NodePlan.NONE;
  private @Nullable BeaconNic via;
  private boolean running = true;
  private boolean stale = true;
  private boolean followQueued;
  private long dueAt;
  private long bondAt;

  BeaconNode(SegmentWorld world, String name) {
    this.world = world;
    this.name = name;
    long bytes = FramePool.bytesFor(CONTROL_FRAMES, CONTROL_BYTES);
    this.control = new FramePool(world.arena.allocate(bytes, 64), CONTROL_BYTES, 0);
  }

  /// Adds a NIC on that LAN.
  BeaconNic nic(int lan) {
    BeaconNic nic = new BeaconNic(world, this, name + nics.size(), world.lans.plug(lan));
    nics.add(nic);
    world.nics.add(nic);
    return nic;
  }

  /// Its process ends. The other nodes lose their sessions at once, and keep its last records.
  void stop() {
    Bond old = bond;
    running = false;
    bond = null;
    if (old != null) {
      old.close();
    }
    members.clear();
    applied.clear();
    checks.clear();
    plan = NodePlan.NONE;
    via = null;
    for (BeaconNic nic : nics) {
      NicFacts last = nic.published;
      nic.published = last == null ? null : outdated(last);
    }
    world.changed();
  }

  private static NicFacts outdated(NicFacts nic) {
    return new NicFacts(
        nic.name(),
        nic.clusterName(),
        nic.carrier(),
        nic.withheld(),
        false,
        nic.beacon(),
        nic.network(),
        nic.gateway(),
        nic.port(),
        nic.stations(),
        nic.former(),
        nic.users());
  }

  /// Its process starts again, without any evidence.
  void restart() {
    stop();
    running = true;
    nics.forEach(BeaconNic::restart);
    follow();
  }

  boolean running() {
    return running;
  }

  /// The NIC that carries its traffic; null if it has none.
  @Nullable BeaconNic via() {
    return via;
  }

  BeaconNic active() {
    return Objects.requireNonNull(via, name + " has no member");
  }

  boolean failedOver() {
    return bridge && via != null && !via.equals(nics.getFirst());
  }

  /// Whether its host or a guest on its bridge has this address.
  boolean has(long mac) {
    for (int i = 0; i < stations.size(); i++) {
      if (stations.get(i).mac() == mac) {
        return true;
      }
    }
    return false;
  }

  BondPlan plan() {
    return plan.bond(BOND);
  }

  /// Whether other nodes may send through one of its NICs.
  boolean lends(BeaconNic nic) {
    return running && plan.lending().get(nic.name) == PlanRule.LENT;
  }

  Bond bond() {
    if (bond == null) {
      BondConfig settings =
          bridge
              ? config.withPrimary(nics.getFirst().name).withAnnouncements(0, 1_000_000)
              : config;
      bond = new Bond(name, LocalAddresses.of(GUEST), settings, control, world.clock, this);
      via = bridge ? nics.getFirst() : null;
    }
    return bond;
  }

  /// A frame has arrived.
  void wake() {
    dueAt = Long.MIN_VALUE;
  }

  /// A fact has changed.
  void replanSoon() {
    stale = true;
    wake();
  }

  /// The host or the directory has changed, which concerns the members too.
  void follow() {
    replanSoon();
    if (!followQueued) {
      followQueued = true;
      world.after(controlNanos, this::seat);
    }
  }

  private void seat() {
    followQueued = false;
    if (!running) {
      return;
    }
    nics.forEach(nic -> nic.lookUp(plan));
    for (BeaconNic nic : world.nics) {
      if (plan().admitted().contains(nic.name)) {
        add(nic);
      } else if (plan().refuses(nic.name) && members.remove(nic.name) != null) {
        applied.remove(nic.name);
        bond().remove(nic.name);
      }
    }
    replanSoon();
  }

  private void add(BeaconNic nic) {
    if (members.put(nic.name, nic) == null) {
      boolean own = nics.contains(nic);
      bond()
          .add(
              new MemberPort(nic.name, () -> nic.jack.carrier && (own || nic.node.lends(nic))),
              new MemberConfig(nic.name, nic.jack.mac + (1 << 16), 0, own ? 0 : 1, false));
    }
  }

  private NodeFacts facts() {
    List<OwnNic> own = new ArrayList<>();
    List<NicFacts> preferred = new ArrayList<>();
    for (BeaconNic nic : nics) {
      preferred.add(nic.facts());
      own.add(new OwnNic(preferred.getLast(), false, nic.borrowing(), false, true));
    }
    List<NicFacts> others = new ArrayList<>();
    for (BeaconNic nic : world.nics) {
      NicFacts published = nic.published;
      if (published != null && !nics.contains(nic)) {
        others.add(published);
      }
    }
    List<NicFacts> candidates = new ArrayList<>(preferred);
    candidates.addAll(others);
    List<BondFacts.Member> present = new ArrayList<>();
    for (var status : bond().members()) {
      StandbyCheck check = checks.getOrDefault(status.name(), StandbyCheck.UNKNOWN);
      present.add(new BondFacts.Member(status.name(), status.fitness(), true, check));
    }
    var facts =
        new BondFacts(
            BOND,
            use,
            bridge ? new BondFacts.Bridge(nics.getFirst().name, failedOver(), false) : null,
            candidates,
            preferred,
            guestMtu,
            world.vlans,
            present,
            bond().activeMember());
    return new NodeFacts(own, others, List.of(facts));
  }

  private void replan(long now) {
    stale = false;
    NodePlan before = plan;
    NodePlan next = Planner.plan(facts(), before, now);
    plan = next;
    plan()
        .members()
        .forEach((member, wanted) -> {
          if (wanted.applyTo(bond(), member, applied.getOrDefault(member, MemberPlan.NONE))) {
            applied.put(member, wanted);
          }
        });
    if (plan().bridge() == PlanRule.LENDER_UNCONFIRMED) {
      bond().setActive(nics.getFirst().name, Reason.FAIL_BACK);
    }
    if (!next.lending().equals(before.lending())) {
      world.nodes.forEach(BeaconNode::linksChanged);
    }
    for (BeaconNic nic : nics) {
      publish(nic, nic.facts(next));
      nic.tell(next);
    }
    if (!next.lookups().equals(before.lookups())
        || !plan().admitted().equals(before.bond(BOND).admitted())) {
      follow();
    }
  }

  private void publish(BeaconNic nic, NicFacts facts) {
    if (!facts.equals(nic.offered)) {
      nic.offered = facts;
      world.after(
          world.directoryNanos,
          () -> {
            nic.published = running ? facts : outdated(facts);
            world.nodes.stream().filter(other -> !equals(other)).forEach(BeaconNode::replanSoon);
          });
    }
  }

  private void linksChanged() {
    bondAt = Long.MIN_VALUE;
    wake();
  }

  @Override
  public void activeChanged(ActiveChange change) {
    if (!running) {
      return;
    }
    replanSoon();
    BeaconNic next = members.get(change.to());
    // A bridge stays where it is while its bond has no member.
    if ((next != null || !bridge) && !Objects.equals(next, via)) {
      via = next;
      changes++;
      world.observer.run();
    }
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    givenUp += from == MemberState.UP ? 1 : 0;
    replanSoon();
  }

  /// Its guest sends a frame through the NIC in use.
  void sendData() {
    BeaconNic nic = via;
    if (nic != null && (!bridge || failedOver())) {
      batch[0] = Objects.requireNonNull(world.frames.take());
      Ethernet.write(batch[0], Ethernet.SHORTEST_BYTES, GUEST + 1, GUEST, Ethernet.TYPE_IPV4);
      nic.filter.send(batch, 1);
      nic.node.wake();
    }
  }

  /// Does what is due.
  void turn(long now) {
    if (now < dueAt()) {
      return;
    }
    dueAt = Long.MAX_VALUE;
    for (int i = 0; i < nics.size(); i++) {
      nics.get(i).pump();
    }
    boolean planned = stale || now >= plan.dueAt();
    if (planned) {
      replan(now);
    }
    if (planned || now >= bondAt) {
      bond().receive(batch, 0);
      bondAt = bond().deadline();
    }
    dueAt = Math.min(dueAt, Math.min(bondAt, plan.dueAt()));
    for (int i = 0; i < nics.size(); i++) {
      dueAt = Math.min(dueAt, nics.get(i).deadline());
    }
  }

  /// When [#turn] has something to do.
  long dueAt() {
    return running ? Math.max(dueAt, stalledUntil) : Long.MAX_VALUE;
  }
}
