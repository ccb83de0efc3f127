package braid.daemon.frontend;

import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.offload.Uplink;
import braid.daemon.config.ConfigException;
import braid.daemon.config.Field;
import braid.daemon.config.FrontEndSpec;
import braid.daemon.config.FrontEndSpec.Driver;
import braid.daemon.config.MacAddresses;
import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.KernelAttachment;
import braid.daemon.guest.claim.PathLease;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.Wiring;
import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.paging.ProgramPages;
import braid.kernel.vfio.PciFunction;
import braid.port.Clock;
import braid.ssi.BondMode;
import braid.ssi.MemberStatus;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The front-end of a node that runs in a guest: keeps the machine's devices in a bond as they are
/// plugged in and out, and shows the cluster's NICs behind them.
///
/// **Thread**: the control thread; [#followSoon], [#view] and [#amend] any.
public final class GuestFrontEnd {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// As many as a bond can have members.
  private static final int DEVICES_MAX = 64;

  /// How long the redirects of the previous process stay if the bond gets no link.
  private static final long REDIRECTS_NANOS = Duration.ofSeconds(10).toNanos();

  private final NodeThreads threads;
  private final Wiring wiring;
  private final String node;
  private final FrontEndSpec spec;
  private final StoredTap stored;
  private final CoalescedTask soon;
  private final DeviceScan scan;
  private final List<Device> devices = new ArrayList<>();

  /// Why a NIC could not be taken or adapted, by its key.
  private final Map<String, String> failures = new TreeMap<>();

  /// Null before the start and after the end.
  private @Nullable Netlink netlink;

  /// The interface that [#adapt] saw last. A reload can replace it.
  private @Nullable GuestUnit adapted;

  private Optional<TransparentPath> transparent = Optional.empty();
  private long startedAt;
  private ClusterNics nics = ClusterNics.NONE;
  private volatile NodeView.FrontEnd view = NodeView.FrontEnd.NONE;
  private volatile List<Condition> conditions = List.of();

  /// The added devices of other interfaces, as subjects of conditions. The bond sees no link there.
  private volatile Set<String> unpaired = Set.of();

  /// A front-end without devices. It must exist before the wiring opens its interface.
  ///
  /// @param node   this node's name
  /// @param stored stays the caller's
  public GuestFrontEnd(
      NodeThreads threads, Wiring wiring, String node, FrontEndSpec spec, StoredTap stored) {
    this.stored = stored;
    wiring.storedTaps(stored::descriptor);
    this.threads = threads;
    this.wiring = wiring;
    this.node = node;
    this.spec = spec;
    this.soon = new CoalescedTask(threads, this::follow);
    this.scan = new DeviceScan(spec, Clock.SYSTEM, soon);
    threads.tapMemory(_ -> InterfaceMemory.allocate());
  }

  /// Takes the devices that are there, after the wiring has opened the bond and the interface.
  ///
  /// @throws ConfigException when there are devices and none can be taken
  public void start() {
    Netlink opened = new Netlink();
    netlink = opened;
    startedAt = Clock.SYSTEM.nanos();
    bond().onChange(soon);
    if (spec.transparent()) {
      transparent = Optional.of(new TransparentPath(threads, opened, bond(), soon));
    }
    guest().flatMap(GuestUnit::tap).ifPresent(tap -> tap.onLink(soon));
    scan.first(opened.links()).forEach(found -> take(opened, found));
    if (devices.isEmpty() && !failures.isEmpty() && !spec.transparent()) {
      throw new ConfigException("front-end", failures.values().iterator().next());
    }
    if (!ProgramPages.lock()) {
      LOG.info("the program cannot be locked in memory; raise 'ulimit -l' to prevent its paging");
    }
    follow();
  }

  /// Requests a call of [#follow].
  public void followSoon() {
    soon.run();
  }

  /// Follows the machine's NICs, the configuration and the nodes' lists. Called once a second, and
  /// after each change of them.
  public void follow() {
    Netlink open = netlink;
    if (open == null) {
      return;
    }
    List<Link> links = open.links();
    for (Device device : List.copyOf(devices)) {
      if (!device.driver().present(links)) {
        remove(device);
      }
    }
    scan.next(links, devices.stream().map(it -> it.origin().key()).collect(Collectors.toSet()))
        .forEach(found -> take(open, found));
    failures.keySet().removeIf(key -> !scan.sees(key));
    guest().ifPresent(guest -> adapt(guest, links));
    followStore();
  }

  private BondUnit bond() {
    return wiring.bonds().stream()
        .filter(bond -> bond.spec().name().equals(spec.bond()))
        .findFirst()
        .orElseThrow();
  }

  private Optional<GuestUnit> guest() {
    return wiring.guests().stream().filter(guest -> spec.presents(guest.spec())).findFirst();
  }

