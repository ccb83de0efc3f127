package braid.daemon.uplink;

import braid.control.NodeEvent;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NicSpec;
import braid.daemon.host.Speeds;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.daemon.vtd.VfioUplink;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Tap;
import braid.kernel.net.Wire;
import braid.kernel.net.XdpSocket;
import braid.nic.KernelPort;
import braid.nic.UplinkPort;
import braid.nic.XdpPort;
import braid.port.Cable;
import braid.port.CapturePort;
import braid.port.LinkState;
import braid.port.Port;
import braid.ssi.monitor.ArpLimiter;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A NIC of this node in the running wiring: a switch that all its users share, and the way to the
/// wire, one of five.
///
/// ```
///   bond0, vm1, beta/bond0 ── ends ── Switch ── Cable ─┬─ KernelPort ─┬─ TAP brd-a0 ── br0 ── eth0
///                                                      │              ├─ packet socket ── eth0
///                                                      │              └─ macvtap ── eth0
///                                                      ├─ XdpPort ── AF_XDP socket ── eth0
///                                                      └─ VfioUplink ── PCI function
/// ```
/// **A NIC that vanishes** (USB pulled, interface deleted) loses its carrier and stays: bonds use
/// their other members. When the interface is back it is put into its bridge again; a deleted TAP
/// is made again, and so is the socket of one that was deleted.
///
/// **Thread**: the control thread, except [#linkEvent] and methods marked as the worker's.
public final class NicUnit {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final int TAP_FRAMES = 128;
  private static final int ARP_ANSWERS = 64;

  private final NodeThreads threads;
  private final BridgeWiring bridges;
  private final SwitchUsers users;
  private final CapturePort point;
  private final Cable cable;
  private final ControlFrames arpAnswers = ControlFrames.of(ARP_ANSWERS);
  private volatile UplinkPort port;

  /// Of the frames that [#port] receives.
  private MemorySegment memory;

  private volatile NicSpec spec;
  private volatile LinkState state = LinkState.DOWN;
  private volatile boolean incomplete;
  private volatile boolean draining;
  private volatile String unconnected = "";
  private int mtu;

  /// The packet socket whose filter leaves out the host's unicast, if there is one.
  private @Nullable PacketSocket filtered;

  /// The address of the watched interface.
  private volatile long hostMac;

  private NicUnit(
      NodeThreads threads,
      BridgeWiring bridges,
      NicSpec spec,
      int mtu,
      Optional<FrameFile> inherited) {
    this.threads = threads;
    this.bridges = bridges;
    this.spec = spec;
    this.mtu = mtu;
    Wire wire = inherited.isPresent() ? inherited.get() : wire(spec, mtu);
    this.memory = memoryOf(wire);
    this.port = port(wire);
    this.point = new CapturePort(port);
    Switch hub = new Switch(spec.name() + "/switch", SwitchConfig.NIC, threads.clock());
    this.users = new SwitchUsers(hub);
    this.cable = new Cable(hub.uplink(), new ArpLimiter(point, arpAnswers.pool(), threads.clock()));
  }

  private static MemorySegment memoryOf(Wire wire) {
    // not sealed: VfioUplink is no class of the kernel's module
    return switch (wire) {
      case FrameFile _ -> NodeThreads.memory(KernelPort.memoryFor(TAP_FRAMES));
      case XdpSocket socket -> socket.umem();
      case VfioUplink device -> device.memory();
      default -> throw new AssertionError(wire);
    };
  }

  private UplinkPort port(Wire wire) {
    String name = spec.name();
    // not sealed: VfioUplink is no class of the kernel's module
    return switch (wire) {
      case FrameFile file -> new KernelPort(name, file, threads.ring(), threads.clock(), memory);
      case XdpSocket socket -> {
        LOG.info("{}: {}", spec, socket); // says whether frames are copied
        yield new XdpPort(name, socket, threads.ring(), threads.clock());
      }
      case VfioUplink device -> device;
      default -> throw new AssertionError(wire);
    };
  }

  /// Connects it with the host's interfaces, and with a switch that has no user yet.
  ///
  /// @param mtu       of a TAP, bytes
  /// @param inherited from the node that this one replaces; its frames wait until [#hold] ends
  /// @throws LinuxException  when the kernel refuses; nothing is left then
  /// @throws ConfigException when the uplink is not there; nothing is left then
  public static NicUnit open(
      NodeThreads threads,
      BridgeWiring bridges,
      NicSpec spec,
      int mtu,
      Optional<FrameFile> inherited) {
    NicUnit unit = new NicUnit(threads, bridges, spec, mtu, inherited);
    if (inherited.isPresent()) {
      unit.hold(true);
    }
    try {
      bridges.in(spec, mtu);
      unit.state = unit.stateNow();
      unit.filterHostUnicast();
    } catch (RuntimeException e) {
      threads.run(unit.port::close);
      unit.arpAnswers.retire(threads);
      unit.port.giveBack();
      bridges.out(spec);
      throw e;
    }
    threads.run(
        () -> {
          unit.tell(unit.state);
          threads.worker().add(unit.cable);
          unit.port.begin();
        });
    return unit;
  }

