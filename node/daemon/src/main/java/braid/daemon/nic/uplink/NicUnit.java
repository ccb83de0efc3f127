package braid.daemon.nic.uplink;

import braid.control.NodeEvent;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.AutoUplink;
import braid.daemon.host.HostView;
import braid.daemon.host.LastGateway;
import braid.daemon.host.Preflight;
import braid.daemon.host.Speeds;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.queues.InterfaceQueues;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.kernel.LinuxException;
import braid.kernel.net.FrameFile;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.kernel.net.Wire;
import braid.kernel.net.XdpSocket;
import braid.port.Clock;
import braid.port.LinkState;
import braid.port.text.ShellWord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A NIC of this node in the running wiring. It opens the wire of its [NicType] for its [NicPorts],
/// and follows the host's interfaces.
///
/// **A NIC that vanishes** (USB pulled, interface deleted) loses its carrier and stays: bonds use
/// their other members. When the interface is back it is put into its bridge again; a deleted TAP
/// is made again, and so is the socket of one that was deleted. **A NIC that cannot be opened**
/// when the node starts waits in the same way, with an [AbsentPort]. [NicState] lists the states.
///
/// **Thread**: the control thread, except [#linkEvent] and methods marked as the worker's.
public final class NicUnit {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private static final int EPERM = 1;

  /// An attempt that fails sets interfaces up and down, so it is not repeated at once.
  private static final long RETRY_NANOS = 10_000_000_000L;

  private final NodeThreads threads;
  private final NicInterfaces bridges;
  private final NicPorts ports;
  private final NicUsage usage = new NicUsage();

  private AutoUplink auto = new AutoUplink();

  /// It may have been `auto` before this process started.
  private boolean wasAuto = true;

  private NodeConfig config;

  /// As in [#config].
  private NicSpec configured;

  /// With the interfaces in use, which differ from the configured ones only for `auto`.
  private volatile NicSpec spec;

  private final AtomicReference<NicState> phase = new AtomicReference<>(NicState.WAITING);
  private volatile String obstacle = "";
  private long retryAt = Clock.SYSTEM.nanos();
  private volatile boolean held;
  private volatile LinkState state = LinkState.DOWN;
  private volatile @Nullable ProtectedBridge bridge;
  private volatile int mtu;

  private NicUnit(NodeThreads threads, NicInterfaces bridges, NicSpec spec, NodeConfig config) {
    this.threads = threads;
    this.bridges = bridges;
    this.config = config;
    this.configured = spec;
    this.spec = spec;
    this.mtu = config.mtuOf(spec);
    this.ports = new NicPorts(threads, bridges, spec.name(), this::link, this::borrowing);
  }

  /// Connects it with the host's interfaces, and with a switch that has no user yet.
  ///
  /// @param spec one of `config`, which [Preflight] has checked
  /// @throws LinuxException  when the kernel refuses; nothing is left then
  /// @throws ConfigException when the uplink is not there; nothing is left then
  public static NicUnit open(
      NodeThreads threads, NicInterfaces bridges, NicSpec spec, NodeConfig config) {
    NicUnit unit = new NicUnit(threads, bridges, spec, config);
    try {
      unit.resolve();
      unit.connect(Optional.empty());
    } catch (RuntimeException e) {
      unit.ports.discard();
      throw e;
    }
    unit.ports.start();
    return unit;
  }

  /// The same for a node that starts: a NIC that cannot be opened waits until it can.
  ///
  /// @param inherited from the node that this one replaces; its frames wait until [#hold] ends
  /// @param former    the interface or bridge on which that node has this NIC
  /// @throws LinuxException when this process lacks the rights; nothing is left then
  public static NicUnit openOrWait(
      NodeThreads threads,
      NicInterfaces bridges,
      NicSpec spec,
      NodeConfig config,
      Function<NicSpec, Optional<FrameFile>> inherited,
      Optional<String> former) {
    NicUnit unit = new NicUnit(threads, bridges, spec, config);
    unit.auto.starting(former, () -> threads.host().current().addresses());
    try {
      unit.resolve();
      Optional<FrameFile> wire = inherited.apply(unit.spec);
      unit.held = wire.isPresent();
      if (wire.isEmpty()) {
        Preflight.checkNic(config, unit.spec);
      }
      unit.connect(wire);
    } catch (LinuxException | ConfigException e) {
      // With the capability, EPERM is about one device, and the other NICs may work.
      if (e instanceof LinuxException refusal
          && refusal.errno() == EPERM
          && !Preflight.mayMakeInterfaces()) {
        throw e;
      }
      unit.note(e);
    }
    unit.ports.start();
    return unit;
  }

