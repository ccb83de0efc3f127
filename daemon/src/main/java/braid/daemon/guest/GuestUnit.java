package braid.daemon.guest;

import braid.control.CaptureFile;
import braid.control.NodeEvent;
import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.datapath.SourceLock;
import braid.daemon.host.SocketReach;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.CounterText;
import braid.daemon.runtime.LinkWatch;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.CapturePort;
import braid.port.Counter;
import braid.port.Failures;
import braid.port.FaultyPort;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.vswitch.RateLimit;
import braid.ssi.vswitch.SwitchPortConfig;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guest in the running wiring: its [Attachment], and the way to the bond or NIC behind it.
///
/// ```
///   Attachment ── MepPort ── (FaultyPort) ── SourceLock ── CapturePort ── Cable ── SwitchPort
/// ```
///
/// **Thread**: the control thread, except methods marked as the worker's.
public final class GuestUnit {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final int CONTROL_FRAMES = 16;
  private static final int COPY_FRAMES = 64;

  private static final long MEGABIT = 1_000_000;

  private final NodeThreads threads;
  private final String node;
  private final ClosingStack undo = new ClosingStack(LOG);
  private final Attachment attachment;
  private final MepPort mep;
  private final SourceLock lock;
  private final CapturePort point;
  private final LinkWatch watch;
  private final BiConsumer<GuestUnit, Boolean> attached;
  private volatile GuestSpec spec;
  private volatile String refusal = "";

  /// The connection in which it was refused.
  private long refusedIn;

  /// The guest's address, configured or learned; 0 while unknown.
  private volatile long address;

  private SwitchUsers users;
  private @Nullable Cable cable;

  private GuestUnit(
      NodeThreads threads,
      int from,
      String node,
      GuestSpec spec,
      SwitchUsers users,
      BiConsumer<GuestUnit, Boolean> attached) {
    this.threads = threads;
    this.node = node;
    this.spec = spec;
    this.users = users;
    this.attached = attached;
    this.address = spec.learns() ? 0 : spec.deviceMac(node);
    this.attachment =
        new VhostAttachment(
            threads, from, spec, spec.deviceMac(node), this::mayTake, this::hangsUpOnLinkDown);
    Port port = attachment.port();
    ControlFrames control = ControlFrames.of(CONTROL_FRAMES);
    undo.own(() -> control.retire(threads));
    this.mep =
        new MepPort(
            port,
            Continuity.NODE,
            MacAddresses.of(node + "/" + spec.name() + "@" + spec.behind()),
            control.pool(),
            threads.clock());
    this.lock = new SourceLock(wrapped(mep), mep::speaking, this::learned, this::released);
    this.point = new CapturePort(lock);
    this.watch = new LinkWatch(port, this::deviceChanged);
  }

  /// A guest with a continuity check learns of the link from that, sooner than from a closed
  /// socket. A refused guest would reconnect at once and be refused again.
  private boolean hangsUpOnLinkDown() {
    return !refused() && !threads.call(mep::speaking);
  }

  /// On a worker: the guest's driver may change its address to that.
  private boolean mayTake(long mac) {
    return endOf(spec, address).allows(mac);
  }

  /// Makes the device and connects it; front-ends cannot connect yet.
  ///
  /// @param from     index of the guests' worker that gets its first pair of queues
  /// @param node     this node's name
  /// @param attached called on the control thread when the guest's driver is ready and its address
  ///                 known, and when it is gone
  /// @throws ConfigException when a file cannot be written or an address is taken
  public static GuestUnit open(
      NodeThreads threads,
      int from,
      String node,
      GuestSpec spec,
      SwitchUsers users,
      BiConsumer<GuestUnit, Boolean> attached) {
    GuestUnit unit = new GuestUnit(threads, from, node, spec, users, attached);
    try {
      unit.record();
      unit.plugIn();
      threads.run(() -> threads.worker().add(unit.watch));
    } catch (RuntimeException e) {
      unit.attachment.close();
      unit.undo.close();
      throw e;
    }
    return unit;
  }

  /// From now on front-ends can connect.
  public void start() {
    attachment.link(linkToShow(threads.call(users::link)));
    attachment.start();
  }

  /// Whether the users who may connect can reach its socket. Empty when a front-end has connected,
  /// or when the front-end makes the socket.
  public Optional<SocketReach> reach() {
    return vhost().flatMap(VhostAttachment::reach);
  }