  /// Opens what the frames go through. A TAP is there afterwards, and is still to be connected.
  private Wire wire(NicSpec spec, int mtu) {
    if (spec.kind() == NicSpec.Kind.TAP) {
      return Tap.open(spec.interfaceName());
    }
    bridges.in(spec, mtu);
    try {
      String uplink = spec.interfaceName();
      return switch (spec.kind()) {
        case TAP, MACVTAP -> Tap.of(bridges.require(String.valueOf(spec.made())));
        case PACKET -> PacketSocket.open(bridges.require(uplink));
        case XDP -> XdpPort.open(bridges.require(uplink), NodeThreads.memory(XdpPort.MEMORY_BYTES));
        case VFIO -> VfioUplink.open(threads, spec.name(), uplink, this::deviceChanged);
      };
    } catch (RuntimeException e) {
      bridges.out(spec);
      throw e;
    }
  }

  /// Its present configuration.
  public NicSpec spec() {
    return spec;
  }

  /// The switch for its users; the worker's.
  public SwitchUsers outlet() {
    return users;
  }

  /// Where its frames can be captured.
  public CapturePort point() {
    return point;
  }

  /// Carrier and speed as last reported; any thread.
  public LinkState link() {
    return state;
  }

  /// Bytes of payload.
  public int mtu() {
    return mtu;
  }

  /// Its interface, its bridge or its uplink is missing; any thread.
  public boolean incomplete() {
    return incomplete;
  }

  /// Why its frames reach no other host, empty when they may; any thread.
  public String unconnected() {
    return unconnected;
  }

  /// Notes why its frames reach no other host.
  ///
  /// @param why empty when they may
  /// @return true when this has changed
  public boolean unconnected(String why) {
    boolean changed = unconnected.isEmpty() != why.isEmpty();
    unconnected = why;
    return changed;
  }

  /// Other nodes should not use it, because it is drained or has no network; any thread.
  public boolean shunned() {
    return draining || !unconnected.isEmpty();
  }

  /// No new traffic is to use it; any thread.
  public boolean draining() {
    return draining;
  }

  public void draining(boolean on) {
    draining = on;
  }

  /// Frames that the kernel has not taken yet; the worker.
  public int inFlight() {
    return port.pending();
  }

  /// An interface changed; the link monitor's thread. The worker is notified of the carrier at
  /// once.
  public void linkEvent(Link link, boolean present) {
    NicSpec now = spec;
    String changed = link.name();
    if (changed.equals(now.watched())) {
      LinkState next = stateOf(link, present);
      boolean news = next.up() != state.up();
      state = next;
      // Also when nothing changed, so that this code is warm when it matters.
      threads.worker().submit(() -> tell(next));
      if (news) {
        threads
            .events()
            .publish(new NodeEvent.LinkChanged(now.name(), changed, next.up(), present));
      }
    }
    boolean ours =
        changed.equals(now.interfaceName())
            || changed.equals(now.made())
            || changed.equals(now.uplink())
            || changed.equals(now.bridge());
    if (ours && (!present || incomplete)) {
      incomplete = true;
      threads.later(this::restore);
    }
  }

  private LinkState stateNow() {
    return spec.kind() == NicSpec.Kind.VFIO
        ? port.link()
        : stateOf(bridges.require(spec.watched()), true);
  }

  /// The link of a device that we drive ourselves changed; the worker.
  private void deviceChanged(LinkState link) {
    LinkState next = link.up() ? new LinkState(true, spec.speedMbps()) : link;
    boolean news = next.up() != state.up();
    state = next;
    users.link(next);
    if (news) {
      NodeEvent event =
          new NodeEvent.LinkChanged(spec.name(), spec.interfaceName(), next.up(), true);
      threads.later(() -> threads.events().publish(event));
    }
  }

  private LinkState stateOf(Link link, boolean present) {
    hostMac = link.mac();
    if (!present
        || !link.carrier()
        || bridges.loop(spec).filter(BridgeWiring.Loop::severed).isPresent()) {
      return LinkState.DOWN;
    }
    if (spec.speedMbps() > 0 || spec.watched().equals(spec.made())) {
      // A TAP's own speed is meaningless.
      return new LinkState(true, spec.speedMbps());
    }
    return new LinkState(true, Speeds.of(link.name()));
  }

  private void tell(LinkState next) {
    port.setLink(next);
    users.link(next);
  }

  /// Restores the TAP, the bridge and the uplink, as far as they exist. Called when an interface
  /// comes or goes, and periodically while something is missing.
  public void restore() {
    if (!incomplete) {
      return;
    }
    try {
      String made = spec.made();
      if (spec.kind() != NicSpec.Kind.VFIO
          && !spec.watched().equals(made)
          && !bridges.present(spec.watched())) {
        return;
      }
      if (made == null || !bridges.present(made) || threads.call(port::gone)) {
        if (spec.kind() == NicSpec.Kind.XDP) {
          threads.run(port::close); // an interface has one AF_XDP socket
        }
        attach(wire(spec, mtu));
      }
      bridges.in(spec, mtu);
      incomplete = false;
      LOG.info("nic {}: {} is in its place again", spec.name(), spec.watched());
    } catch (LinuxException | ConfigException e) {
      LOG.warn("nic {} is not complete yet: {}", spec.name(), e.getMessage());
    }
  }