  private NicSpec resolved(NicSpec nic, NodeConfig in) {
    return nic.auto() ? auto.resolve(nic, in, bridges.links(), nic.toString()) : nic;
  }

  /// Only an interface that is in use is saved, so a refused change leaves the file as it was.
  private void saveChoice() {
    if (configured.auto()) {
      auto.save(configured, config);
    } else if (wasAuto) {
      AutoUplink.forget(configured, config);
    }
    wasAuto = configured.auto();
  }

  /// See [AutoUplink#gateway]; empty unless it is `auto`.
  public Optional<LastGateway> lastGateway() {
    return configured.auto() ? auto.gateway() : Optional.empty();
  }

  /// Notes the gateway that answers it now.
  public void gatewayAnswers(LastGateway gateway) {
    if (configured.auto()) {
      auto.saveGateway(gateway, configured, config);
    }
  }

  /// Whether the interface that `auto` has chosen could not be saved; [#restore] tries again.
  public boolean choiceUnsaved() {
    return configured.auto() && auto.unsaved();
  }

  private void resolve() {
    spec = resolved(configured, config);
    mtu = config.mtuOf(spec);
  }

  /// Ends the waiting; after a failure nothing is left on the host.
  private void connect(Optional<FrameFile> inherited) {
    try {
      Wire wire = inherited.isPresent() ? inherited.get() : wire(spec, mtu);
      try {
        bridges.connect(spec, mtu);
      } catch (RuntimeException e) {
        wire.queues().forEach(Wire::close);
        throw e;
      }
      attach(wire);
    } catch (RuntimeException e) {
      retryAt = Clock.SYSTEM.nanos() + RETRY_NANOS;
      disconnect();
      throw e;
    }
    phase.set(NicState.OPEN);
    obstacle = "";
    saveChoice();
    readLink();
    refresh();
  }

  /// Gives its interfaces back, and waits.
  private void disconnect() {
    synchronized (this) {
      phase.set(NicState.WAITING);
      state = LinkState.DOWN;
    }
    ports.detach(held);
    bridges.disconnect(spec);
  }

  private void note(RuntimeException why) {
    String message = String.valueOf(why.getMessage());
    String text = message.startsWith(spec + ": ") ? message : spec + ": " + message;
    if (!text.equals(obstacle)) {
      obstacle = text;
      LOG.warn("{}", text);
    }
  }

  /// Opens what the frames go through. A TAP is there afterwards, and is still to be connected.
  private Wire wire(NicSpec spec, int mtu) {
    int queues = InterfaceQueues.wanted(threads);
    return NicType.of(spec)
        .open(new NicType.Opener(threads, bridges, mtu, queues, this::deviceChanged));
  }

  /// Its present configuration, with the interfaces that `auto` has found.
  public NicSpec spec() {
    return spec;
  }

  /// The type of [#spec]; any thread.
  public NicType type() {
    return NicType.of(spec);
  }

  /// The ports between its users and its wire; any thread.
  public NicPorts ports() {
    return ports;
  }

  /// What others have noted about its use; any thread.
  public NicUsage usage() {
    return usage;
  }

  /// The switch for its users; the worker's.
  public SwitchUsers switchUsers() {
    return ports.switchUsers();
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
    return phase.get() != NicState.OPEN;
  }

  /// It has no interface open, so there is nothing to hand over; any thread.
  public boolean waiting() {
    return phase.get() == NicState.WAITING;
  }

  /// Why it cannot be used, with the remedy; empty when nothing is known against it. Any thread.
  public String obstacle() {
    NicSpec now = spec;
    return obstacle.isEmpty() && withoutLanPort(now)
        ? now
            + ": the bridge of the default route, "
            + now.bridge()
            + ", has no port to the LAN. See 'ip link show master "
            + ShellWord.of(String.valueOf(now.bridge()))
            + "'"
        : obstacle;
  }

  private static boolean withoutLanPort(NicSpec nic) {
    return nic.auto() && nic.bridge() != null && nic.uplink() == null;
  }

  /// The protected bridge that its frames go through, or null; any thread.
  public @Nullable ProtectedBridge bridge() {
    return bridge;
  }

  /// Sets that bridge.
  public void bridge(@Nullable ProtectedBridge next) {
    bridge = next;
  }

  /// See [ProtectedBridge#borrowing]; any thread.
  public boolean borrowing() {
    ProtectedBridge through = bridge;
    return through != null && through.borrowing();
  }

