package braid.daemon.wiring;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.LocalMember;
import braid.daemon.bond.MemberChanges;
import braid.daemon.bond.MemberUnit;
import braid.daemon.bond.UplinkMember;
import braid.daemon.bond.localpath.LocalPaths;
import braid.daemon.bond.offload.KernelOffload;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.BondSpec;
import braid.daemon.config.ConfigDiff;
import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.guest.DeviceGroups;
import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.HostMacs;
import braid.daemon.guest.KernelAttachment;
import braid.daemon.guest.VhostAttachment;
import braid.daemon.host.AutoUplink;
import braid.daemon.host.HostView;
import braid.daemon.host.Neighbours;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicInterfaces;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.CounterText;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.daemon.wiring.pernic.DedicatedBonds;
import braid.daemon.wiring.pernic.PerNicGuests;
import braid.daemon.wiring.takeover.Predecessor;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The NICs, bonds and guests of a running node and their connections, and the change from one
/// configuration to the next without disturbing what stays.
///
/// **Order of a change**: first new things are opened while everything old still works ([#openNew]:
/// after a failure here nothing has changed). Then [#apply] removes old things, guests first, NICs
/// last; then it changes the remaining ones; and the new guests' sockets answer at the very end.
/// Failures there are reported, and undone by the reverse change.
///
/// **Thread**: the control thread; [#linkEvent], [#nics], [#bonds] and [#guests] any.
public final class Wiring {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private enum State {
    /// The first configuration is not in force yet.
    STARTING,
    RUNNING,
    /// The node ends, or has handed its guests over.
    ENDED
  }

  private final NodeThreads threads;
  private final NicInterfaces bridges;
  private final Cluster cluster;
  private final Neighbours neighbours = Neighbours.of(this::host);
  private final Reconciler reconciler;
  private final Planning planning;
  private final Protection protection;
  private final KernelOffload offload;
  private final Map<String, NicUnit> nics = new ConcurrentHashMap<>();
  private final Map<String, BondUnit> bonds = new ConcurrentHashMap<>();
  private final Map<String, GuestUnit> guests = new ConcurrentHashMap<>();
  private final DedicatedBonds dedicated;
  private final PerNicGuests perNic;
  private final CoalescedTask devicesSoon;
  private final CoalescedTask nicsSoon;

  /// As the NICs' bypasses were last told.
  private boolean guestsRun;

  private final DeviceGroups groups = new DeviceGroups();
  private final PairPlacement placement;
  private final DmaMapper dma;
  private final LocalPaths localPaths;

  /// The node that this one replaces, while it starts.
  private @Nullable Predecessor predecessor;

  private State state = State.STARTING;

  /// The node ends, or hands over to a process that installs its own filters.
  private boolean offloadSuspended;

  private Runnable devicesFollowed = () -> {};

  private Function<GuestSpec, Optional<Fd>> storedTaps = _ -> Optional.empty();

  public Wiring(NodeThreads threads, NicInterfaces bridges, Cluster cluster) {
    this.threads = threads;
    this.reconciler =
        new Reconciler(
            threads.host(),
            pass -> threads.after(Reconciler.DELAY_MILLIS, pass),
            this::unfinished,
            this::reconcile);
    threads.host().onChange(reconciler::hostChanged);
    this.bridges = bridges;
    this.cluster = cluster;
    this.planning = new Planning(threads, this, cluster, neighbours);
    this.devicesSoon = new CoalescedTask(threads, this::followDevices);
    this.nicsSoon = new CoalescedTask(threads, this::guestStarted);
    this.dedicated = new DedicatedBonds(threads, cluster, devicesSoon);
    this.perNic = new PerNicGuests(threads, cluster.node(), dedicated, name -> unit(bonds, name));
    this.protection = new Protection(threads, this, cluster);
    this.offload = new KernelOffload(threads, bridges);
    this.placement = new PairPlacement(threads, guests);
    this.dma = new DmaMapper(threads);
    this.localPaths = new LocalPaths(threads);
  }

  /// Advice for `status`, a line each; any thread.
  public List<String> advice() {
    return localPaths.advice();
  }