  private void take(Netlink open, DeviceScan.Found found) {
    Candidate nic = found.nic();
    if (onOtherVlan(found.list())) {
      scan.refuse(nic);
      LOG.info(
          "{} is in another VLAN than the front-end's devices, so it is left alone", nic.label());
      return;
    }
    try {
      Device device = open(open, nic, freeNumber());
      devices.add(device);
      failures.remove(nic.key());
      threads.events().publish(new NodeEvent.NicChanged(device.name(), NodeEvent.NicChange.ADDED));
      soon.run();
    } catch (LinuxException | TransportException | ConfigException e) {
      scan.postpone(nic);
      failures.put(nic.key(), "device " + nic.label() + " cannot be used: " + e.getMessage());
    }
  }

  private boolean onOtherVlan(@Nullable NicList list) {
    return list != null
        && devices.stream()
            .map(Device::list)
            .filter(Objects::nonNull)
            .anyMatch(other -> other.vlan() != list.vlan());
  }

  private int freeNumber() {
    return IntStream.range(0, DEVICES_MAX)
        .filter(number -> devices.stream().noneMatch(device -> device.number() == number))
        .findFirst()
        .orElseThrow(
            () ->
                new ConfigException(
                    "front-end", "it has " + DEVICES_MAX + " devices already", "Unplug one"));
  }