  /// An interface changed; the link monitor's thread. The worker is notified of the carrier at
  /// once.
  public void linkEvent(Link link, boolean present) {
    NicSpec now = spec;
    String changed = link.name();
    boolean news = changed.equals(now.watched()) && carrier(link, present);
    if (news) {
      threads.events().publish(new NodeEvent.LinkChanged(now.name(), changed, state.up(), present));
    }
    boolean ours =
        changed.equals(now.interfaceName())
            || changed.equals(now.made())
            || changed.equals(now.uplink())
            || changed.equals(now.bridge());
    if (ours && !present) {
      lostInterface();
    }
    if (ours && (incomplete() || ((news || detached(now, link)) && now.auto()))) {
      threads.after(TimeUnit.NANOSECONDS.toMillis(threads.background().delay()), this::restore);
    }
  }

  /// Whether this is the NIC's own TAP or macvtap, and another program has set it down or taken it
  /// out of its bridge. `ifreload` does both, one after the other. A TAP without a bridge or an
  /// uplink is the operator's to set down, and its NIC then has no carrier.
  private static boolean detached(NicSpec nic, Link link) {
    boolean unbridged = nic.bridge() != null && link.master() == 0;
    boolean down = !link.up() && (nic.bridge() != null || !link.name().equals(nic.watched()));
    return link.name().equals(nic.made()) && (unbridged || down);
  }

  /// Tells the worker the state of the watched interface.
  ///
  /// @return whether the link went up or down
  private synchronized boolean carrier(Link link, boolean present) {
    LinkState next = waiting() ? LinkState.DOWN : stateOf(link, present);
    boolean news = next.up() != state.up();
    if (news && !next.up()) {
      threads.background().defer();
    }
    state = next;
    // Also when nothing changed, so that this code is warm when it matters.
    threads.worker().submit(() -> ports.tell(next));
    return news;
  }

  /// Takes the link of a port that was just opened. The lock keeps a newer report of the link
  /// monitor from being overwritten.
  private void readLink() {
    synchronized (this) {
      state =
          type().hasInterface()
              ? bridges.find(spec.watched()).map(link -> stateOf(link, true)).orElse(LinkState.DOWN)
              : ports.counted().link();
    }
    threads.run(() -> ports.tell(state));
  }

  /// The link of a device that we drive ourselves changed; the worker.
  private void deviceChanged(LinkState link) {
    LinkState next = link.up() ? new LinkState(true, spec.speedMbps()) : link;
    boolean news = next.up() != state.up();
    state = next;
    switchUsers().link(next);
    if (news) {
      NodeEvent event =
          new NodeEvent.LinkChanged(spec.name(), spec.interfaceName(), next.up(), true);
      threads.later(() -> threads.events().publish(event));
    }
  }

  private LinkState stateOf(Link link, boolean present) {
    if (!present
        || !link.carrier()
        || withoutLanPort(spec)
        || bridges.loop(spec).filter(NicInterfaces.Loop::severed).isPresent()) {
      return LinkState.DOWN;
    }
    if (spec.speedMbps() > 0 || spec.watched().equals(spec.made())) {
      // A TAP's own speed is meaningless.
      return new LinkState(true, spec.speedMbps());
    }
    return new LinkState(true, Speeds.of(link.name()));
  }

  /// Opens a NIC that waits, follows the interface of `auto`, and restores the TAP, the bridge
  /// and the uplink, as far as they exist. Called when the host has changed, and once a second
  /// while it is not [NicState#OPEN].
  public void restore() {
    try {
      switch (phase.get()) {
        case WAITING -> retry();
        case OPEN, INCOMPLETE -> {
          if (configured.auto()) {
            followChoice();
          }
          if (threads.host().current().links().stream().anyMatch(link -> detached(spec, link))) {
            lostInterface();
          }
          if (phase.get() == NicState.INCOMPLETE) {
            repair();
          }
        }
        case CLOSED -> {}
      }
    } catch (LinuxException | ConfigException e) {
      note(e);
    }
  }

  /// Any thread.
  private void lostInterface() {
    phase.compareAndSet(NicState.OPEN, NicState.INCOMPLETE);
  }

  private void retry() {
    if (Clock.SYSTEM.nanos() - retryAt < 0) {
      return;
    }
    resolve();
    Preflight.checkNic(config, spec);
    held = false;
    connect(Optional.empty());
    LOG.info("{}: uses {} now", spec, spec.watched());
  }