  /// What lets the kernel forward the frames of its `tap` guests; any thread.
  public KernelOffload offload() {
    return offload;
  }

  /// Lets the offload follow the guests, the members and the host's interfaces.
  public void followOffload() {
    offload.follow(
        guests.values().stream()
            .filter(guest -> guest.tap().isPresent() && !tapsHeld() && !offloadSuspended)
            .map(this::candidate)
            .toList());
  }

  private KernelOffload.Candidate candidate(GuestUnit guest) {
    GuestSpec.Behind behind = guest.spec().behind();
    return behind.bond()
        ? new KernelOffload.Candidate(guest, bonds.get(behind.name()), null)
        : new KernelOffload.Candidate(guest, null, nics.get(behind.name()));
  }

  /// While this is on, all frames pass the node, and the host has no redirect of it.
  public void suspendOffload(boolean on) {
    offloadSuspended = on;
    followOffload();
  }

  /// Sets what gives a descriptor of a guest's TAP that is open already.
  public void storedTaps(Function<GuestSpec, Optional<Fd>> descriptors) {
    storedTaps = descriptors;
  }

  /// Another process, or the redirects that one has left, still forward for the `tap` guests.
  public boolean tapsHeld() {
    return predecessor != null || bridges.keepsRedirects();
  }

  /// Takes the `tap` guests over from the redirects of a process that has ended.
  public void replaceRedirects() {
    taps().forEach(tap -> tap.hold(false));
    bridges.removeRedirects();
    followOffload();
  }

  /// What makes and applies its failover plan; any thread.
  public Planning planning() {
    return planning;
  }

  public Collection<NicUnit> nics() {
    return nics.values();
  }

  @Nullable NicUnit nic(String name) {
    return nics.get(name);
  }

  /// Its protected bridges; any thread.
  public Protection protection() {
    return protection;
  }

  /// The configured bonds, and those of protected bridges.
  public Collection<BondUnit> bonds() {
    return Stream.concat(bonds.values().stream(), protection.all().stream().map(BridgeUnit::bond))
        .toList();
  }

  /// Those of [#bonds], and the bonds of one NIC behind the devices of per-NIC guests.
  public Collection<BondUnit> allBonds() {
    return Stream.concat(bonds().stream(), dedicated.units()).toList();
  }

  /// The bond that carries the frames of a guest that uses a bond; any thread.
  public BondUnit bondOf(GuestUnit guest) {
    BondUnit configured = configuredBondOf(guest);
    return dedicated.find(configured, guest.leadsTo()).orElse(configured);
  }

  /// The bond that the configuration names for such a guest; any thread.
  public BondUnit configuredBondOf(GuestUnit guest) {
    return unit(bonds, guest.spec().behind().name());
  }

  /// Its per-NIC guests; any thread.
  public PerNicGuests perNic() {
    return perNic;
  }

  /// Sets what runs when the devices of per-NIC guests may have other links or NICs.
  public void onDevicesFollowed(Runnable action) {
    devicesFollowed = action;
  }

  /// While another process has the guests' queues, their devices stay where they are.
  private void followDevices() {
    if (predecessor == null && state != State.ENDED) {
      List<String> problems = new ArrayList<>();
      attempt(
          problems,
          "per-NIC guests",
          () -> perNic.follow(guests.values(), planning.missingVlans()));
      problems.forEach(LOG::warn);
      if (!perNic.states().isEmpty()) {
        devicesFollowed.run();
      }
    }
  }

  DedicatedBonds dedicated() {
    return dedicated;
  }

  @Nullable BondUnit bond(String name) {
    BridgeUnit bridge = protection.get(name);
    return bridge == null ? bonds.get(name) : bridge.bond();
  }

  public Collection<GuestUnit> guests() {
    return guests.values();
  }

  /// The guests on vhost-user sockets; any thread.
  public List<VhostAttachment> vhosts() {
    return guests.values().stream()
        .<VhostAttachment>mapMulti((guest, next) -> guest.vhost().ifPresent(next))
        .toList();
  }

