package braid.guest;

import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetConfig;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.RingFault;
import braid.virtio.ring.SplitRing;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A virtio-net device as a [Port]: the driver.
///
/// **Theory of operation.** [#open] follows VIRTIO 1.3, 3.1.1: reset, ACKNOWLEDGE, DRIVER, then
/// features, FEATURES_OK read back, both queues set up, DRIVER_OK. It needs both queues, because
/// QEMU starts its back-end at DRIVER_OK with all queues, and gives up for good when one has no
/// address.
///
/// Then frames move by [ReceiveQueue] and [TransmitQueue]; [#flush] publishes a batch with at most
/// one doorbell write per queue. Interrupts only wake the worker, except the configuration
/// interrupt, which brings the link state ([#changed]).
///
/// ```
///                  open
///   CLOSED ─────────────────► RUNNING ◄──────────────┐
///                              │   ▲ link down, NEEDS_RESET: reset and open again at once
///                              │   └──────┘          │ after a second, as often as it takes
///                              │ ring broken, gone, or opening failed
///                              └───────────► BROKEN ─┘
/// ```
/// **Link down.** When the host's back-end dies, QEMU reports link down and stops using the rings.
/// A while later the port resets the device, which makes every buffer ours again: frames not
/// recalled yet wait for [#recall]. It initialises the device again at once, up to DRIVER_OK, so
/// that the next back-end finds rings in order, and the configuration interrupt for link up comes.
///
/// **Silence.** A back-end that hangs sends nothing, so the link stays up; the bond notices it by
/// its continuity check. The port must not reset the device then: QEMU would ask the hanging
/// back-end for its ring positions and stop the whole guest until it answers. [#recall] gives views
/// instead.
///
/// **Trust.** The device is trusted only with its own frames: everything that it writes is checked
/// before use, and a broken ring is reset.
///
/// **Thread**: [#open] on a control thread before the worker has the port; everything else on the
/// worker, except the methods that [Port] allows on any thread.
public final class VirtioNetPort implements DriverPort, VirtioTransport.Events {
  /// Sizes.
  ///
  /// @param queueSize      entries per queue asked for, a power of two; the device may have fewer
  /// @param framesInFlight most transmitted frames that the device holds at a time, 1 to
  ///     `queueSize`. A hanging device keeps up to that many frames of other ports
  /// @param mendNanos      how long after a lost link the device is reset. The reset takes many
  ///     milliseconds of the worker's time, which a bond then needs for the other members
  public record Options(int queueSize, int framesInFlight, long mendNanos) {
    /// 256 entries, 64 frames, a second.
    public static final Options DEFAULT = new Options(256, 64, 1_000_000_000L);

    /// Checks the ranges.
    public Options {
      if (!SplitRing.validSize(queueSize) || framesInFlight < 1 || framesInFlight > queueSize) {
        throw new IllegalArgumentException(
            "queue size " + queueSize + ", frames in flight " + framesInFlight);
      }
    }
  }

  private static final long RETRY_NANOS = 1_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(VirtioNetPort.class);

  private enum State {
    CLOSED,
    RUNNING,
    BROKEN
  }

  private final String name;
  private final VirtioTransport transport;
  private final Clock clock;
  private final Options options;
  private final PortCounters counters = new PortCounters();
  private final Counter dropDown = counters.counter("tx_drop_link_down");
  private final Counter dropHeader = counters.counter("tx_drop_header");
  private final Counter restarts = counters.counter("device_restarts");
  private final Counter faults = counters.counter("device_faults");
  private final ReceiveQueue receiver;
  private final TransmitQueue transmitter;
  private final DriverQueues queues;

  private State state = State.CLOSED;
  private LinkState link = LinkState.DOWN;
  private long mendAt = Long.MAX_VALUE;
  private boolean armed;
  private boolean closed;
  private long retryAt;
  private volatile long features;
  private volatile NetConfig config =
      new NetConfig(0, 0, 1, 1500, NetConfig.UNKNOWN_SPEED, NetConfig.UNKNOWN_DUPLEX);

  /// A port that is not open yet.
  ///
  /// @param name      unique within the process
  /// @param transport to the device; closed by the port
  /// @param memory    reachable by the device; rings and buffers are taken from it now
  /// @param clock     the worker's
  public VirtioNetPort(
      String name, VirtioTransport transport, DmaMemory memory, Clock clock, Options options) {
    this.name = name;
    this.transport = transport;
    this.clock = clock;
    this.options = options;
    queues = new DriverQueues(options.queueSize(), memory);
    receiver = new ReceiveQueue(memory, options.queueSize(), counters);
    transmitter = new TransmitQueue(memory, options.framesInFlight(), counters);
  }