  private Device open(Netlink open, Candidate nic, int number) {
    String name = Device.nameOf(number);
    String obstacle = nic.vfioObstacle();
    Link link = nic.link();
    Optional<PathLease> lease = transparent.map(TransparentPath::lease);
    if (obstacle.isEmpty()) {
      PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, nic.address());
      try {
        if (spec.driver() != Driver.KERNEL) {
          DeviceDriver driver = VfioDriver.open(threads, name, function, soon, this::announce);
          return new Device(threads, number, nic, driver, "", lease, this::follow);
        }
      } catch (LinuxException | TransportException e) {
        obstacle = String.valueOf(e.getMessage());
      }
      if (function.interfaces().isEmpty()) {
        function.takeBack();
      }
      // The kernel's driver may have made a new interface.
      link = function.interfaces().stream().findFirst().flatMap(open::link).orElse(null);
    }
    // A second device on the kernel's driver would only slow a transparent guest down.
    boolean vfioOnly =
        spec.driver() == Driver.VFIO || (spec.transparent() && spec.driver() == Driver.AUTO);
    if (link == null || vfioOnly) {
      throw new TransportException(
          obstacle.isEmpty() ? "the kernel has no driver for it" : obstacle);
    }
    String note = spec.driver() == Driver.KERNEL ? "" : obstacle;
    return new Device(
        threads,
        number,
        nic,
        new KernelDriver(threads, open, name, link),
        note,
        lease,
        this::follow);
  }

  /// On the worker: a device asks for announcements, as after a live migration.
  private void announce() {
    bond().bond().announce();
  }

  private void remove(Device device) {
    String name = device.name();
    devices.remove(device);
    if (devices.isEmpty()) {
      transparent.ifPresent(TransparentPath::detach);
    }
    device.leave(bond());
    followOffload();
    try {
      device.driver().close();
    } catch (LinuxException e) {
      // Expected of a device that is being unplugged.
      LOG.debug("{} does not go back to the kernel: {}", name, e.getMessage());
    }
    threads.events().publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.REMOVED));
  }

  /// Makes the devices, the bond and the interface agree.
  private void adapt(GuestUnit guest, List<Link> links) {
    KernelAttachment tap = guest.tap().orElseThrow();
    if (!guest.equals(adapted)) {
      adapted = guest;
      BurstPort.insert(threads, guest.viewPort());
    }
    transparent.ifPresent(
        path ->
            path.follow(
                tap,
                links,
                scan.kernelNics(links),
                devices.stream().flatMap(device -> device.claim().stream()).toList(),
                failures.values()));
    Optional<Link> shown =
        transparent
            .flatMap(TransparentPath::link)
            .or(
                () ->
                    links.stream().filter(link -> link.name().equals(tap.location())).findFirst());
    int mtu = shown.map(Link::mtu).orElse(guest.spec().mtu());
    long mac = shown.map(Link::mac).orElse(guest.spec().deviceMac(node));
    tap.offload(
        devices.stream().map(it -> it.driver().offloads()).reduce(Offloads.ALL, Offloads::and));
    tap.joinSegments(shown.filter(Link::groEnabled).isPresent());
    for (Device device : devices) {
      try {
        device.driver().follow(mtu, tap.frames());
      } catch (LinuxException | TransportException e) {
        failures.put(device.origin().key(), "device " + device.name() + ": " + e.getMessage());
      }
      device.join(bond(), mac, devices);
    }
    followOffload();
    show(shown.map(Link::name).orElse(tap.location()), mac, mtu);
  }

  /// Takes over from the redirects of the previous process when the bond can carry the traffic, and
  /// then keeps the store up to date.
  private void followStore() {
    Optional<KernelAttachment> tap = guest().flatMap(GuestUnit::tap);
    if (wiring.tapsHeld()) {
      boolean linked = tap.filter(it -> it.link().up()).isPresent();
      if (!linked && Clock.SYSTEM.nanos() - startedAt < REDIRECTS_NANOS) {
        return;
      }
      wiring.replaceRedirects();
    }
    boolean offloaded = guest().map(wiring.offload()::obstacle).filter(String::isEmpty).isPresent();
    tap.ifPresentOrElse(it -> stored.follow(it.file(), offloaded), stored::close);
  }

  private void followOffload() {
    Map<String, Uplink> uplinks = new HashMap<>();
    devices.forEach(device -> device.uplink().ifPresent(it -> uplinks.put(device.name(), it)));
    if (wiring.offload().devices(uplinks)) {
      wiring.followOffload();
    }
  }

  private void show(String interfaceName, long mac, int mtu) {
    BondUnit bond = bond();
    Map<String, State> states =
        threads.call(bond.bond()::members).stream()
            .collect(Collectors.toMap(MemberStatus::name, GuestFrontEnd::stateOf));
    List<ClusterNics.Source> sources = new ArrayList<>();
    List<NodeView.Device> shown = new ArrayList<>();
    Set<String> others = new HashSet<>();
    for (Device device : devices) {
      State state = states.getOrDefault(device.name(), State.DOWN);
      NicList list = device.list();
      if (device.claim().filter(claim -> claim.unpaired(Clock.SYSTEM.nanos())).isPresent()) {
        others.add(spec.bond() + " " + device.name());
      } else if (list != null) {
        sources.add(new ClusterNics.Source(list, state));
      }
      shown.add(
          new NodeView.Device(
              device.name(),
              device.origin().label(),
              MacAddresses.text(device.driver().mac()),
              Field.word(device.driver() instanceof VfioDriver ? Driver.VFIO : Driver.KERNEL),
              Field.word(state),
              list == null ? "" : list.node(),
              device.note()));
    }
    ClusterNics next =
        ClusterNics.of(
            transparent
                .filter(path -> sources.isEmpty() || !path.reason().isEmpty())
                .flatMap(TransparentPath::kernelList)
                .map(list -> List.of(new ClusterNics.Source(list, State.ACTIVE)))
                .orElse(sources));
    next.changeFrom(nics, interfaceName).ifPresent(threads.events()::publish);
    nics = next;
    Optional<String> reason = transparent.map(TransparentPath::reason);

    view =
        new NodeView.FrontEnd(
            interfaceName,
            spec.bond(),
            MacAddresses.text(mac),
            mtu,
            shown,
            next.all(),
            reason.map(why -> why.isEmpty() ? "front-end" : "kernel").orElse(""),
            reason.orElse(""));
    unpaired = others;
    conditions = conditions(bond.spec().settings().mode());
  }

  private List<Condition> conditions(BondMode mode) {
    List<Condition> found = new ArrayList<>(FrontEndConditions.of(view, mode, failures));
    if (mode == BondMode.BALANCE_ALB && devices.stream().anyMatch(Device::refusesAliases)) {
      found.add(FrontEndConditions.aliasesRefused(view));
    }
    if (transparent.filter(TransparentPath::devicesUnused).isPresent()) {
      found.add(FrontEndConditions.driverUnused(view));
    }
    if (transparent.filter(TransparentPath::listMissing).isPresent()) {
      found.add(FrontEndConditions.listMissing());
    }
    return found;
  }

  private static State stateOf(MemberStatus member) {
    return switch (member.fitness()) {
      case UP, HOLDING, LAST, DRAINING -> member.inUse() ? State.ACTIVE : State.STANDBY;
      // The bond tries such a member when it has no better one.
      case DOUBTFUL, DRAINING_DOUBTFUL, SILENT -> member.inUse() ? State.ACTIVE : State.DOWN;
      case DEAD -> State.DOWN;
    };
  }

  /// Its devices and the cluster's NICs, as of the last [#follow].
  public NodeView.FrontEnd view() {
    return view;
  }

  /// Adds what is wrong with it to the node's conditions. A transparent front-end removes those
  /// that take an unusable bond for a machine without a network, and those about devices that it
  /// keeps out of use.
  public void amend(List<Condition> found) {
    if (spec.transparent()) {
      Set<String> kinds = Set.of(Kind.BOND_DOWN.text(), Kind.PATTERN_EMPTY.text());
      found.removeIf(
          condition -> kinds.contains(condition.kind()) || unpaired.contains(condition.subject()));
    }
    found.addAll(conditions);
  }

  /// Gives all devices back to the kernel, before the wiring closes.
  public void close() {
    Netlink open = netlink;
    if (open != null) {
      netlink = null;
      wiring.bonds().forEach(BondUnit::suspendPooling);
      transparent.ifPresent(TransparentPath::close);
      scan.awaitProbes();
      List.copyOf(devices).reversed().forEach(this::remove);
      open.close();
    }
  }
}