  private List<KernelAttachment> taps() {
    return guests.values().stream()
        .<KernelAttachment>mapMulti((guest, next) -> guest.tap().ifPresent(next))
        .toList();
  }

  private void followTaps(HostView host) {
    List<KernelAttachment> taps = taps();
    Set<String> ours =
        Stream.concat(
                taps.stream().map(KernelAttachment::location),
                nics.values().stream().map(nic -> nic.spec().interfaceName()))
            .collect(Collectors.toSet());
    taps.forEach(tap -> tap.follow(host.links(), ours));
  }

  /// The guests and where they are, in a line; any thread.
  public String describe() {
    return guests.values().stream().map(GuestUnit::describe).collect(Collectors.joining(", "));
  }

  /// An interface changed; the link monitor's thread.
  void linkEvent(Link link, boolean present) {
    bridges.changed(link);
    nics.values().forEach(nic -> nic.linkEvent(link, present));
    protection.linkEvent(link, present);
    planning.wake();
    if (link.master() != 0 && !taps().isEmpty()) {
      threads.later(() -> followTaps(host()));
    }
  }

  /// NICs and guests of another node go on here, as far as the first configuration has them.
  public void inherit(Predecessor from) {
    predecessor = from;
  }

  /// The other node has stopped, and the queues of all its guests run here. Frames have waited for
  /// that where they came from: a switch would drop those for a guest that is late.
  public void inherited() {
    predecessor = null;
    reconciler.invalidate();
    threads.run(() -> guests.values().forEach(guest -> guest.hold(false)));
    nics.values().forEach(nic -> nic.hold(false));
    taps().forEach(tap -> tap.hold(false));
    protection.start();
    planning.replan();
    devicesSoon.run();
  }

  /// A descriptor of the node that this one replaces, see [Predecessor#descriptor].
  Optional<Fd> inherited(String key) {
    return predecessor == null ? Optional.empty() : predecessor.descriptor(key);
  }

  boolean inheriting() {
    return predecessor != null;
  }

  /// The cluster was joined only now: it gets what is here.
  public void joined() {
    nics.values().forEach(cluster::lend);
    cluster.listen();
    guests.values().stream()
        .filter(guest -> guest.address() != 0 && threads.call(guest::ready))
        .forEach(guest -> cluster.attached(guest, true));
  }

  /// Changes the running wiring to `next`, after [#openNew].
  ///
  /// @param diff between what runs and `next`
  /// @return the failures, a line each: those things are unchanged, or removed
  List<String> apply(ConfigDiff diff, NodeConfig next) {
    List<String> problems = new ArrayList<>();
    removeUsers(problems, diff, next);
    moveGuests(problems, diff, next);
    protectBridges(problems, next);
    replaceMembers(problems, diff, next);
    startGuests(problems, next);
    followDevices();
    planning.follow();
    followOffload();
    return problems;
  }

  /// Closes the guests and bridges that go, and the guests that cannot be changed while they run.
  private void removeUsers(List<String> problems, ConfigDiff diff, NodeConfig next) {
    for (KernelAttachment tap : taps()) {
      if (next.guests().stream().noneMatch(guest -> guest.tap().equals(tap.location()))) {
        tap.abandon();
      }
    }
    diff.guests().removed().forEach(guest -> close(guest.name()));
    diff.bridges()
        .removed()
        .forEach(bridge -> attempt(problems, bridge, () -> protection.remove(bridge.name())));
    for (ConfigDiff.Change<GuestSpec> change : diff.guests().changed()) {
      GuestUnit unit = guests.get(change.after().name());
      if (unit != null && !unit.canRewire(change.after())) {
        close(change.after().name());
      }
    }
  }

  /// Changes the NICs, moves running guests, and closes the bonds that they have left.
  private void moveGuests(List<String> problems, ConfigDiff diff, NodeConfig next) {
    for (ConfigDiff.Change<NicSpec> change : diff.nics().changed()) {
      attempt(problems, change.after(), () -> change(change.after(), next));
    }
    ready(problems, diff);
    diff.guests().changed().forEach(change -> move(problems, change.after()));
    retainDedicated(problems, next.guests());
    diff.bonds().removed().forEach(bond -> closeBond(bond.name()));
  }