  /// Brings the device to DRIVER_OK.
  ///
  /// @throws TransportException when it lacks what we need; the message has the remedy
  public void open() {
    initialise();
    LOG.info(
        "{} on {}: {}, link {}",
        name,
        transport.name(),
        Features.names(features),
        link.up() ? "up" : "down");
  }

  @Override
  public void watch(IoUring ring) {
    transport.watch(ring, this);
    // For changes before this call.
    changed();
  }

  @Override
  public void lend(List<Lent> all) {
    transmitter.places().lend(all);
  }

  @Override
  public boolean reads(Lent range) {
    return transmitter.reads(range);
  }

  private void initialise() {
    transport.reset();
    transport.status(DeviceStatus.ACKNOWLEDGE.bits());
    transport.status(DeviceStatus.DRIVER.bits());
    try {
      features = Negotiation.agree(transport);
      queues.open(transport, features, receiver, transmitter);
    } catch (TransportException | LinuxException e) {
      transport.status(transport.status() | DeviceStatus.FAILED_BIT);
      throw e;
    }
    transport.status(DeviceStatus.DRIVER_OK.bits());
    state = State.RUNNING;
    armed = true;
    config = transport.config();
    link = linkOf(config);
    flush();
  }

  private LinkState linkOf(NetConfig read) {
    return !Feature.STATUS.in(features) || read.linkUp() ? LinkState.UP : LinkState.DOWN;
  }

  @Override
  public void used() {
    // It only had to wake the worker.
  }

  @Override
  public void changed() {
    if (state == State.RUNNING) {
      attempt(this::look);
    }
  }

  private void look() {
    int status = transport.status();
    if (status == VirtioTransport.GONE) {
      transmitter.detach();
      receiver.detach();
      broken("the device is gone");
    } else if ((status & DeviceStatus.NEEDS_RESET) != 0) {
      // After a lost link, a new back-end is expected to ask.
      faults.add(link.up() ? 1 : 0);
      restart("the device asks for a reset");
    } else {
      config = transport.config();
      linkChanged(linkOf(config));
    }
  }

  private void linkChanged(LinkState now) {
    if (now.up() == link.up()) {
      return;
    }
    if (now.up() && mendAt != Long.MAX_VALUE) {
      // The link is back before the reset: the rings are as the dead back-end left them.
      restart("link lost and found");
    } else if (now.up()) {
      LOG.info("{}: link up", name);
      transmitter.dropOrphans();
      link = now;
    } else if (options.mendNanos == 0) {
      restart("link down");
    } else {
      link = now;
      mendAt = clock.nanos() + options.mendNanos;
    }
  }

  /// The reset after a lost link is due.
  private void mend() {
    if (state == State.RUNNING && clock.nanos() >= mendAt) {
      restart("link down");
    }
  }

