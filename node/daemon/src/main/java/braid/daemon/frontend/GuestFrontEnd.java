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
import braid.daemon.guest.claim.ClaimClientPort;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.Wiring;
import braid.guest.DmaMemory;
import braid.guest.TransportException;
import braid.guest.discovery.Candidate;
import braid.guest.discovery.DeviceScan;
import braid.guest.member.ClusterNics;
import braid.guest.member.Device;
import braid.guest.member.DeviceDriver;
import braid.guest.member.DeviceWorker;
import braid.guest.member.Members;
import braid.guest.member.TapLink;
import braid.guest.member.UplinkChanges;
import braid.guest.member.VirtioDriver;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.process.ProgramPages;
import braid.kernel.vfio.PciFunction;
import braid.port.Clock;
import braid.port.Port;
import braid.ssi.BondMode;
import braid.ssi.bond.MemberConfig;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The front-end of a node that runs in a guest: keeps the machine's devices in a bond as they are
/// plugged in and out, and shows the cluster's NICs behind them.
///
/// **Thread**: the control thread; [#followSoon], [#view] and [#amend] any.
public final class GuestFrontEnd {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// Our driver uses four pairs of queues if the device has them.
  private static final VirtioDriver.Limits LIMITS =
      new VirtioDriver.Limits(4, InterfaceMemory.DEVICE_FRAMES, /* receiveOffloads= */ true);

  /// How long the redirects of the previous process stay if the bond gets no link.
  private static final long REDIRECTS_NANOS = Duration.ofSeconds(10).toNanos();

  /// How a device was opened.
  ///
  /// @param note   why the kernel's driver has it; empty when ours has, or that was configured
  /// @param memory of our driver; null for the kernel's
  private record Opened(
      Candidate nic, DeviceDriver driver, String note, @Nullable DmaMemory memory) {}

  private final NodeThreads threads;
  private final Wiring wiring;
  private final String node;
  private final FrontEndSpec spec;
  private final StoredTap stored;
  private final CoalescedTask soon;
  private final DeviceScan scan;
  private final DeviceWorker worker;
  private final Hooks hooks = new Hooks();
  private final Members members;
  private final Map<Device, Opened> opened = new HashMap<>();

  /// Why a NIC could not be taken or adapted, by its key.
  private final Map<String, String> failures = new TreeMap<>();

  /// Null before the start and after the end.
  private @Nullable Netlink netlink;

  /// The interface that [#adapt] saw last. A reload can replace it.
  private @Nullable GuestUnit adapted;