  private void followChoice() {
    try {
      NicSpec next = resolved(configured, config);
      if (!next.equals(spec)) {
        move(next, config.mtuOf(next));
        LOG.info("{}: uses {} now", spec, spec.watched());
      }
      saveChoice();
    } catch (LinuxException | ConfigException e) {
      disconnect();
      throw e;
    }
  }

  private void repair() {
    String made = spec.made();
    if (type().hasInterface() && !spec.watched().equals(made) && !bridges.present(spec.watched())) {
      return;
    }
    if (made == null || !bridges.present(made) || ports.gone()) {
      if (type().closesBeforeReopening()) {
        ports.closeWire();
      }
      attach(wire(spec, mtu));
    }
    bridges.connect(spec, mtu);
    phase.set(NicState.OPEN);
    obstacle = "";
    refresh();
    LOG.info("nic {}: {} is in its place again", spec.name(), spec.watched());
  }

  /// Why its uplink is kept out of the bridge, if it is; any thread.
  public Optional<NicInterfaces.Loop> loop() {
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

  private void refresh() {
    HostSnapshot now = threads.host().current();
    refresh(new HostView(now.links(), now.addresses(), List.of()));
  }

  /// Retries what a loop prevented, and follows the host; periodically, and after a change.
  ///
  /// @param now the host's present interfaces and addresses
  public void refresh(HostView now) {
    try {
      bridges.look(spec, mtu);
      if (phase.get().connected()) {
        followHost(now);
      }
      if (phase.get().connected() && !held) {
        ports.limitSending(spec, now);
        ProtectedBridge through = bridge;
        ports
            .bypass()
            .update(spec, config, through != null && through.beaconMac(this) != 0, now.links());
      }
    } catch (LinuxException | ConfigException e) {
      LOG.warn("{}: {}", this, e.getMessage());
    }
  }

  private void followHost(HostView now) {
    PacketSocket socket =
        ports.wire().orElse(null) instanceof PacketSocket packets ? packets : null;
    // Linux turns LRO off for the ports of a bridge, so a TAP gets no frames that a NIC has merged.
    boolean tap = type() instanceof NicType.TapNic;
    ports.receiveMtu(
        now.links().stream()
            .filter(link -> !tap && link.name().equals(spec.watched()))
            .mapToInt(Link::mtu)
            .findFirst()
            .orElse(Integer.MAX_VALUE));
    ports.host().update(spec, config, socket, state.up(), now);
  }

  private void attach(Wire wire) {
    if (wire instanceof XdpSocket) {
      LOG.info("{}: {}", spec, wire); // says whether frames are copied
    }
    ports.attach(wire, held);
  }

  private Wire successor(NicSpec next, int nextMtu) {
    try {
      return wire(next, nextMtu);
    } catch (LinuxException | ConfigException e) {
      lostInterface(); // its own interfaces may have been taken for the next
      throw e;
    }
  }

  /// Applies the next configuration while its users stay connected.
  ///
  /// @param next one of `nextConfig`
  /// @throws LinuxException  when the kernel refuses
  /// @throws ConfigException when the new uplink is not there
  public void change(NicSpec next, NodeConfig nextConfig) {
    if (!configured.auto()) {
      auto = new AutoUplink();
    }
    if (waiting()) {
      spec = next;
      retryAt = Clock.SYSTEM.nanos();
    } else if (!next.auto() || !configured.auto()) {
      NicSpec found = resolved(next, nextConfig);
      move(found, nextConfig.mtuOf(found));
    }
    configured = next;
    config = nextConfig;
    saveChoice();
    restore();
  }

  private void move(NicSpec next, int nextMtu) {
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
      bridges.connect(next, nextMtu);
    } else if (!incomplete()) {
      bridges.mtu(next, nextMtu);
    }
    if (type().hasInterface()) {
      bridges.find(next.watched()).ifPresent(link -> linkEvent(link, true));
    }
    refresh();
  }

  /// The rest of the configuration has changed: other guests may be behind it, with another MTU.
  public void updateMtu(NodeConfig nextConfig) {
    config = nextConfig;
    int bytes = nextConfig.mtuOf(spec);
    if (bytes != mtu) {
      mtu = bytes;
      if (!incomplete()) {
        bridges.mtu(spec, bytes);
      }
    }
  }

  /// Removes it; its users were removed before.
  public void close() {
    phase.set(NicState.CLOSED);
    ports.close();
  }

  /// Lets frames from the network wait in the kernel, or takes them again.
  public void hold(boolean on) {
    held = on;
    if (!on && (bridge != null || spec.auto())) {
      threads.later(this::refresh);
    }
    ports.hold(on);
  }

  @Override
  public String toString() {
    return spec.toString();
  }
}
