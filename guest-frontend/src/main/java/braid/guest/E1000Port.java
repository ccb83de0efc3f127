package braid.guest;

import braid.kernel.EventFd;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.VfioDevice;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.PortCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An Intel 82574L as a [braid.port.Port]: a NIC of the e1000e family, driven through VFIO.
///
/// **Theory of operation.** Two rings of descriptors lie in [DmaMemory]: [E1000Receiver] gives the
/// device frames to write into, [E1000Sender] tells it where those lie that it is to send. Each is
/// told by a write to the ring's tail register, once a batch; that the device is done with a
/// descriptor is told by a bit in it.
///
/// **Interrupts** only wake the worker, except the one for the link. Each masks itself when it
/// fires, so the mask is set before the worker sleeps ([#arm]) and needs no reset afterwards.
///
/// **Trust.** The device reaches what is mapped for it and nothing else. What it writes about its
/// frames is checked before use.
///
/// Tested with QEMU's model of the device. **Thread**: as [DriverPort].
public final class E1000Port implements DriverPort {
  /// PCI vendor and device.
  public static final int VENDOR = 0x8086;

  public static final int DEVICE = 0x10d3;

  private static final Logger LOG = LoggerFactory.getLogger(E1000Port.class);
  private static final Offloads OFFLOADS = new Offloads(true, true, true, false, false);
  private static final int VECTORS = 3;
  private static final int RESET_READS_MAX = 100;
  private static final long RESET_READ_NANOS = 1_000_000;

  /// How soon the frames are taken back that were sent before the worker slept.
  private static final long AGAIN_NANOS = 1_000_000;

  private final String name;
  private final VfioDevice device;
  private final Clock clock;
  private final E1000Registers registers;
  private final E1000Receiver receiver;
  private final E1000Sender sender;
  private final PortCounters counters = new PortCounters();
  private final Counter dropDown = counters.counter("tx_drop_link_down");
  private final List<EventFd> events = new ArrayList<>();
  private final List<IoUring.Watch> watches = new ArrayList<>();
  private LinkState link = LinkState.DOWN;
  private boolean closed;

  /// Resets the device and starts it.
  ///
  /// @param name   of the port, unique within the process
  /// @param device closed by this port
  /// @param memory mapped for the device at [DmaMemory#IOVA]
  /// @param clock  the worker's
  /// @throws TransportException when it does not reset, or has too few interrupts
  E1000Port(String name, VfioDevice device, DmaMemory memory, Clock clock) {
    this.name = name;
    this.device = device;
    this.clock = clock;
    if (device.msixVectors() < VECTORS) {
      throw new TransportException(
          device.address() + " has " + device.msixVectors() + " MSI-X vectors, not " + VECTORS);
    }
    registers = new E1000Registers(device.mapBar(0));
    receiver = new E1000Receiver(memory, counters);
    sender = new E1000Sender(memory, counters);
    reset();
    device.busMaster(true);
    for (int i = 0; i < VECTORS; i++) {
      events.add(EventFd.create());
    }
    device.msix(events);
    start();
    look();
    LOG.info("{} on {}: Intel 82574L, link {}", name, device.address(), link.up() ? "up" : "down");
  }

  private void reset() {
    registers.write(E1000Registers.IMC, -1);
    registers.write(E1000Registers.CTRL, E1000Registers.CTRL_RESET);
    for (int i = 0; i < RESET_READS_MAX; i++) {
      // It must not be touched for a microsecond.
      LockSupport.parkNanos(RESET_READ_NANOS);
      if ((registers.read(E1000Registers.CTRL) & E1000Registers.CTRL_RESET) == 0) {
        registers.write(E1000Registers.IMC, -1);
        return;
      }
    }
    throw new TransportException(device.address() + " does not reset");
  }

  private void start() {
    E1000Setup setup = new E1000Setup(registers, () -> LockSupport.parkNanos(RESET_READ_NANOS));
    setup.avoidErrata();
    if (!setup.powerPhyUp()) {
      LOG.warn("{}: the PHY of {} does not answer, so it may get no link", name, device.address());
    }
    registers.set(E1000Registers.CTRL, E1000Registers.CTRL_SET_LINK_UP);
    for (int i = 0; i < E1000Registers.MTA_WORDS; i++) {
      registers.write(E1000Registers.MTA + 4 * i, 0);
    }
    receiver.start(registers);
    sender.start(registers);
    registers.write(E1000Registers.IVAR, E1000Registers.IVAR_THREE_VECTORS);
    registers.write(
        E1000Registers.EIAC,
        E1000Registers.CAUSE_RECEIVED | E1000Registers.CAUSE_SENT | E1000Registers.CAUSE_OTHER);
    registers.write(E1000Registers.RCTL, E1000Registers.RCTL_ON);
    registers.write(E1000Registers.TCTL, E1000Registers.TCTL_ON);
    flush();
  }

  @Override
  public void watch(IoUring ring) {
    watches.add(ring.watch(events.get(0).fd(), () -> {}));
    watches.add(ring.watch(events.get(1).fd(), () -> {}));
    watches.add(ring.watch(events.get(2).fd(), this::look));
    look();
  }

  /// Reads the link, and asks to be told of the next change.
  private void look() {
    registers.read(E1000Registers.ICR);
    registers.write(E1000Registers.IMS, E1000Registers.CAUSE_LINK | E1000Registers.CAUSE_OTHER);
    int status = registers.read(E1000Registers.STATUS);
    // A device that is gone reads as all ones.
    boolean up = status != -1 && (status & E1000Registers.STATUS_LINK_UP) != 0;
    link = up ? LinkState.UP : LinkState.DOWN;
  }

  @Override
  public int receive(Frame[] into, int max) {
    sender.complete();
    return receiver.receive(into, max);
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      if (link.up()) {
        sender.give(frames[i]);
      } else {
        dropDown.add(1);
        frames[i].release();
      }
    }
  }

  @Override
  public int room() {
    return link.up() ? sender.room() : 0;
  }

  @Override
  public void flush() {
    receiver.post(registers);
    sender.publish(registers);
  }

  @Override
  public boolean arm() {
    boolean pressing = sender.room() == 0;
    registers.write(
        E1000Registers.IMS,
        E1000Registers.CAUSE_RECEIVED | (pressing ? E1000Registers.CAUSE_SENT : 0));
    return receiver.ready() || (pressing && sender.ready());
  }

  @Override
  public long deadline() {
    return sender.inFlight() > 0 ? clock.nanos() + AGAIN_NANOS : Long.MAX_VALUE;
  }

  @Override
  public LinkState link() {
    return link;
  }

  @Override
  public int pending() {
    return sender.inFlight();
  }

  @Override
  public boolean blocked() {
    return receiver.blocked();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public void lend(List<DmaMapping> all) {
    sender.places().lend(all);
  }

  @Override
  public boolean reads(DmaMapping range) {
    return sender.reads(range);
  }

  @Override
  public Offloads offloads() {
    return OFFLOADS;
  }

  @Override
  public int heldBuffers() {
    return receiver.held();
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    link = LinkState.DOWN;
    watches.forEach(IoUring.Watch::close);
    try (device) {
      // A reset would keep the worker waiting, so that is left to VFIO. QEMU's model goes on after
      // that one, unless it has been stopped.
      registers.write(E1000Registers.IMC, -1);
      registers.write(E1000Registers.RCTL, 0);
      registers.write(E1000Registers.TCTL, 0);
      device.busMaster(false);
      device.interruptsOff();
    } finally {
      events.forEach(EventFd::close);
      sender.stop();
      receiver.stop();
    }
  }
}