  private Optional<TransparentPath> transparent = Optional.empty();
  private long startedAt;
  private final UplinkChanges changes = new UplinkChanges();
  private volatile ClusterNics nics = ClusterNics.NONE;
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
    var selection = new DeviceScan.Selection(spec.devices(), spec.ignore(), spec.transparent());
    this.scan = new DeviceScan(selection, Clock.SYSTEM, soon);
    this.worker = new DeviceWorker(threads.worker(), threads.ring());
    this.members = new Members(worker, Members.Backend.NODE, hooks);
    threads.tapMemory(_ -> InterfaceMemory.allocate());
  }

  private final class Hooks extends BondUnitHooks {
    @Override
    BondUnit unit() {
      return GuestFrontEnd.this.bond();
    }

    @Override
    public void changed() {
      soon.run();
    }

    @Override
    public Port wrap(Port driver, long mac) {
      return transparent
          .<Port>map(path -> new ClaimClientPort(driver, mac, threads.clock(), path.lease()))
          .orElse(driver);
    }

    @Override
    public MemberConfig adjust(Device device, MemberConfig member) {
      int priority = unit().spec().priorities().getOrDefault(member.name(), member.priority());
      return new MemberConfig(member.name(), member.mac(), priority, 0);
    }
  }

  /// What claims a device for a transparent front-end.
  private static Optional<ClaimClientPort> claim(Device device) {
    return device.wrapped() instanceof ClaimClientPort port ? Optional.of(port) : Optional.empty();
  }

  /// Takes the devices that are there, after the wiring has opened the bond and the interface.
  ///
  /// @throws ConfigException when there are devices and none can be taken
  public void start() {
    Netlink open = new Netlink();
    netlink = open;
    startedAt = Clock.SYSTEM.nanos();
    bond().onChange(soon);
    if (spec.transparent()) {
      transparent = Optional.of(new TransparentPath(threads, open, bond(), soon));
    }
    guest().flatMap(GuestUnit::tap).ifPresent(tap -> tap.onLink(soon));
    scan.first(open.links()).forEach(found -> take(open, found));
    if (opened.isEmpty() && !failures.isEmpty() && !spec.transparent()) {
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
    for (Device device : members.devices()) {
      if (!device.driver().present(links)) {
        remove(device);
      }
    }
    scan.next(links, members.devices().stream().map(Device::key).collect(Collectors.toSet()))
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
    if (members.onOtherVlan(found.list())) {
      scan.refuse(nic);
      LOG.info(
          "{} is in another VLAN than the front-end's devices, so it is left alone", nic.label());
      return;
    }
    try {
      Opened how = open(open, nic, Device.nameOf(members.freeNumber()));
      Device device = members.add(nic.key(), how.driver);
      opened.put(device, how);
      failures.remove(nic.key());
      threads.events().publish(new NodeEvent.NicChanged(device.name(), NodeEvent.NicChange.ADDED));
      soon.run();
    } catch (LinuxException | TransportException | ConfigException e) {
      scan.postpone(nic);
      failures.put(nic.key(), "device " + nic.label() + " cannot be used: " + e.getMessage());
    }
  }

  private Opened open(Netlink open, Candidate nic, String name) {
    String obstacle = nic.vfioObstacle();
    Link link = nic.link();
    if (obstacle.isEmpty()) {
      PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, nic.address());
      try {
        if (spec.driver() != Driver.KERNEL) {
          return openVfio(nic, name, function);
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
    return new Opened(nic, new KernelDriver(threads, open, name, link), note, null);
  }

  /// The device writes only its own buffers, and can only read the interface's frames.
  private Opened openVfio(Candidate nic, String name, PciFunction function) {
    DmaMemory memory = DmaMemory.pinned(LIMITS.memoryBytes());
    try {
      var setup = new VirtioDriver.Setup(name, memory, LIMITS);
      return new Opened(
          nic, VirtioDriver.take(worker, setup, function, soon, this::announce), "", memory);
    } catch (RuntimeException e) {
      memory.close();
      throw e;
    }
  }

  /// On the worker: a device asks for announcements, as after a live migration.
  private void announce() {
    bond().bond().announce();
  }

  private void remove(Device device) {
    String name = device.name();
    Opened how = Objects.requireNonNull(opened.remove(device));
    if (opened.isEmpty()) {
      transparent.ifPresent(TransparentPath::detach);
    }
    members.remove(device);
    followOffload();
    try {
      device.driver().close();
    } catch (LinuxException e) {
      // Expected of a device that is being unplugged.
      LOG.debug("{} does not go back to the kernel: {}", name, e.getMessage());
    }
    if (how.memory != null && how.driver instanceof VirtioDriver ours) {
      threads.retire(how.memory.memory(), ours::memoryUnused, how.memory::close);
    }
    threads.events().publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.REMOVED));
  }

  /// Makes the devices, the bond and the interface agree.
  private void adapt(GuestUnit guest, List<Link> links) {
    KernelAttachment tap = guest.tap().orElseThrow();
    if (!guest.equals(adapted)) {
      adapted = guest;
      BurstPort.insert(threads, guest.viewPort());
      tap.delayCarrierLoss(TapLink.GUEST_DELAY);
    }
    transparent.ifPresent(path ->
        path.follow(
            tap,
            links,
            scan.kernelNics(links),
            members.devices().stream().flatMap(device -> claim(device).stream()).toList(),
            failures.values()));
    Optional<Link> shown =
        transparent
            .flatMap(TransparentPath::link)
            .or(() ->
                links.stream().filter(link -> link.name().equals(tap.location())).findFirst());
    int mtu = shown.map(Link::mtu).orElse(guest.spec().mtu());
    long mac = shown.map(Link::mac).orElse(guest.spec().deviceMac(node));
    tap.offload(members.offloads());
    tap.joinSegments(shown.filter(Link::groEnabled).isPresent());
    for (Device device : members.devices()) {
      try {
        device.driver().follow(mtu, tap.frames());
      } catch (LinuxException | TransportException e) {
        failures.put(device.key(), "device " + device.name() + ": " + e.getMessage());
      }
    }
    members.join(mac);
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
    for (Device device : members.devices()) {
      if (device.driver() instanceof KernelDriver kernel) {
        uplinks.put(
            device.name(),
            Uplink.device(kernel.link(), kernel.socket(), hooks.capturePort(device)));
      }
    }
    if (wiring.offload().devices(uplinks)) {
      wiring.followOffload();
    }
  }

  private void show(String interfaceName, long mac, int mtu) {
    BondUnit bond = bond();
    Map<Device, State> states = members.states();
    List<ClusterNics.Source> sources = new ArrayList<>();
    List<NodeView.Device> shown = new ArrayList<>();
    Set<String> others = new HashSet<>();
    for (Device device : members.devices()) {
      State state = states.getOrDefault(device, State.DOWN);
      Opened how = Objects.requireNonNull(opened.get(device));
      NicList list = device.list();
      if (claim(device).filter(claim -> claim.unpaired(Clock.SYSTEM.nanos())).isPresent()) {
        others.add(spec.bond() + " " + device.name());
      } else if (list != null) {
        sources.add(new ClusterNics.Source(list, state));
      }
      shown.add(
          new NodeView.Device(
              device.name(),
              how.nic.label(),
              MacAddresses.text(device.driver().mac()),
              Field.word(device.driver() instanceof VirtioDriver ? Driver.VFIO : Driver.KERNEL),
              Field.word(state),
              list == null ? "" : list.node(),
              how.note));
    }
    ClusterNics next =
        ClusterNics.of(
            transparent
                .filter(path -> sources.isEmpty() || !path.reason().isEmpty())
                .flatMap(TransparentPath::kernelList)
                .map(list -> List.of(new ClusterNics.Source(list, State.ACTIVE)))
                .orElse(sources));
    changes.follow(next, Clock.SYSTEM.nanos()).stream()
        .map(it ->
            new NodeEvent.UplinkChanged(interfaceName, it.from(), it.to(), it.reason(), it.cause()))
        .forEach(threads.events()::publish);
    nics = next;
    Optional<String> reason = transparent.map(TransparentPath::reason);

    view =
        new NodeView.FrontEnd(
            interfaceName,
            spec.bond(),
            MacAddresses.text(mac),
            mtu,
            shown,
            viewOf(next),
            reason.map(why -> why.isEmpty() ? "front-end" : "kernel").orElse(""),
            reason.orElse(""));
    unpaired = others;
    conditions = conditions(bond.spec().settings().mode());
  }

  private List<Condition> conditions(BondMode mode) {
    List<Condition> found = new ArrayList<>(FrontEndConditions.of(view, mode, failures));
    if (transparent.filter(TransparentPath::devicesUnused).isPresent()) {
      found.add(FrontEndConditions.driverUnused(view));
    }
    if (transparent.filter(TransparentPath::listMissing).isPresent()) {
      found.add(FrontEndConditions.listMissing());
    }
    return found;
  }

  /// The NICs as the control protocol has them.
  static List<NodeView.ClusterNic> viewOf(ClusterNics nics) {
    return nics.all().stream()
        .map(it ->
            new NodeView.ClusterNic(
                it.name(), Field.word(it.state()), it.speedMbps(), it.mtu(), it.reason()))
        .toList();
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
    FrontEndConditions.explain(found, spec.bond(), nics);
  }

  /// Gives all devices back to the kernel, before the wiring closes.
  public void close() {
    Netlink open = netlink;
    if (open != null) {
      netlink = null;
      wiring.bonds().forEach(BondUnit::suspendPooling);
      transparent.ifPresent(TransparentPath::close);
      scan.awaitProbes();
      members.devices().reversed().forEach(this::remove);
      open.close();
    }
  }
}