  /// At the start a bridge that cannot be protected is no problem: it waits for the host.
  private void protectBridges(List<String> problems, NodeConfig next) {
    List<String> unprotected = protection.apply(next);
    if (state != State.STARTING) {
      problems.addAll(unprotected);
      return;
    }
    if (predecessor == null) {
      cluster.listen();
    }
    state = State.RUNNING;
  }

  /// Gives the bonds their members, and then closes the NICs that go.
  private void replaceMembers(List<String> problems, ConfigDiff diff, NodeConfig next) {
    reconciler.invalidate();
    updateMembers(problems, bonds(), diff.nics().removed());
    diff.nics().removed().forEach(nic -> closeNic(nic.name()));
    diff.nics().removed().forEach(nic -> AutoUplink.forget(nic, next));
    if (!diff.nics().removed().isEmpty()) {
      protection.follow();
    }
  }

  /// Opens the new guests, and lets them run when the MTUs and the reserved addresses are right.
  private void startGuests(List<String> problems, NodeConfig next) {
    List<GuestUnit> fresh = new ArrayList<>();
    for (GuestSpec guest : next.guests()) {
      if (!guests.containsKey(guest.name())) {
        attempt(problems, guest, () -> fresh.add(open(guest)));
      }
    }
    next.nics().forEach(nic -> attempt(problems, nic, () -> mtu(nic, next)));
    reserveAddresses();
    fresh.forEach(guest -> start(problems, guest));
    if (!taps().isEmpty()) {
      followTaps(host());
    }
  }

  /// New NICs and bonds, and new settings of old bonds: all of them, or none.
  ///
  /// @param diff between what runs and `next`
  /// @throws ConfigException when it cannot be; nothing has changed then
  /// @throws LinuxException  when the kernel refuses a new thing; nothing has changed then
  void openNew(ConfigDiff diff, NodeConfig next) {
    openWith(diff, nic -> NicUnit.open(threads, bridges, nic, next));
  }

  /// The same when the node starts: NICs that cannot be opened wait.
  void openFirst(ConfigDiff all, NodeConfig first) {
    openWith(all, nic -> openOrWait(nic, first));
  }

  private NicUnit openOrWait(NicSpec nic, NodeConfig config) {
    Optional<String> former =
        predecessor == null || !nic.auto()
            ? Optional.empty()
            : predecessor.interfaceOf(nic, threads.host().current());
    return NicUnit.openOrWait(threads, bridges, nic, config, this::inheritedWire, former);
  }

  private Optional<FrameFile> inheritedWire(NicSpec nic) {
    return predecessor == null ? Optional.empty() : predecessor.wire(nic);
  }

  private void openWith(ConfigDiff diff, Function<NicSpec, NicUnit> open) {
    List<NicUnit> opened = new ArrayList<>();
    List<BondUnit> made = new ArrayList<>();
    List<ConfigDiff.Change<BondSpec>> changed = new ArrayList<>();
    try {
      for (NicSpec nic : diff.nics().added()) {
        if (!nics.containsKey(nic.name())) {
          opened.add(open.apply(nic));
        }
      }
      for (BondSpec bond : diff.bonds().added()) {
        if (!bonds.containsKey(bond.name())) {
          made.add(BondUnit.open(threads, cluster.node(), bond, this::bondChanged));
        }
      }
      for (ConfigDiff.Change<BondSpec> change : diff.bonds().changed()) {
        unit(bonds, change.after().name()).change(change.after());
        changed.add(change);
      }
    } catch (RuntimeException e) {
      changed.forEach(change -> unit(bonds, change.before().name()).change(change.before()));
      made.forEach(BondUnit::close);
      opened.forEach(nic -> discard(nic));
      throw e;
    }
    for (NicUnit nic : opened) {
      cluster.lend(nic); // first, because the plan publishes it at any moment
      nics.put(nic.spec().name(), nic);
    }
    made.forEach(bond -> bonds.put(bond.spec().name(), bond));
  }

