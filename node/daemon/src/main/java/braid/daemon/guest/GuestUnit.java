package braid.daemon.guest;

import braid.control.CaptureFile;
import braid.control.NodeEvent;
import braid.daemon.config.ConfigException;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.host.SocketReach;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.CounterText;
import braid.daemon.runtime.LinkWatch;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.kernel.Fd;
import braid.nic.KernelPort;
import braid.port.Counter;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.text.Failures;
import braid.port.wrap.CapturePort;
import braid.port.wrap.FaultyPort;
import braid.ssi.guard.AddressConflict;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.view.NicList;
import braid.ssi.view.ViewPort;
import braid.ssi.vswitch.RateLimit;
import braid.ssi.vswitch.SwitchPortConfig;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guest in the running wiring: its [Attachment], and the way to the bond or NIC behind it.
///
/// ```
///   Attachment ─ ViewPort ─ MepPort ─ (FaultyPort) ─ CapturePort ─ Cable ─ GuardPort ─ SwitchPort
/// ```
///
/// Each device of a per-NIC or transparent guest is a unit of its own. Its [DeviceRole] adds the
/// ports that such a device needs.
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
  private final ViewPort view;
  private final MepPort mep;
  private final SourceAddresses addresses;
  private final CapturePort capturePort;
  private final GuestPump pump;
  private final SwitchConnection connection;
  private final DeviceRole.Parts parts;
  private final BiConsumer<GuestUnit, Boolean> attached;

  /// Requests a call of [#followWorker], which a guest can cause at any rate.
  private final CoalescedTask settleSoon;

  private volatile GuestSpec spec;
  private volatile DeviceRole role;
  private volatile String refusal = "";

  /// Why it got no address from its frames; empty otherwise.
  private volatile String conflict = "";

  /// The connection in which it was refused.
  private long refusedIn;

  /// The guest's address, configured or learned; 0 while unknown.
  private volatile long address;

  /// The address that `attached` was told of; 0 for none.
  private long reported;

  /// Another process takes it over: its queues stop, but its driver stays.
  private volatile boolean departing;

  /// The connection for which [#keepsCarrier] was read.
  private long markReadIn;

  /// See [#leadsTo()]; empty while it leads to its own NIC.
  private volatile String substitute = "";

  private volatile boolean withheld;
  private volatile boolean showsLink;
  private volatile boolean checksElsewhere;
  private boolean keepsCarrier;
  private boolean closed;
  private SwitchUsers users;

  private GuestUnit(
      NodeThreads threads,
      int from,
      String node,
      GuestSpec spec,
      SwitchUsers users,
      DeviceGroups groups,
      BiConsumer<GuestUnit, Boolean> attached,
      Function<String, Optional<Fd>> inherited) {
    this.threads = threads;
    this.settleSoon = new CoalescedTask(threads, this::followWorker);
    this.node = node;
    this.spec = spec;
    this.users = users;
    this.attached = attached;
    this.address = spec.learns() ? 0 : spec.deviceMac(node);
    this.attachment =
        spec.vhost()
            ? new VhostAttachment(
                threads, from, spec, spec.deviceMac(node), this::mayTake, this::hangsUpOnLinkDown)
            : new KernelAttachment(threads, spec, spec.deviceMac(node), inherited);
    Port port = attachment.port();
    ControlFrames control = ControlFrames.of(CONTROL_FRAMES);
    undo.own(() -> control.retire(threads));
    long own = controlMac();
    this.view = new ViewPort(port, own, threads.clock());
    this.mep = new MepPort(view, Continuity.NODE, own, control.pool(), threads.clock());
    this.addresses =
        new SourceAddresses(threads.addresses(), new AddressUser(), spec.deviceMac(node), own);
    this.capturePort = new CapturePort(wrapped(mep));
    this.pump = new GuestPump(port, new LinkWatch(port, this::deviceChanged));
    this.connection = new SwitchConnection(addresses, threads.clock(), this::linkChanged);
    this.parts =
        new DeviceRole.Parts(
            node,
            port,
            view,
            addresses,
            connection,
            groups,
            own,
            threads.clock(),
            this::ready,
            () -> departing);
    this.role = DeviceRole.of(spec, parts);
    view.onList(pump::wake);
  }

  private long controlMac() {
    return MacAddresses.of(node + "/" + spec.name() + "@" + spec.behind());
  }

  private final class AddressUser implements SourceAddresses.Guest {
    @Override
    public boolean ready() {
      return GuestUnit.this.ready();
    }

    @Override
    public boolean bonds() {
      return mep.speaking();
    }

    @Override
    public int machine() {
      return attachment.machine();
    }

    @Override
    public void changed() {
      settleSoon.run();
    }
  }

  /// A guest with a continuity check learns of the link from that, sooner than from a closed
  /// socket. A refused guest would reconnect at once and be refused again.
  private boolean hangsUpOnLinkDown() {
    return !refused() && !checksElsewhere && !threads.call(mep::speaking);
  }

  /// Tells whether its guest runs a continuity check on any of its devices. A device that was hung
  /// up before its own check began may then connect again, and is told of its link by that check.
  public void guestChecks(boolean any) {
    checksElsewhere = any;
  }

  /// On a worker: the guest's driver may change its address to that.
  private boolean mayTake(long mac) {
    return addresses.settings().allows(mac) || DeviceRole.sharedAddresses(spec).contains(mac);
  }

  /// Makes the device and connects it; front-ends cannot connect yet.
  ///
  /// @param from     index of the guests' worker that gets its first pair of queues
  /// @param node     this node's name
  /// @param groups   of this node's per-NIC guests
  /// @param attached called on the control thread when the guest's driver is ready and its address
  ///                 known, and when it is gone
  /// @param inherited gives descriptors of the node that this one replaces
  /// @throws ConfigException when a file cannot be written or an address is taken
  public static GuestUnit open(
      NodeThreads threads,
      int from,
      String node,
      GuestSpec spec,
      SwitchUsers users,
      DeviceGroups groups,
      BiConsumer<GuestUnit, Boolean> attached,
      Function<String, Optional<Fd>> inherited) {
    GuestUnit unit = new GuestUnit(threads, from, node, spec, users, groups, attached, inherited);
    try {
      unit.record();
      unit.configure(unit.role, spec);
      unit.plugIn();
      threads.run(() -> {
        threads.addresses().add(unit.addresses);
        threads.worker().add(unit.pump, unit.pump.sleeper());
      });
    } catch (RuntimeException e) {
      unit.attachment.close();
      unit.undo.close();
      throw e;
    }
    return unit;
  }

  /// From now on front-ends can connect.
  public void start() {
    attachment.link(linkToShow(threads.call(this::linkBehind)));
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
      undo.own(new CaptureFile(capturePort, file));
    } catch (IOException e) {
      throw new ConfigException(
          spec.toString(),
          "pcap file " + file + " cannot be written: " + Failures.words(e),
          "Choose another");
    }
  }

  /// Its port of the switch.
  public String endName() {
    return role.portName(spec);
  }

  /// False if it uses the switch port of its guest's first device; any thread.
  public boolean hasOwnPort() {
    return !(role instanceof DeviceRole.AddedShared);
  }

  /// Its source addresses, which are the worker's.
  public SourceAddresses addresses() {
    return addresses;
  }

  /// The name of the guest that a device belongs to: `vm1` for `vm1:2`.
  public static String guestName(GuestSpec device) {
    int end = device.name().indexOf(':');
    return end < 0 ? device.name() : device.name().substring(0, end);
  }

  private void configure(DeviceRole nextRole, GuestSpec next) {
    changeSwitch(() -> {
      nextRole.configure(next);
      addresses.reserve(DeviceRole.sharedAddresses(next));
      role = nextRole;
    });
  }

  private void plugIn() {
    changeSwitch(
        () -> pump.connect(capturePort, role.connect(spec, users), spec.perNic().transparent()));
  }

  private void changeSwitch(Runnable change) {
    try {
      threads.run(change::run);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(spec.toString(), String.valueOf(e.getMessage()), "Change one");
    }
  }

  /// On the worker: its frames wait in its queues, or go on. A refused guest has no cable.
  public void hold(boolean on) {
    pump.hold(on);
  }

  private void unplug() {
    threads.run(() -> {
      pump.disconnect();
      role.disconnect();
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
    return endOf(spec, macs);
  }

  /// The settings of the guest's switch port with these addresses.
  static SwitchPortConfig endOf(GuestSpec spec, List<Long> macs) {
    RateLimit sending =
        spec.rateMbps() == 0 ? RateLimit.NONE : RateLimit.of(spec.rateMbps() * MEGABIT);
    SwitchPortConfig end =
        SwitchPortConfig.guest(macs.stream().mapToLong(Long::longValue).toArray());
    return end.vlan(spec.vlan()).trunk(spec.trunk()).limits(sending, RateLimit.NONE);
  }

  /// On the worker: the link behind changed.
  private void linkChanged(LinkState behind) {
    LinkState state = withheld ? LinkState.DOWN : behind;
    showsLink = state.up();
    // The guest's own continuity check first, because it is the fastest way.
    mep.uplink(state);
    pump.wake();
    if (!state.up()) {
      role.linkLost();
    }
    threads.later(() -> attachment.link(linkToShow(state)));
  }

  /// On the worker.
  private LinkState linkBehind() {
    return withheld ? LinkState.DOWN : users.link();
  }

  /// Whether the guest is told that this device has a link; any thread.
  public boolean showsLink() {
    return showsLink;
  }

  /// While this is on, the guest sees no link on this device, whatever is behind it.
  public void withholdLink(boolean on) {
    if (on != withheld) {
      threads.run(() -> {
        withheld = on;
        if (pump.connected()) {
          linkChanged(users.link());
        }
      });
    }
  }

  private LinkState linkToShow(LinkState state) {
    if (refused()) {
      return LinkState.DOWN;
    }
    return !state.up() && CarrierMark.isSet(spec) ? LinkState.UP : state;
  }

  /// Whether its present machine keeps its carrier when no uplink is left.
  public boolean keepsCarrier() {
    long now = attachment.connection();
    if (now != markReadIn) {
      markReadIn = now;
      keepsCarrier = now != 0 && CarrierMark.isSet(spec);
    }
    return keepsCarrier;
  }

  /// On the worker: its driver came or went.
  private void deviceChanged(LinkState state) {
    boolean up = state.up();
    // A refused driver may only have reacted to its link going down: only another front-end can
    // bring another guest.
    boolean left = !up && !refused() && !departing;
    if (left) {
      // This may hand stations to another device, and a port without a guest has none.
      role.driverLeft();
    }
    // In a takeover it still receives the frames that are under way.
    connection.occupied(up || departing);
    if (left) {
      addresses.forget();
    }
    threads
        .events()
        .publish(
            up
                ? new NodeEvent.GuestAttached(spec.name())
                : new NodeEvent.GuestDetached(spec.name(), "the driver or its front-end left"));
    settleSoon.run();
  }

  /// What the worker knows of the guest.
  private record Seen(boolean ready, long learned, long lost, String conflict) {}

  /// Once a second. No event tells that a refused guest's front-end has gone, which may be long
  /// after its driver. Other guests cost the worker nothing here.
  public void settle() {
    if (refused()) {
      followWorker();
    }
  }

  /// Follows what has happened on the worker: reports the guest's address, and ends the refusal of
  /// a guest whose front-end is gone.
  private void followWorker() {
    if (closed || (refused() && refusedIn != 0 && attachment.connection() == refusedIn)) {
      return;
    }
    if (refused()) {
      threads.run(addresses::forget);
      report(0);
      refuse("");
    }
    Seen seen =
        threads.call(
            () -> new Seen(ready(), addresses.address(), addresses.lost(), conflictText()));
    address = spec.learns() ? seen.learned : spec.deviceMac(node);
    // A guest that gave its claim up for a frame of its clone would leave the address to the clone.
    long claimed = address == 0 && seen.lost == reported ? reported : address;
    report(seen.ready ? claimed : 0);
    if (!seen.conflict.isEmpty() && !seen.conflict.equals(conflict)) {
      threads.events().publish(new NodeEvent.GuestRefused(spec.name(), seen.conflict));
    }
    conflict = seen.conflict;
  }

  private void report(long mac) {
    if (reported != 0 && reported != mac) {
      reported = 0;
      attached.accept(this, false);
    }
    if (reported != mac) {
      reported = mac;
      attached.accept(this, true);
    }
  }

  private String conflictText() {
    AddressConflict why = addresses.conflict();
    return why == null
        ? ""
        : "MAC address %s belongs to %s. Give the guest another one"
            .formatted(MacAddresses.text(addresses.refused()), why.owner());
  }

  /// Whether [#rewire] can apply `next`: only parts outside the device differ, or a guest on a
  /// socket gets a `mac` for the first time, as it must together with `allow`.
  public boolean canRewire(GuestSpec next) {
    if (spec.mac() != 0 || next.mac() == 0 || !spec.vhost() || refused()) {
      return spec.sameDevice(next);
    }
    Map<String, String> mac = Map.of("mac", MacAddresses.text(next.mac()));
    return spec.with(Field.ofTexts(toString(), toString(), mac)).sameDevice(next);
  }

  /// Applies the next configuration while the guest goes on; only if [#canRewire].
  public void rewire(GuestSpec next, SwitchUsers other) {
    attachment.reconfigure(next);
    if (!keepsNic(next)) {
      substitute = "";
      withheld = false;
    }
    Optional<byte[]> stations = Optional.empty();
    boolean sameRole = DeviceRole.same(spec, next);
    if (other != users || !sameRole) {
      stations = saveStations();
      unplug();
    }
    configure(sameRole ? role : DeviceRole.of(next, parts), next);
    spec = next;
    users = other;
    vhost().ifPresent(vhost -> vhost.server().offer(next.deviceMac(node)));
    if (!next.learns()) {
      address = next.deviceMac(node);
    }
    if (!pump.connected() && !refused()) {
      plugIn();
      stations.ifPresent(this::restoreStations);
    }
    settleSoon.run();
  }

  /// Connects a device of a per-NIC guest to another NIC. It keeps the addresses that it holds.
  ///
  /// @param nic   its name in the cluster
  /// @param other the switch before that NIC
  public void leadTo(String nic, SwitchUsers other) {
    substitute = nic.equals(dedicatedNic()) ? "" : nic;
    users = other;
    // In one turn of the worker, so that no frame finds the device without its addresses.
    changeSwitch(() -> {
      if (pump.connected()) {
        Optional<byte[]> stations = connection.saveStations();
        DeviceRole.Saved held = role.save();
        pump.disconnect();
        role.disconnect();
        role.configure(spec);
        pump.connect(capturePort, role.connect(spec, other), false);
        role.restore(held);
        stations.ifPresent(connection::restoreStations);
      }
    });
  }

  /// The NIC that a device of a per-NIC guest leads to now: [#dedicatedNic], or a substitute. Empty
  /// for a device that uses a whole bond. Any thread.
  public String leadsTo() {
    String other = substitute;
    return other.isEmpty() ? dedicatedNic() : other;
  }

  /// The same after a [#rewire] to `next`.
  public String leadsTo(GuestSpec next) {
    return keepsNic(next) ? leadsTo() : next.perNic().nic(node);
  }

  private boolean keepsNic(GuestSpec next) {
    return next.behind().equals(spec.behind())
        && next.perNic().nic(node).equals(dedicatedNic())
        && DeviceRole.same(spec, next);
  }

  /// The NIC of [#leadsTo] if the machine sends through this device, otherwise empty; the worker.
  public String sendsThrough() {
    return role.sends() && showsLink && ready() ? leadsTo() : "";
  }

  /// How its machine uses it; the worker.
  public DeviceUse use() {
    // This call comes once a second, and so keeps the measurement of its rate recent.
    role.sends();
    return new DeviceUse(
        attachment.connection() != 0,
        vhost().filter(vhost -> vhost.server().awaitsLink()).isPresent(),
        ready(),
        mep.speaking() || view.subscribed(),
        mep.speaking(),
        role.vlans());
  }

  /// What its switch knows of the stations behind it; empty while it is kept off the network.
  public Optional<byte[]> saveStations() {
    return threads.call(connection::saveStations);
  }

  /// Adds stations of [#saveStations] to its switch, and has them announced.
  ///
  /// @throws IllegalArgumentException when the bytes end too early
  public void restoreStations(byte[] saved) {
    threads.run(() -> connection.restoreStations(saved));
  }

  /// Another process takes it over, and there is no way back.
  public void depart() {
    departing = true;
  }

  /// Lets the frames that have left its stopped queues pass without waiting for its rate; they are
  /// added to its debt.
  public void liftRateLimit() {
    if (spec.rateMbps() > 0) {
      threads.run(connection::liftRateLimit);
    }
  }

  /// On the worker: no frame is under way between its queues and the switch's uplink.
  public boolean quiet() {
    return !pump.connected()
        || (connection.quiet() && capturePort.pending() == 0 && !capturePort.arm());
  }

  /// The state of its guard, for [#restoreGuard] in another process.
  public GuardState saveGuard() {
    return threads.call(() -> {
      DeviceRole.Saved saved = role.save();
      return new GuardState(
          new SourceAddresses.Learned(saved.addresses(), saved.inBond()), connection.debtNanos());
    });
  }

  /// Goes on with the state of [#saveGuard]. The addresses end with the session that used them.
  public void restoreGuard(GuardState state) {
    threads.run(() -> {
      if (attachment.connection() != 0) {
        role.restore(new DeviceRole.Saved(state.addresses().learned(), state.addresses().bonded()));
      }
      connection.restoreDebt(state.debtNanos());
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
      LinkState behind = threads.call(this::linkBehind);
      if (!behind.up()) {
        // A refused guest was not notified of link changes, so the server must see this as a
        // change.
        attachment.link(LinkState.UP);
        attachment.link(linkToShow(behind));
      }
      settleSoon.run();
      LOG.info("{}: is allowed on the network", spec);
    }
  }

  private boolean refused() {
    return !refusal.isEmpty();
  }

  /// Why it is kept off the network, empty when it is not; any thread.
  public String refusal() {
    return refused()
        ? refusal
        : tap().map(KernelAttachment::obstacle).filter(why -> !why.isEmpty()).orElse(conflict);
  }

  /// The guest's address, 0 while it is not known; any thread.
  public long address() {
    return address;
  }

  /// The learned address of its machine, if that has stopped; otherwise 0.
  public long formerAddress() {
    return threads.call(addresses::formerAddress);
  }

  /// The cluster's name of the one NIC that this device stands for, such as `beta/lan`; empty for a
  /// device that uses a whole bond. Any thread.
  public String dedicatedNic() {
    return spec.perNic().nic(node);
  }

  /// The address that the cluster knows its machine by, 0 while it is not known; any thread. All
  /// devices of a per-NIC guest have the same.
  public long ownerAddress() {
    return role.ownerAddress(spec, address);
  }

  /// Its present configuration; any thread.
  public GuestSpec spec() {
    return spec;
  }

  /// Its driver is ready; the worker.
  public boolean ready() {
    return capturePort.link().up();
  }

  /// Its attachment, if that is a vhost-user socket; any thread.
  public Optional<VhostAttachment> vhost() {
    return attachment instanceof VhostAttachment vhost ? Optional.of(vhost) : Optional.empty();
  }

  /// Its attachment, if that is a kernel interface; any thread.
  public Optional<KernelAttachment> tap() {
    return attachment instanceof KernelAttachment tap ? Optional.of(tap) : Optional.empty();
  }

  /// What its list of NICs says of the guest itself; any thread.
  public NicList.Guest listed() {
    long own = dedicatedNic().isEmpty() ? 0 : spec.perNic().guestMac();
    return new NicList.Guest(own, connection.refused());
  }

  /// What answers its requests for the list of NICs.
  public ViewPort viewPort() {
    return view;
  }

  /// Where its frames can be captured.
  public CapturePort capturePort() {
    return capturePort;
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
    closed = true;
    unplug();
    attachment.close();
    threads.run(() -> {
      threads.worker().remove(pump);
      threads.addresses().remove(addresses);
    });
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
