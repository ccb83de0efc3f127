package braid.daemon.warmup;

import braid.daemon.host.Rings;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.PrivateFolder;
import braid.daemon.runtime.SwitchUsers;
import braid.guest.DmaMemory;
import braid.guest.TransportException;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.host.NetDevice;
import braid.host.SentLedger;
import braid.host.SpreadDevice;
import braid.host.VhostNetDevice;
import braid.host.session.IncomingSession;
import braid.host.session.OutgoingSession;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.LoopProbe;
import braid.kernel.net.PacketSocket;
import braid.kernel.socket.UnixSocket;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.port.pipe.PipePort;
import braid.port.text.Failures;
import braid.port.wrap.CapturePort;
import braid.port.wrap.ThroughPort;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.MemberState;
import braid.ssi.guard.GuardPort;
import braid.ssi.guard.NodeAddresses;
import braid.ssi.guard.SourceAddresses;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.MepPort;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import braid.ssi.wire.LocalAddresses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guest and a node in one process, for a moment: a session begins, frames move, the uplink's
/// carrier goes and comes back, the session ends.
///
/// **Why.** A VMM and its guest stand still from connecting until they get an answer, and the first
/// session of a JVM takes a tenth of a second, because classes have to be loaded, system calls
/// linked, and code is interpreted. So a node does all of that once before its sockets appear.
///
/// The whole rehearsal ([#whole]) goes on: frames take the way through a switch and into the
/// kernel, and the session moves to another device. It is for processes of which one takes over
/// from the other: every class that is loaded in between would delay the guests' frames.
///
/// Outside the process only a socket is visible, in a directory that only this user can enter.
///
/// **Thread**: one control thread; two workers of its own, which end with it.
public final class GuestRehearsal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.rehearsal");
  private static final int CARRIER_LOSSES = 2;
  private static final int BATCHES = 16;
  private static final int BATCH = 16;

  /// Each takes a tenth of a second.
  private static final int TIMES = 8;

  private static final int MEMORY_BYTES = 8 << 20;
  private static final int QUEUE = 64;
  private static final int FRAME_BYTES = 2048;
  private static final int CONTROL_FRAMES = 128;
  private static final int CONTROL_FRAME_BYTES = 192;
  private static final int MTU = 1500;

  /// EtherType for local experiments (IEEE 802).
  private static final int EXPERIMENTAL = 0x88b5;

  private static final long GUEST_MAC = 0x0200_0000_0001L;
  private static final long NODE_MAC = 0x0200_0000_0002L;
  private static final long PEER_MAC = 0x0200_0000_0003L;
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final long LOOK_NANOS = 200_000;
  private static final BondListener NOBODY =
      new BondListener() {
        @Override
        public void activeChanged(ActiveChange change) {}

        @Override
        public void memberChanged(String member, MemberState from, MemberState to) {}
      };

  private final ClosingStack undo = new ClosingStack(LOG);
  private final Path socket;
  private final DmaMemory memory = undo.own(DmaMemory.shared(MEMORY_BYTES));
  private final FramePool frames =
      new FramePool(memory.take(FramePool.bytesFor(2 * BATCH, FRAME_BYTES), 64), FRAME_BYTES, 0);
  private final IoUring nodeRing = Rings.open(QUEUE);
  private final IoUring guestRing = Rings.open(QUEUE);
  private final Worker node = new Worker("rehearsal-node", Clock.SYSTEM, nodeRing, 0);
  private final Worker guest = new Worker("rehearsal-guest", Clock.SYSTEM, guestRing, 0);
  private final VhostNetDevice device = new VhostNetDevice("rehearsal", node.clock(), nodeRing);
  private final MepPort mep =
      new MepPort(device.allPairs(), Continuity.NODE, NODE_MAC, control(), node.clock());
  private final PipePort network = new PipePort("rehearsal-nic", "rehearsal-lan", 2 * QUEUE);
  private final PipePort host = new PipePort("rehearsal-host", "rehearsal-stack", 2 * QUEUE);
  private final Frame[] batch = new Frame[BATCH];
  private final byte[] content = content();

  private final BooleanSupplier enough;
  private final boolean whole;
  private int returned;

  private GuestRehearsal(Path socket, BooleanSupplier enough, boolean whole) {
    this.socket = socket;
    this.enough = enough;
    this.whole = whole;
  }

  /// Runs it once. Where it fails a guest could not be served either; but the guest's own session
  /// will report that, so here it is only a warning.
  ///
  /// @param enough ends it early; any thread
  public static void run(BooleanSupplier enough) {
    run(enough, false);
  }

  /// Runs it with everything that a takeover needs, after the first rehearsal.
  ///
  /// @return how many frames came back to the guest, -1 when it failed
  public static int whole() {
    return run(() -> false, true);
  }

  /// The same again and again, until what moves frames has been compiled. That only shortens
  /// a pause, so a busy host gets fewer repetitions.
  public static void thorough() {
    long end = System.nanoTime() + PATIENCE.toNanos();
    for (int i = 0; i < TIMES && System.nanoTime() - end < 0 && whole() >= 0; i++) {
      LOG.debug("once more");
    }
  }

  /// Runs it, and tells how many frames came back to the guest: -1 when it failed.
  static int run(BooleanSupplier enough, boolean whole) {
    long start = System.nanoTime();
    // Nothing else uses these parts yet, so their messages are irrelevant here.
    try (MutedLogger _ = MutedLogger.of("braid.host", Level.WARNING);
        MutedLogger _ = MutedLogger.of("braid.guest", Level.SEVERE);
        PrivateFolder folder = PrivateFolder.open();
        GuestRehearsal rehearsal = new GuestRehearsal(folder.socket(), enough, whole)) {
      rehearsal.perform();
      return rehearsal.returned;
    } catch (IOException | LinuxException | TransportException | IllegalStateException failure) {
      // A slow or busy host exceeds the time limits, and that is no fault.
      boolean slow = System.nanoTime() - start > PATIENCE.toNanos();
      (slow ? LOG.atDebug() : LOG.atWarn())
          .log(
              "the first guest will wait longer than others, this did not work: {}",
              failure instanceof IOException ? Failures.words(failure) : failure.getMessage());
      return -1;
    }
  }

  private FramePool control() {
    return new FramePool(
        memory.take(FramePool.bytesFor(CONTROL_FRAMES, CONTROL_FRAME_BYTES), 64),
        CONTROL_FRAME_BYTES,
        0);
  }

  /// The LAN: returns every frame to its sender.
  private static final class Mirror extends ThroughPort {
    Mirror(Port port) {
      super(port);
    }

    @Override
    public void send(Frame[] frames, int count) {
      for (int i = 0; i < count; i++) {
        long sender = frames[i].mac(Ethernet.SOURCE);
        frames[i].putMac(Ethernet.SOURCE, frames[i].mac(Ethernet.DESTINATION));
        frames[i].putMac(Ethernet.DESTINATION, sender);
      }
      super.send(frames, count);
    }
  }

  /// From the guest to a host on the LAN, of a type that is not parsed.
  private static byte[] content() {
    return ByteBuffer.allocate(MTU / 2)
        .putShort((short) (PEER_MAC >>> 32))
        .putInt((int) PEER_MAC)
        .putShort((short) (GUEST_MAC >>> 32))
        .putInt((int) GUEST_MAC)
        .putShort((short) EXPERIMENTAL)
        .array();
  }

  private void perform() {
    if (whole) {
      wire();
    } else {
      node.add(new Cable(mep, network));
      node.add(new Echo(new Mirror(network.far())));
    }
    node.start();
    undo.own(this::endNode);
    VhostUserEndpoint server = serve();
    carrier(true);

    VirtioNetPort driver = driver();
    Bond bond = bond(driver);
    guest.add(new Cable(host, bond));
    guest.start();
    undo.own(this::endGuest);
    undo.own(() -> guest.run(driver::close));
    await("the path", () -> bond.link().up());
    traffic();
    for (int i = 0; i < CARRIER_LOSSES && !enough.getAsBoolean(); i++) {
      carrier(false);
      await("the lost carrier", () -> !bond.link().up());
      carrier(true);
      await("the carrier", () -> bond.link().up());
    }
    if (whole) {
      moveFrom(server);
    }
    server.close();
    await("the end of the session", () -> !driver.link().up());
  }

  /// The way to the wire, as a running node has it; the wire is a pair of sockets.
  private void wire() {
    List<KernelPort> ends =
        PacketSocket.pair("rehearsal").stream()
            .map(end ->
                undo.own(
                    new KernelPort(
                        "rehearsal-nic",
                        end,
                        nodeRing,
                        node.clock(),
                        NodeThreads.memory(KernelPort.memoryFor(BATCH)))))
            .toList();
    Switch hub = new Switch("rehearsal/switch", SwitchConfig.NIC, node.clock());
    SwitchUsers users = new SwitchUsers(hub);
    SourceAddresses addresses =
        new SourceAddresses(new NodeAddresses(), new AddressUser(), GUEST_MAC, NODE_MAC);
    addresses.configure(SwitchPortConfig.guest(), true);
    Port outlet = users.plug("rehearsal-vm", addresses.settings(), _ -> {});
    users.link(LinkState.UP);
    learn(users.plug("rehearsal-peer", SwitchPortConfig.OPEN, _ -> {}));
    Port guard =
        new GuardPort(outlet, users.lan(node.clock()), addresses, LoopProbe.GROUP, node.clock());
    node.add(new Cable(new CapturePort(mep), guard));
    node.add(new Cable(hub.uplink(), new CapturePort(ends.getFirst())));
    node.add(new Echo(new Mirror(ends.getLast())));
  }

  private final class AddressUser implements SourceAddresses.Guest {
    @Override
    public boolean ready() {
      return mep.link().up();
    }

    @Override
    public boolean bonds() {
      return mep.speaking();
    }

    @Override
    public int machine() {
      return 0;
    }

    @Override
    public void changed() {}
  }

  /// The first address that a switch of this JVM learns takes milliseconds. The frame is to its own
  /// sender, so it goes no further.
  private void learn(Port open) {
    Frame frame = Objects.requireNonNull(frames.take());
    frame.plainHeader();
    frame.write(content);
    frame.putMac(Ethernet.SOURCE, NODE_MAC);
    frame.putMac(Ethernet.DESTINATION, NODE_MAC);
    open.send(new Frame[] {frame}, 1);
  }

  /// Moves the session to another device, as between two processes.
  private void moveFrom(VhostUserEndpoint server) {
    VhostNetDevice other = new VhostNetDevice("rehearsal-next", node.clock(), nodeRing);
    SpreadDevice spread = new SpreadDevice(other, node);
    SentLedger.beside(socket, 1).ifPresent(ledger -> spread.ledger(undo.own(ledger)));
    OutgoingSession session = server.depart().orElseThrow();
    UnixSocket connection = session.connection().orElseThrow();
    List<UnixSocket> ends = UnixSocket.pair();
    Fd own = connection.fd().duplicate();
    VhostUserEndpoint next = endpoint(other, () -> false);
    AtomicBoolean told = new AtomicBoolean();
    next.inherit(
        new IncomingSession(
            ends.getLast(),
            UnixSocket.of(own),
            List::of,
            () -> {
              told.set(true);
              return true;
            }));
    next.start();
    try (UnixSocket tells = ends.getFirst()) {
      session.tell(tells);
      session.stop();
      session.start(tells);
    }
    session.leave();
    await("the session in its new place", told::get);
    next.close();
  }

  private VhostUserEndpoint serve() {
    return endpoint(device, () -> !node.call(mep::speaking)).start();
  }

  private VhostUserEndpoint endpoint(VhostNetDevice of, BooleanSupplier hangUpOnLinkDown) {
    VhostUserEndpoint.Settings settings =
        new VhostUserEndpoint.Settings(
            "rehearsal", socket, false, NetDevice.of(GUEST_MAC, MTU).withOffloads());
    return undo.own(new VhostUserEndpoint(settings, of, node, Clock.SYSTEM, hangUpOnLinkDown));
  }

  private VirtioNetPort driver() {
    VhostUserTransport transport =
        VhostUserTransport.connect(socket, memory, GUEST_MAC, guest::submit, PATIENCE);
    VirtioNetPort driver =
        new VirtioNetPort(
                "rehearsal-driver",
                transport,
                memory,
                guest.clock(),
                new VirtioNetPort.Options(QUEUE, QUEUE / 2, 0))
            .withOffloads();
    driver.open();
    guest.submit(() -> driver.watch(guestRing));
    return driver;
  }

  private Bond bond(VirtioNetPort driver) {
    BondConfig config =
        BondConfig.DEFAULT
            .withMonitors(Continuity.GUEST.every(CcmInterval.MS_3_33))
            .withHold(0, 0, BondConfig.DEFAULT.health().flapNanos());
    LocalAddresses host = LocalAddresses.of(GUEST_MAC);
    Bond bond = new Bond("rehearsal", host, config, control(), guest.clock(), NOBODY);
    bond.add(driver, new MemberConfig("rehearsal-member", GUEST_MAC, 0, 0));
    return bond;
  }

  private void endNode() {
    node.close();
    network.drain();
  }

  private void endGuest() {
    guest.close();
    host.drain();
  }

  private void carrier(boolean up) {
    node.submit(() -> mep.uplink(up ? LinkState.UP : LinkState.DOWN));
  }

  /// Sends batches there and back; it does not matter which of them arrive.
  private void traffic() {
    for (int i = 0; i < BATCHES; i++) {
      guest.call(this::sendBatch);
      LockSupport.parkNanos(LOOK_NANOS);
      returned += guest.call(this::takeBack);
    }
    // The guard holds a new address's frames for a moment, which can outlast the batches.
    if (whole && returned == 0) {
      await("a frame", this::exchange);
    }
  }

  /// On the guest's worker, while the caller waits: whether any frame has come back.
  private boolean exchange() {
    sendBatch();
    returned += takeBack();
    return returned > 0;
  }

  private int sendBatch() {
    int count = 0;
    for (Frame frame = frames.take(); frame != null && count < BATCH; frame = frames.take()) {
      frame.plainHeader();
      frame.write(content);
      batch[count++] = frame;
    }
    host.far().send(batch, count);
    return count;
  }

  private int takeBack() {
    int count = host.far().receive(batch, BATCH);
    for (int i = 0; i < count; i++) {
      batch[i].release();
    }
    return count;
  }

  private void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!guest.call(condition::getAsBoolean) && !enough.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("rehearsal: " + what + " did not come");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  @Override
  public void close() {
    undo.close();
  }
}