  /// Adds the configured debugging ports between guest and switch.
  private Port wrapped(Port port) {
    Port outer = port;
    if (spec.drop() > 0) {
      int bytes = KernelPort.FRAME_BYTES;
      MemorySegment memory = NodeThreads.memory(FramePool.bytesFor(COPY_FRAMES, bytes));
      FramePool copies = new FramePool(memory, bytes, 0);
      undo.own(() -> threads.retire(memory, copies::balanced));
      FaultyPort faulty = new FaultyPort(outer, new Random(), copies);
      FaultyPort.Faults faults = new FaultyPort.Faults(spec.drop() / 100.0, 0, 0);
      faulty.inward(faults);
      faulty.outward(faults);
      LOG.warn("{}: {} % of its frames are dropped on purpose", spec, spec.drop());
      outer = faulty;
    }
    return outer;
  }

  /// Starts the configured capture file.
  private void record() {
    Path file = spec.pcap();
    if (file == null) {
      return;
    }
    try {
      undo.own(new CaptureFile(point, file));
    } catch (IOException e) {
      throw new ConfigException(
          spec.toString(),
          "pcap file " + file + " cannot be written: " + Failures.words(e),
          "Choose another");
    }
  }

  /// Its port of the switch.
  public String endName() {
    return spec.name() + "@" + spec.behind().name();
  }

  private void plugIn() {
    SwitchUsers into = users;
    try {
      threads.run(
          () -> {
            SwitchPortConfig end = endOf(spec, address);
            Cable made = new Cable(point, into.plug(endName(), end, this::linkChanged));
            into.hub().occupied(endName(), ready());
            threads.worker().add(made);
            cable = made;
          });
    } catch (IllegalArgumentException e) {
      throw new ConfigException(spec.toString(), String.valueOf(e.getMessage()), "Change one");
    }
  }

  /// On the worker: its frames wait in its queues, or go on. A refused guest has no cable.
  public void hold(boolean on) {
    if (cable != null) {
      threads.worker().remove(cable);
      if (!on) {
        threads.worker().add(cable);
      }
    }
  }

  private void unplug() {
    Cable old = cable;
    cable = null;
    if (old == null) {
      return;
    }
    threads.run(
        () -> {
          threads.worker().remove(old);
          users.unplug(endName());
        });
  }

  /// The settings of the guest's switch port.
  ///
  /// @param address of the guest, 0 while it is not known
  public static SwitchPortConfig endOf(GuestSpec spec, long address) {
    List<Long> macs = new ArrayList<>();
    if (spec.antiSpoof() && address != 0) {
      macs.add(address);
      spec.allow().stream().filter(mac -> mac != address).forEach(macs::add);
    }
    RateLimit sending =
        spec.rateMbps() == 0 ? RateLimit.NONE : RateLimit.of(spec.rateMbps() * MEGABIT);
    SwitchPortConfig end =
        SwitchPortConfig.guest(macs.stream().mapToLong(Long::longValue).toArray());
    return end.vlan(spec.vlan()).trunk(spec.vlan() == 0).limits(sending, RateLimit.NONE);
  }

  /// On the worker: the first address that a guest without a configured one uses.
  private boolean learned(long mac) {
    if (spec.learns()) {
      learnedNow(mac);
    }
    return true;
  }

  private void learnedNow(long mac) {
    try {
      users.hub().configure(endName(), endOf(spec, mac));
    } catch (IllegalArgumentException e) {
      threads.later(() -> refuse("its address is another guest's of this node: " + e.getMessage()));
      return;
    }
    address = mac;
    threads.later(() -> attached.accept(this, true));
  }

  /// On the worker: the guest has a bond of its own (`braid guest`), so the learned address
  /// means nothing.
  private void released() {
    if (spec.learns()) {
      forgetAddress();
      threads.later(() -> attached.accept(this, false));
    }
  }

  private void forgetAddress() {
    users.hub().configure(endName(), endOf(spec, 0));
    address = 0;
  }

  /// On the worker: the link behind changed.
  private void linkChanged(LinkState state) {
    // The guest's own continuity check first, because it is the fastest way.
    mep.uplink(state);
    threads.later(() -> attachment.link(linkToShow(state)));
  }

  private LinkState linkToShow(LinkState state) {
    return refused() ? LinkState.DOWN : state;
  }

  /// On the worker: its driver came or went.
  private void deviceChanged(LinkState state) {
    boolean up = state.up();
    users.hub().occupied(endName(), up);
    if (!up && spec.learns()) {
      // Another guest may follow.
      lock.open();
      users.hub().configure(endName(), endOf(spec, 0));
    }
    threads
        .events()
        .publish(
            up
                ? new NodeEvent.GuestAttached(spec.name())
                : new NodeEvent.GuestDetached(spec.name(), "the driver or its front-end left"));
    threads.later(() -> driver(up));
  }