  /// Why its uplink is kept out of the bridge, if it is; any thread.
  public Optional<BridgeWiring.Loop> loop() {
    return bridges.loop(spec);
  }

  /// How often a loop was found behind its uplink; any thread.
  public long loops() {
    return bridges.broken(spec);
  }

  /// Addresses of this host that its uplink has while it is in a bridge; any thread.
  public String stranded() {
    return bridges.stranded(spec);
  }

  /// Periodically retries what a loop prevented.
  public void look() {
    try {
      bridges.look(spec, mtu);
      filterHostUnicast();
    } catch (LinuxException | ConfigException e) {
      LOG.warn("{}: {}", this, e.getMessage());
    }
  }

  /// A `packet` NIC shares its interface with the host, whose traffic includes the fabric. The
  /// kernel leaves that out, unless a station behind the NIC's switch uses the host's address.
  private void filterHostUnicast() {
    if (port instanceof KernelPort kernel && kernel.file() instanceof PacketSocket socket) {
      boolean wanted = threads.call(() -> users.hub().contains(hostMac));
      if (wanted == socket.equals(filtered)) {
        socket.receiveHostUnicast(wanted);
        filtered = wanted ? null : socket;
      }
    }
  }

  private void attach(Wire wire) {
    UplinkPort before = port;
    if (wire instanceof FrameFile file && before instanceof KernelPort stays) {
      threads.run(
          () -> {
            stays.attach(file);
            tell(state);
          });
      filterHostUnicast();
      return;
    }
    threads.retire(memory, () -> before.outstanding() == 0);
    memory = memoryOf(wire);
    UplinkPort next = port(wire);
    port = next;
    threads.run(
        () -> {
          before.close();
          point.inner(next);
          tell(state);
          next.begin();
        });
    before.giveBack();
    filterHostUnicast();
  }

  private Wire successor(NicSpec next, int nextMtu) {
    try {
      return wire(next, nextMtu);
    } catch (LinuxException | ConfigException e) {
      incomplete = true; // its own interfaces may have been taken for the next
      throw e;
    }
  }

  /// Applies the next configuration while its users stay connected.
  ///
  /// @throws LinuxException  when the kernel refuses
  /// @throws ConfigException when the new uplink is not there
  public void change(NicSpec next, int nextMtu) {
    NicSpec before = spec;
    boolean other =
        next.kind() != before.kind() || !next.interfaceName().equals(before.interfaceName());
    boolean moved =
        other
            || !Objects.equals(next.bridge(), before.bridge())
            || !Objects.equals(next.uplink(), before.uplink())
            || next.move() != before.move();
    Wire wire = other ? successor(next, nextMtu) : null;
    spec = next;
    mtu = nextMtu;
    if (wire != null) {
      attach(wire);
    }
    if (moved) {
      bridges.in(next, nextMtu);
    } else if (!incomplete) {
      bridges.mtu(next, nextMtu);
    }
    if (next.kind() != NicSpec.Kind.VFIO) {
      linkEvent(bridges.require(next.watched()), true);
    }
  }

  /// Another MTU, since other guests are behind it now.
  public void mtu(int bytes) {
    if (bytes != mtu) {
      mtu = bytes;
      if (!incomplete) {
        bridges.mtu(spec, bytes);
      }
    }
  }

  /// Removes it; its users were removed before.
  public void close() {
    threads.run(
        () -> {
          threads.worker().remove(cable);
          // Sends the last frames of its former users.
          cable.pump();
          port.close();
        });
    UplinkPort closed = port;
    threads.retire(memory, () -> closed.outstanding() == 0);
    arpAnswers.retire(threads);
    closed.giveBack();
  }

  /// The device, if it is one that we drive ourselves; any thread.
  public Optional<VfioUplink> device() {
    return port instanceof VfioUplink device ? Optional.of(device) : Optional.empty();
  }

  /// What its frames go through, if another process can go on with it; stays owned by this.
  public Optional<Fd> wire() {
    return port instanceof KernelPort kernel ? Optional.of(kernel.file().fd()) : Optional.empty();
  }

  /// Lets frames from the network wait in the kernel, or takes them again.
  public void hold(boolean on) {
    if (port instanceof KernelPort kernel) {
      threads.run(() -> kernel.hold(on));
    }
  }

  /// On the worker: none that was read is still to be passed on.
  public boolean quiet() {
    return !(port instanceof KernelPort kernel) || kernel.quiet();
  }

  /// The port that counts, for the log.
  public Port counted() {
    return port;
  }

  @Override
  public String toString() {
    return spec.toString();
  }
}
