package braid.daemon.nic.uplink;

import braid.daemon.config.NicSpec;
import braid.daemon.host.HostView;
import braid.daemon.nic.bypass.Bypass;
import braid.daemon.nic.driver.DriverUplink;
import braid.daemon.nic.hostpath.HostAccess;
import braid.daemon.nic.queues.InterfaceQueues;
import braid.daemon.nic.queues.SendLimitControl;
import braid.daemon.nic.vtd.VfioUplink;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.kernel.net.FrameFile;
import braid.kernel.net.Wire;
import braid.nic.UplinkPort;
import braid.port.Cable;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.wrap.CapturePort;
import braid.ssi.beacon.BeaconFilter;
import braid.ssi.monitor.ArpLimiter;
import braid.ssi.monitor.ProbeBudget;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The ports between the users of a NIC and its wire. They stay while the wire is replaced.
///
/// ```
///   bond0, vm1, beta/bond0 ── Switch ── Cable ── ArpLimiter ── BeaconFilter ── CapturePort
///       ── Bypass ── HostAccess ── SendLimitControl ── the port of the wire
/// ```
/// **Thread**: the control thread, unless a method says otherwise.
public final class NicPorts {
  private static final int ARP_ANSWERS = 64;

  private final NodeThreads threads;
  private final String name;
  private final Supplier<LinkState> link;
  private final SwitchUsers users;
  private final HostAccess host;
  private final Bypass bypass;
  private final CapturePort capturePort;
  private final BeaconFilter beacons;
  private final ArpLimiter arp;
  private final Cable cable;
  private final ControlFrames arpAnswers = ControlFrames.of(ARP_ANSWERS);
  private volatile UplinkPort port;
  private InterfaceQueues queues;
  private SendLimitControl sendLimit;

  /// Makes them without a wire. Either [#start] or [#discard] follows.
  ///
  /// @param link      the NIC's present link, asked on the worker
  /// @param borrowing see [ProtectedBridge#borrowing]
  NicPorts(
      NodeThreads threads,
      NicInterfaces bridges,
      String name,
      Supplier<LinkState> link,
      BooleanSupplier borrowing) {
    this.threads = threads;
    this.name = name;
    this.link = link;
    this.queues = absent();
    this.port = queues.port();
    this.sendLimit = new SendLimitControl(threads, queues);
    Switch hub = new Switch(name + "/switch", SwitchConfig.NIC, threads.clock());
    this.host = new HostAccess(threads, hub, port);
    this.bypass = new Bypass(threads, bridges, host.path(), borrowing);
    this.capturePort = new CapturePort(bypass.port());
    this.users = new SwitchUsers(hub, host.path()::local);
    this.beacons = new BeaconFilter(capturePort);
    this.arp = new ArpLimiter(beacons, arpAnswers.pool(), threads.clock());
    this.cable = new Cable(hub.uplink(), arp);
  }

  private InterfaceQueues absent() {
    return new InterfaceQueues(threads, new AbsentPort(name), MemorySegment.NULL);
  }

  /// Lets the worker move their frames.
  void start() {
    threads.run(() -> threads.worker().add(cable));
  }

  /// Frees ports that were never started, and have no wire.
  void discard() {
    arpAnswers.retire(threads);
  }

  /// The switch for its users; the worker's.
  SwitchUsers switchUsers() {
    return users;
  }

  /// What keeps beacons from its users; the worker's.
  public BeaconFilter beacons() {
    return beacons;
  }

  /// The ARP probes that may still be sent; the worker's.
  public ProbeBudget arpBudget() {
    return arp.budget();
  }

  /// Where the frames can be captured.
  public CapturePort capturePort() {
    return capturePort;
  }

  /// The way of other nodes' frames around the NIC's bridge.
  public Bypass bypass() {
    return bypass;
  }

  /// The guests' way to the host.
  public HostAccess host() {
    return host;
  }

  /// The port that counts; any thread.
  public Port counted() {
    return port;
  }

  /// Frames that the kernel has not taken yet; the worker.
  public int inFlight() {
    return port.pending();
  }

  /// The device, if it is a PCI function that we drive ourselves; any thread.
  public Optional<VfioUplink> device() {
    return port instanceof VfioUplink device ? Optional.of(device) : Optional.empty();
  }

  /// What the frames go through, if another process can go on with it; stays owned by this.
  public Optional<FrameFile> wire() {
    return queues.file();
  }

  /// Whether every frame that was read has been passed on.
  public boolean quiet() {
    return queues.quiet();
  }

  /// Whether the interface of the wire was deleted.
  boolean gone() {
    return threads.call(port::gone);
  }

  /// Tells the wire's port and the users the link; the worker.
  void tell(LinkState next) {
    port.setLink(next);
    users.link(next);
  }

  /// Sets the MTU to which frames that the NIC has merged are cut.
  void receiveMtu(int bytes) {
    queues.receiveMtu(bytes);
  }

  /// Lets the limit of unsent bytes follow the host.
  void limitSending(NicSpec spec, HostView now) {
    sendLimit.update(spec, now);
  }

  /// Replaces the wire, and owns the new one.
  ///
  /// @param held see [#hold]
  void attach(Wire wire, boolean held) {
    sendLimit.lift();
    if (queues.attach(wire)) {
      threads.run(() -> tell(link.get()));
    } else if (wire instanceof DriverUplink device) {
      replace(new InterfaceQueues(threads, device, device.memory()), held);
    } else {
      replace(new InterfaceQueues(threads, name, wire, true), held);
    }
  }

  /// Closes the wire and the ways beside it; frames are dropped until the next [#attach].
  void detach(boolean held) {
    host.close();
    bypass.close();
    replace(absent(), held);
  }

  /// Closes a wire that has to go before its successor can be opened.
  void closeWire() {
    threads.run(port::close);
    port.giveBack();
  }

  private void replace(InterfaceQueues next, boolean held) {
    InterfaceQueues before = queues;
    sendLimit.lift();
    sendLimit = new SendLimitControl(threads, next);
    queues = next;
    port = next.port();
    hold(held);
    threads.run(() -> {
      before.port().close();
      host.path().attach(sendLimit.port());
      users.hub().feed(sendLimit.port(), true);
      tell(link.get());
      port.begin();
    });
    before.retire();
  }

  /// Lets frames from the network wait in the kernel, or takes them again.
  void hold(boolean on) {
    if (on) {
      sendLimit.lift();
      bypass.suspend();
    }
    queues.hold(on);
  }

  /// Sends the last frames of the former users, and frees everything.
  void close() {
    sendLimit.lift();
    host.close();
    bypass.close();
    threads.run(() -> {
      threads.worker().remove(cable);
      while (cable.pump() > 0 && users.hub().uplink().arm()) {
        threads.ring().poll();
      }
      users.hub().discard();
      port.close();
    });
    queues.retire();
    arpAnswers.retire(threads);
  }
}