  /// Resets the device, takes everything back and starts again.
  private void restart(String why) {
    link = LinkState.DOWN;
    mendAt = Long.MAX_VALUE;
    restarts.add(1);
    complete();
    if (state == State.RUNNING) {
      LOG.info("{}: {}, {} frames not completed", name, why, transmitter.inFlight());
    }
    attempt(
        () -> {
          transport.reset();
          transmitter.detach();
          receiver.detach();
          initialise();
        });
    if (link.up()) {
      transmitter.resendOrphans();
      flush();
    }
  }

  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (TransportException | LinuxException e) {
      broken(String.valueOf(e.getMessage()));
    }
  }

  private void broken(String why) {
    if (state != State.BROKEN) {
      LOG.warn("{} on {} does not work: {}; tried again every second", name, transport.name(), why);
    }
    state = State.BROKEN;
    link = LinkState.DOWN;
    retryAt = clock.nanos() + RETRY_NANOS;
  }

  private void retry() {
    if (clock.nanos() - retryAt >= 0) {
      restart("next attempt");
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    if (mendAt != Long.MAX_VALUE) {
      mend();
    }
    DriverQueue queue = queues.receive();
    if (state != State.RUNNING || queue == null) {
      if (state == State.BROKEN) {
        retry();
      }
      return 0;
    }
    if (armed) {
      armed = false;
      queues.disarm();
    }
    complete();
    int count = receiver.receive(into, max);
    if (count == ReceiveQueue.BROKEN) {
      fault("receive ring: " + queue.fault());
      return receiver.taken();
    }
    return count;
  }

  /// Releases the frames that the device has transmitted.
  private void complete() {
    DriverQueue queue = queues.transmit();
    if (state != State.RUNNING || queue == null) {
      return;
    }
    transmitter.complete(queue);
    if (queue.fault() != RingFault.NONE) {
      fault("transmit ring: " + queue.fault());
    }
  }

  /// The device broke a ring. It is stopped now and tried again later, so that a device that breaks
  /// its rings all the time cannot keep us busy.
  private void fault(String why) {
    if (state == State.BROKEN) {
      return;
    }
    faults.add(1);
    broken(why);
  }

  @Override
  public void send(Frame[] frames, int count) {
    if (!link.up()) {
      for (int i = 0; i < count; i++) {
        frames[i].release();
      }
      dropDown.add(count);
      return;
    }
    int done = transmitter.give(frames, 0, count);
    while (done < count) {
      sendOne(frames[done]);
      done++;
      done += transmitter.give(frames, done, count);
    }
  }

  private void sendOne(Frame frame) {
    long header = frame.base();
    NetHeader.Fault wrong =
        NetHeader.checkSent(
            Memory.getLong(header), Memory.getInt(header + 8), frame.length(), features);
    if (wrong == NetHeader.Fault.NONE && TransmitQueue.measure(frame)) {
      transmitter.give(frame);
    } else {
      dropHeader.add(1);
      frame.release();
    }
  }

  @Override
  public int room() {
    return link.up() ? transmitter.room() : 0;
  }

  @Override
  public void flush() {
    DriverQueue fromDevice = queues.receive();
    DriverQueue toDevice = queues.transmit();
    if (state != State.RUNNING || fromDevice == null || toDevice == null) {
      return;
    }
    receiver.post();
    fromDevice.publish();
    if (fromDevice.kickNeeded()) {
      transport.notifyQueue(DriverQueues.RECEIVE);
    }
    toDevice.publish();
    if (toDevice.kickNeeded()) {
      transport.notifyQueue(DriverQueues.TRANSMIT);
    }
  }

  @Override
  public LinkState link() {
    return link;
  }

  @Override
  public boolean arm() {
    DriverQueue fromDevice = queues.receive();
    DriverQueue toDevice = queues.transmit();
    if (state != State.RUNNING || fromDevice == null || toDevice == null) {
      return false;
    }
    armed = true;
    boolean more = fromDevice.arm();
    // Completions need an interrupt only when their frames or their room are needed.
    int pressing = Math.max(1, options.framesInFlight() / 2);
    if (transmitter.inFlight() >= pressing || transmitter.room() == 0) {
      more |= toDevice.arm();
    }
    return more;
  }

  @Override
  public long deadline() {
    return state == State.BROKEN ? retryAt : mendAt;
  }

  @Override
  public int recall(Frame[] into, int max) {
    complete();
    return transmitter.recall(into, max);
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  /// Feature bits in use; any thread.
  public long negotiated() {
    return features;
  }

  @Override
  public Offloads offloads() {
    return Offloads.of(features);
  }

  /// The device's configuration as read last: MAC, MTU; any thread.
  public NetConfig config() {
    return config;
  }

  @Override
  public int pending() {
    return transmitter.inFlight();
  }

  @Override
  public int heldBuffers() {
    return receiver.held();
  }

  /// Resets the device and gives everything back; on the worker, or when it has ended.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    link = LinkState.DOWN;
    if (state != State.CLOSED) {
      attemptReset();
    }
    state = State.CLOSED;
    LOG.info("{} ends: {}", name, nonZero());
    transmitter.detach();
    transmitter.dropOrphans();
    receiver.detach();
    transport.close();
  }

  private String nonZero() {
    return counters.all().stream()
        .filter(counter -> counter.get() != 0)
        .map(Counter::toString)
        .collect(Collectors.joining(" "));
  }

  private void attemptReset() {
    try {
      transport.reset();
    } catch (TransportException | LinuxException e) {
      LOG.warn("{}: reset at the end failed: {}", name, e.getMessage());
    }
  }
}