  private void driver(boolean up) {
    settle();
    // A refused driver may only have reacted to its link going down: only another front-end can
    // bring another guest.
    if (!up && !refused()) {
      left();
    } else if (up && address != 0) {
      attached.accept(this, true);
    }
  }

  private void left() {
    attached.accept(this, false);
    refuse("");
    address = spec.learns() ? 0 : spec.deviceMac(node);
  }

  /// Ends the refusal of a guest whose front-end is gone; also called periodically, because the
  /// front-end may go long after the driver.
  public void settle() {
    if (refused() && (refusedIn == 0 || attachment.connection() != refusedIn)) {
      left();
    }
  }

  /// Applies the next configuration while the guest goes on: only parts outside the device may
  /// differ ([GuestSpec#sameDevice]).
  public void rewire(GuestSpec next, SwitchUsers other) {
    attachment.reconfigure(next);
    if (!next.equals(spec) && next.access(spec.access()).equals(spec)) {
      spec = next;
      return;
    }
    Optional<byte[]> stations = saveStations();
    unplug();
    spec = next;
    users = other;
    if (!refused()) {
      plugIn();
      stations.ifPresent(this::restoreStations);
    }
  }

  /// What its switch knows of the stations behind it; empty while it is kept off the network.
  public Optional<byte[]> saveStations() {
    return cable == null
        ? Optional.empty()
        : Optional.of(threads.call(() -> users.hub().saveStations(endName())));
  }

  /// Adds stations of [#saveStations] to its switch, and has them announced.
  ///
  /// @throws IllegalArgumentException when the bytes end too early
  public void restoreStations(byte[] saved) {
    threads.run(
        () -> {
          if (cable != null) {
            users.hub().restoreStations(endName(), saved);
          }
        });
  }

  /// Keeps the guest off the network, or allows it again. Its session stays: the refusal ends with
  /// it, or when the other owner of its address goes.
  ///
  /// @param why empty to allow it
  public void refuse(String why) {
    if (why.equals(refusal)) {
      return;
    }
    boolean before = refused();
    refusal = why;
    refusedIn = attachment.connection();
    if (!why.isEmpty()) {
      threads.events().publish(new NodeEvent.GuestRefused(spec.name(), why));
    }
    if (before == refused()) {
      return;
    }
    if (refused()) {
      unplug();
      attachment.link(LinkState.DOWN);
    } else {
      attachment.discard();
      plugIn();
      LinkState behind = threads.call(users::link);
      if (!behind.up()) {
        // A refused guest was not notified of link changes, so the server must see this as a
        // change.
        attachment.link(LinkState.UP);
        attachment.link(behind);
      }
      LOG.info("{}: is allowed on the network", spec);
    }
  }

  private boolean refused() {
    return !refusal.isEmpty();
  }

  /// Why it is kept off the network, empty when it is not; any thread.
  public String refusal() {
    return refusal;
  }

  /// The guest's address, 0 while it is not known; any thread.
  public long address() {
    return address;
  }

  /// Its present configuration; any thread.
  public GuestSpec spec() {
    return spec;
  }

  /// Its driver is ready; the worker.
  public boolean ready() {
    return point.link().up();
  }

  /// Its attachment, if that is a vhost-user socket; any thread.
  public Optional<VhostAttachment> vhost() {
    return attachment instanceof VhostAttachment vhost ? Optional.of(vhost) : Optional.empty();
  }

  /// Where its frames can be captured.
  public CapturePort point() {
    return point;
  }

  /// How often its session ended because of the front-end's faults; any thread.
  public long hungUp() {
    return vhost().map(VhostAttachment::hungUp).orElse(0L);
  }

  /// Its attachment's counters, for the log.
  public String counted() {
    List<Counter> all = new ArrayList<>(attachment.port().counters().all());
    all.addAll(attachment.counters());
    return CounterText.text(all);
  }

  /// Ends its session and removes it.
  public void close() {
    unplug();
    attachment.close();
    threads.run(() -> threads.worker().remove(watch));
    undo.close();
  }

  /// Its line at the start.
  public String describe() {
    return "guest " + spec.name() + " at " + attachment.location() + " on " + spec.behind();
  }

  @Override
  public String toString() {
    return spec.toString();
  }
}