  /// On any thread.
  private void bondChanged() {
    offload.wake();
    planning.wake();
  }

  private static <T> T unit(Map<String, T> units, String name) {
    T unit = units.get(name);
    if (unit == null) {
      throw new IllegalStateException("nothing is named " + name);
    }
    return unit;
  }

  private static void attempt(List<String> problems, Object thing, Runnable change) {
    try {
      change.run();
    } catch (ConfigException | LinuxException e) {
      problems.add(thing + ": " + e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("{}: a fault of Braid itself; please report it", thing, e);
      problems.add(thing + ": a fault of Braid itself, which the log shows; please report it");
    }
  }

  private void change(NicSpec nic, NodeConfig next) {
    unit(nics, nic.name()).change(nic, next);
  }

  private void mtu(NicSpec nic, NodeConfig next) {
    unit(nics, nic.name()).updateMtu(next);
  }

  // Guests

  /// @param nic the one that a device of a per-NIC guest leads to; otherwise empty
  private SwitchUsers switchUsers(GuestSpec guest, String nic) {
    GuestSpec.Behind behind = guest.behind();
    if (!behind.bond()) {
      return unit(nics, behind.name()).switchUsers();
    }
    BondUnit bond = unit(bonds, behind.name());
    return (nic.isEmpty() ? bond : dedicated.open(bond, nic)).switchUsers();
  }

  private GuestUnit open(GuestSpec guest) {
    GuestUnit unit =
        GuestUnit.open(
            threads,
            placement.workerForNewGuest(),
            cluster.node(),
            guest,
            switchUsers(guest, guest.perNic().nic(cluster.node())),
            groups,
            this::attached,
            key ->
                key.equals(KernelAttachment.storedKey(guest))
                    ? storedTaps.apply(guest)
                    : inherited(key));
    guests.put(guest.name(), unit);
    return unit;
  }

  private void start(List<String> problems, GuestUnit guest) {
    guest.tap().ifPresent(tap -> tap.hold(tapsHeld()));
    if (predecessor != null) {
      threads.run(() -> guest.hold(true));
      predecessor.resume(guest);
    }
    attempt(problems, guest, guest::start);
  }

  private void attached(GuestUnit guest, boolean up) {
    cluster.attached(guest, up);
    if (up) {
      nicsSoon.run();
    }
    if (!guest.dedicatedNic().isEmpty()) {
      devicesSoon.run();
    }
  }

  /// New bonds that guests move to get their members first: otherwise these guests would see their
  /// link go, and QEMU's lose their session.
  private void ready(List<String> problems, ConfigDiff diff) {
    List<BondUnit> ahead =
        diff.bonds().added().stream()
            .map(bond -> new GuestSpec.Behind(true, bond.name()))
            .filter(bond ->
                diff.guests().changed().stream()
                    .anyMatch(guest -> guest.after().behind().equals(bond)))
            .map(bond -> unit(bonds, bond.name()))
            .toList();
    updateMembers(problems, ahead, diff.nics().removed());
    ahead.forEach(BondUnit::awaitLink);
  }

  private void move(List<String> problems, GuestSpec guest) {
    GuestUnit unit = guests.get(guest.name());
    if (unit != null) {
      attempt(problems, guest, () -> unit.rewire(guest, readyOutlet(guest, unit.leadsTo(guest))));
    }
  }

  /// The outlet for a guest that runs. It must not see the link of a new dedicated bond go down.
  private SwitchUsers readyOutlet(GuestSpec guest, String nic) {
    if (!nic.isEmpty()) {
      dedicated.prepare(unit(bonds, guest.behind().name()), nic);
    }
    return switchUsers(guest, nic);
  }

  private void close(String guest) {
    GuestUnit unit = guests.remove(guest);
    if (unit != null) {
      followOffload();
      cluster.forget(unit);
      unit.close();
      LOG.info("{}: {}", unit, unit.counted());
    }
  }

  // Bonds

  /// @param wanted the guests that are about to be opened or changed
  private void retainDedicated(List<String> problems, List<GuestSpec> wanted) {
    if (state != State.ENDED) {
      attempt(problems, "per-NIC guests", () -> dedicated.retain(wanted, guests.values(), bonds));
    }
  }

  private void closeBond(String name) {
    BondUnit unit = bonds.remove(name);
    if (unit != null) {
      localPaths.clear();
      unit.close();
      LOG.info("{}: {}", unit, CounterText.text(unit.bond()));
    }
  }

  /// The map of NICs changed, or a session may have died: members come and go.
  public void follow() {
    nics.values().forEach(nic -> nic.usage().unconnected(neighbours.missing(nic.spec())));
    planning.follow();
    List<String> problems = new ArrayList<>();
    reseatByPlan(problems, bonds(), List.of());
    retainDedicated(problems, List.of());
    followDevices();
    problems.forEach(LOG::warn);
    reserveAddresses();
  }

  /// Tells anti-spoofing the addresses of this host and its bonds.
  private void reserveAddresses() {
    if (guests.values().stream().anyMatch(guest -> guest.spec().antiSpoof())) {
      HostMacs.reserve(
          threads.addresses(),
          threads.host().current(),
          nics.values().stream().map(nic -> nic.spec().interfaceName()).toList(),
          bonds.values().stream()
              .flatMap(bond -> bond.members().stream())
              .mapToLong(member -> member.config().mac()));
    }
  }

  /// Adds and removes members as the patterns of these bonds require now.
  private void updateMembers(
      List<String> problems, Collection<BondUnit> which, List<NicSpec> leaving) {
    if (!which.isEmpty()) {
      planning.replan();
      reseatByPlan(problems, which, leaving);
    }
  }

  /// The same, when the plan in force is up to date.
  private void reseatByPlan(
      List<String> problems, Collection<BondUnit> which, List<NicSpec> leaving) {
    boolean changed = false;
    for (BondUnit bond : which) {
      Set<MemberUnit> before = Set.copyOf(bond.members());
      updateMembers(problems, bond, leaving);
      changed |= !Set.copyOf(bond.members()).equals(before);
    }
    if (changed) {
      planning.replan();
    }
    which.forEach(bond -> attempt(problems, bond, () -> dedicated.follow(bond)));
  }

  private void updateMembers(List<String> problems, BondUnit bond, List<NicSpec> leaving) {
    BridgeUnit bridge = protection.get(bond.spec().name());
    if (bridge != null && bridge.nic() == null) {
      return;
    }
    if (bridge != null && bridge.withheld()) {
      // The member in use leaves last, so that the bond elects no other on the way.
      String active = threads.call(() -> bond.bond().activeMember());
      bond.members().stream()
          .filter(member -> !(member instanceof UplinkMember))
          .map(MemberUnit::name)
          .sorted(Comparator.comparing(active::equals))
          .forEach(bond::remove);
      return;
    }
    NicMap map = cluster.map();
    List<String> own =
        nics.values().stream()
            .filter(nic -> protection.allows(bond, nic))
            .filter(nic -> connected(bond, nic) || named(bond, nic.spec().name()))
            .map(nic -> nic.spec().name())
            .filter(name -> leaving.stream().noneMatch(nic -> nic.name().equals(name)))
            .sorted()
            .toList();
    MemberChanges.Candidates candidates = bond.seats().choose(bond, own, map);
    for (MemberChanges.Change change :
        MemberChanges.compute(bond.spec(), cluster.node(), map, candidates, bond.present())) {
      switch (change) {
        case MemberChanges.Add add -> attempt(problems, bond, () -> bond.add(member(bond, add)));
        case MemberChanges.Remove(String name) -> bond.remove(name);
      }
    }
  }

  private static boolean connected(BondUnit bond, NicUnit nic) {
    return nic.usage().unconnected().isEmpty()
        && bond.plan().admitted().contains(nic.spec().name());
  }

  /// The operator named this NIC; `*` matches only those on the bond's LAN.
  private boolean named(BondUnit bond, String nic) {
    return bond.spec().members().stream()
        .anyMatch(pattern -> !pattern.open() && pattern.fitsOwn(cluster.node(), nic));
  }

  private MemberUnit member(BondUnit bond, MemberChanges.Add add) {
    NicRecord remote = add.remote();
    return remote != null
        ? cluster.reach(bond.spec().name(), remote, add.config())
        : new LocalMember(bond.spec().name(), unit(nics, add.config().name()), add.config());
  }

  // NICs

  /// Moves traffic off a NIC, or lets it come back.
  public void drain(NicUnit nic, boolean on) {
    nic.usage().draining(on);
    planning.replan();
  }

  /// A NIC beside those of `config`; it is opened unless it exists, and may have to wait.
  NicUnit openNic(NicSpec spec, NodeConfig config) {
    NicUnit nic = nics.get(spec.name());
    if (nic == null) {
      nic = openOrWait(spec, config);
      cluster.lend(nic);
      nics.put(spec.name(), nic);
    }
    return nic;
  }

  void closeNic(String name) {
    NicUnit unit = nics.remove(name);
    if (unit != null) {
      localPaths.clear();
      followOffload();
      cluster.moveBorrowers(name);
      planning.beacons().remove(unit);
      cluster.withdraw(unit, "the NIC was removed");
      discard(unit);
      LOG.info("{}: {}", name, CounterText.text(unit.ports().counted()));
    }
  }

  private void discard(NicUnit nic) {
    nic.close();
    bridges.disconnect(nic.spec());
  }

  // The host

  private HostView host() {
    HostSnapshot now = threads.host().current();
    return new HostView(now.links(), now.addresses(), List.of());
  }

  /// The one pass that brings everything in step with the host. Each step takes the snapshot anew,
  /// because the step before may have changed an interface.
  private void reconcile() {
    nics.values().forEach(NicUnit::restore);
    protection.follow();
    followTaps(host());
    followOffload();
    bridges.addresses();
  }

  private boolean unfinished() {
    return nics.values().stream()
            .anyMatch(nic -> nic.incomplete() || !nic.obstacle().isEmpty() || nic.choiceUnsaved())
        || protection.unfinished()
        || taps().stream().anyMatch(KernelAttachment::unfinished);
  }

  /// Once a second: tries again what has failed, and follows the rates of the NICs and uplinks.
  public void tick() {
    reconciler.tick();
    followNics();
    localPaths.follow(guests.values(), bonds, nics);
    protection.measure();
    followOffload();
  }

  /// A bypass drops the frames of guests until it has given up its filters.
  private void guestStarted() {
    if (!guestsRun && !protection.all().isEmpty() && predecessor == null && state != State.ENDED) {
      followNics();
    }
  }

  private void followNics() {
    HostView host = host();
    guestsRun =
        !guests.isEmpty()
            && !protection.all().isEmpty()
            && threads.call(threads.addresses()::anyGuestReady);
    nics.values().forEach(nic -> nic.ports().bypass().guestsRun(guestsRun));
    nics.values().forEach(nic -> nic.refresh(host));
  }

  /// Once a second: evens out the work of the guests' workers, and maps guests' memory for DMA.
  public void followGuests() {
    placement.balance();
    dma.follow(nics.values(), vhosts());
  }

  /// Leaves the host and the other nodes to the process that has taken over.
  public void handedOver() {
    state = State.ENDED;
    reconciler.stop();
    endSessions(true);
  }

  private void endSessions(boolean takeover) {
    allBonds().forEach(BondUnit::closing);
    cluster.endSessions(takeover);
  }

  /// Moves the borrowers to other NICs, says goodbye, and removes everything, guests first.
  public void close() {
    state = State.ENDED;
    if (threads.failure().isEmpty()) {
      cluster.moveAllBorrowers();
      endSessions(false);
    }
    reconciler.stop();
    planning.close();
    protection.close();
    List.copyOf(guests.keySet()).forEach(this::close);
    dedicated.retain(List.of(), List.of(), bonds);
    List.copyOf(bonds.keySet()).forEach(this::closeBond);
    List.copyOf(nics.keySet()).forEach(this::closeNic);
  }
}
