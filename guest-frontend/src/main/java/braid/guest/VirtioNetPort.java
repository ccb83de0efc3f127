package braid.guest;

import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetConfig;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.RingFault;
import braid.virtio.ring.SplitRing;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A virtio-net device as a [Port]: the driver.
///
/// **Theory of operation.** [#open] follows VIRTIO 1.3, 3.1.1: reset, ACKNOWLEDGE, DRIVER, then
/// features, FEATURES_OK read back, all queues set up ([DriverQueues]), DRIVER_OK.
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
/// **Waiting.** A reset or a start may take the transport any time ([VirtioTransport#busy]). The
/// port has no link meanwhile and leaves the device's buffers alone, and [#changed] takes the next
/// step.
///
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
/// **The control queue** enables further queue pairs, sets the receive filter and acknowledges
/// requests for announcements ([DeviceSettings]). The worker never waits for an answer: frames move
/// on the first pair meanwhile. All settings are made again after each reset.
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

  /// The most queue pairs that a port uses.
  public static final int PAIRS_MAX = 16;

  private static final long RETRY_NANOS = 1_000_000_000L;

  /// No interrupt tells of the end of a PCI function's reset.
  private static final long RESET_POLL_NANOS = 100_000_000;

  private static final Logger LOG = LoggerFactory.getLogger(VirtioNetPort.class);

  private enum State {
    CLOSED,
    RESETTING,
    STARTING,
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
  private final Counter refusals = counters.counter("control_refused");
  private final TransmitQueue transmitter;
  private final DriverQueues queues;
  private final DeviceSettings settings = new DeviceSettings();

  /// Features that are accepted besides the basic ones.
  private final long optional;

  private State state = State.CLOSED;
  private LinkState link = LinkState.DOWN;
  private long mendAt = Long.MAX_VALUE;
  private boolean armed;
  private boolean closed;
  private long retryAt;
  private long offered;

  /// The other receive offloads depend on this one (VIRTIO 1.3, 5.1.3.1).
  private long declined = Feature.GUEST_CSUM.mask();

  private Runnable announce = () -> {};

  /// The control queue while the device has a command, otherwise null.
  private @Nullable ControlRing awaited;

  /// Why it is broken; empty once it has started again.
  private volatile String fault = "";

  private final CompletableFuture<@Nullable Void> opened = new CompletableFuture<>();
  private volatile int pairs = 1;
  private volatile long features;
  private volatile NetConfig config =
      new NetConfig(0, 0, 1, 1500, NetConfig.UNKNOWN_SPEED, NetConfig.UNKNOWN_DUPLEX);

  /// A port that is not open yet. It uses one queue pair and no control queue, and does not ask for
  /// the speed.
  ///
  /// @param name      unique within the process
  /// @param transport to the device; closed by the port
  /// @param memory    reachable by the device; rings and buffers are taken from it now
  /// @param clock     the worker's
  public VirtioNetPort(
      String name, VirtioTransport transport, DmaMemory memory, Clock clock, Options options) {
    this(name, transport, memory, clock, options, 1, 0);
  }

  /// A port that is not open yet, and uses as much of the following as the device offers: several
  /// queue pairs, RSS, the receive [#filter], requests for announcements ([#onAnnounce]), and speed
  /// and duplex. The other parameters are those of the constructor without `pairsMax`.
  ///
  /// @param memory   with at least [#memoryBytes] left
  /// @param options  the limit of frames in flight is for all pairs together
  /// @param pairsMax the most queue pairs to use, 1 to [#PAIRS_MAX]. Of a device with more than 127
  ///     pairs only one is used
  public VirtioNetPort(
      String name,
      VirtioTransport transport,
      DmaMemory memory,
      Clock clock,
      Options options,
      int pairsMax) {
    this(
        name,
        transport,
        memory,
        clock,
        options,
        checked(pairsMax),
        Negotiation.CONTROL_FEATURES | (pairsMax > 1 ? Negotiation.MULTIQUEUE_FEATURES : 0));
  }

  private VirtioNetPort(
      String name,
      VirtioTransport transport,
      DmaMemory memory,
      Clock clock,
      Options options,
      int pairsMax,
      long optional) {
    this.name = name;
    this.transport = transport;
    this.clock = clock;
    this.options = options;
    this.optional = optional;
    queues = new DriverQueues(options, pairsMax, memory, counters);
    transmitter = queues.transmitter();
  }

  /// The bytes of [DmaMemory] that a port takes at most, however many pairs its device has.
  ///
  /// @param pairsMax 1 to [#PAIRS_MAX]
  public static long memoryBytes(Options options, int pairsMax) {
    return DriverQueues.memoryBytes(options, checked(pairsMax));
  }

  private static int checked(int pairsMax) {
    if (pairsMax < 1 || pairsMax > PAIRS_MAX) {
      throw new IllegalArgumentException(
          "a port uses 1 to " + PAIRS_MAX + " queue pairs, not " + pairsMax);
    }
    return pairsMax;
  }

  /// Brings the device to DRIVER_OK.
  ///
  /// @throws TransportException when it lacks what we need; the message has the remedy
  public void open() {
    transport.reset();
    transport.awaitIdle();
    initialise();
    transport.awaitIdle();
    started();
    opened();
  }

  /// Opens it as soon as its device lets it, in place of [#open]. It is called on the worker after
  /// [#watch], and does not wait.
  ///
  /// @return completes on the worker when the device first runs. It fails with the
  ///     [TransportException] of [#open], after which the port still tries again
  public CompletableFuture<@Nullable Void> openLater() {
    state = State.RESETTING;
    changed();
    return opened;
  }

  /// Why the device does not work, with the remedy; empty if it does, also without a carrier. Any
  /// thread.
  public String problem() {
    String unreachable = transport.problem();
    return unreachable.isEmpty() ? fault : unreachable;
  }

  private void opened() {
    opened.complete(null);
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
  public void lend(List<DmaMapping> all) {
    transmitter.places().lend(all);
  }

  @Override
  public boolean reads(DmaMapping range) {
    return transmitter.reads(range);
  }

  /// Lets received frames lack their checksums, and hold several packets. By default the device
  /// finishes each. Call this before [#open].
  ///
  /// @return this port
  public VirtioNetPort withOffloads() {
    declined = 0;
    return this;
  }

  /// From now on the release of a received frame throws [IllegalStateException] on other threads.
  public void confine(Worker worker) {
    queues.confine(worker);
  }

  /// Sets what runs on the worker when the device asks for announcements, as it does after a live
  /// migration. It should send gratuitous ARP or the like for every address behind this port; the
  /// driver then acknowledges the request. It also runs when the device has a link after a reset.
  /// Call this before [#watch].
  public void onAnnounce(Runnable listener) {
    announce = listener;
  }

  /// Sets the receive filter, before [#open] or on the worker. It takes effect when the device has
  /// answered ([#settled]), and is restored after every reset. What the device cannot filter
  /// passes.
  ///
  /// A device that has negotiated a VLAN filter cannot switch it off. So a change between all VLANs
  /// and some resets a running device, which loses the frames that it is receiving.
  ///
  /// @throws IllegalStateException when the port was made without `pairsMax`
  public void filter(RxFilter wanted) {
    if (optional == 0) {
      throw new IllegalStateException(
          name + " has no control queue; use the constructor that takes a number of pairs");
    }
    settings.filter(wanted);
    if (state != State.RUNNING) {
      return;
    }
    if (Feature.CTRL_VLAN.in(features ^ Negotiation.chosen(offered, accepted()))) {
      restart("the VLAN filter is switched " + (wanted.filtersVlans() ? "on" : "off"));
    } else {
      submitCommand();
    }
  }

  /// The device runs and has answered every command for its settings. The counter
  /// `control_refused` tells whether it refused any.
  public boolean settled() {
    return state == State.RUNNING && awaited == null;
  }

  /// The queue pairs in use: 1 until the device has enabled more; any thread.
  public int pairs() {
    return pairs;
  }

  /// CTRL_VLAN is accepted only when it is needed, because it starts by dropping every VLAN.
  private long accepted() {
    return optional | (settings.filter().filtersVlans() ? Feature.CTRL_VLAN.mask() : 0);
  }

  /// Sets up a device that was reset.
  private void initialise() {
    transport.status(DeviceStatus.ACKNOWLEDGE.bits());
    transport.status(DeviceStatus.DRIVER.bits());
    try {
      offered = transport.deviceFeatures() & ~declined;
      features = Negotiation.agree(transport, offered, accepted());
      boolean multiqueue = (features & Negotiation.MULTIQUEUE_FEATURES) != 0;
      queues.open(transport, features, multiqueue ? devicePairs() : 1);
    } catch (TransportException | LinuxException e) {
      transport.status(transport.status() | DeviceStatus.FAILED_BIT);
      throw e;
    }
    transport.status(DeviceStatus.DRIVER_OK.bits());
    state = State.STARTING;
  }

  /// Takes the steps after a reset for which the transport is ready.
  private void advance() {
    if (state == State.RESETTING && !transport.busy()) {
      detach();
      initialise();
    }
    if (state == State.RESETTING) {
      retryAt = clock.nanos() + RESET_POLL_NANOS;
    }
    if (state == State.STARTING && !transport.busy()) {
      started();
      // The bond may not have seen that the link was down, and a new back-end knows no station.
      if (link.up() && opened.isDone()) {
        announce.run();
      }
    }
  }

  private void started() {
    state = State.RUNNING;
    fault = "";
    armed = true;
    config = transport.config();
    link = linkOf(config);
    settings.reset(features, queues.pairs(), config.scaling());
    if (link.up()) {
      transmitter.resendOrphans();
    }
    flush();
    submitCommand();
  }

  private int devicePairs() {
    int count = transport.config().maxPairs();
    if (count > DriverQueues.DEVICE_PAIRS_MAX) {
      throw new TransportException(transport.name() + " changes its number of queue pairs");
    }
    return count;
  }

  private LinkState linkOf(NetConfig read) {
    if (Feature.STATUS.in(features) && !read.linkUp()) {
      return LinkState.DOWN;
    }
    boolean known = Feature.SPEED_DUPLEX.in(features) && read.speed() > 0;
    return known ? new LinkState(true, read.speed()) : LinkState.UP;
  }

  /// Gives the device the next command for its settings, unless it still has one.
  private void submitCommand() {
    ControlRing control = queues.control();
    if (state != State.RUNNING || control == null || awaited != null) {
      return;
    }
    ControlCommand command = settings.next();
    if (command != null) {
      awaited = control;
      control.submit(command);
    }
  }

  private void takeAnswer(ControlRing control) {
    ControlCommand command = control.command();
    switch (control.poll()) {
      case NONE -> {
        return;
      }
      case BROKEN -> fault("control ring: " + control.fault());
      case REFUSED -> refused(command);
      case OK -> {
        if (command.enablesPairs()) {
          transmitter.enableAll();
          pairs = transmitter.enabled();
          LOG.info("{}: {} queue pairs by {}", name, pairs, command.type());
        }
      }
    }
    awaited = null;
    submitCommand();
  }

  private void refused(ControlCommand command) {
    // QEMU refuses a second acknowledgement of one request, which does no harm.
    if (command.type() == ControlCommand.Type.ANNOUNCE_ACK) {
      return;
    }
    if (refusals.get() == 0) {
      LOG.warn(
          "{}: the device refuses {}; further refusals are only counted", name, command.type());
    }
    refusals.add(1);
    settings.refused(command);
  }

  /// The device was reset or is gone: every buffer is ours again.
  private void detach() {
    queues.detach();
    awaited = null;
    pairs = 1;
  }

  @Override
  public void used() {
    // It only had to wake the worker.
  }

  @Override
  public void changed() {
    if (closed) {
      takeBack();
      return;
    }
    attempt(this::advance);
    if (state == State.RUNNING) {
      attempt(this::look);
    }
    if (state == State.RUNNING && !opened.isDone() && transport.problem().isEmpty()) {
      opened();
    }
  }

  private void look() {
    int status = transport.status();
    if (status == VirtioTransport.GONE) {
      detach();
      broken("the device is gone");
    } else if ((status & DeviceStatus.NEEDS_RESET) != 0) {
      // After a lost link, a new back-end is expected to ask.
      faults.add(link.up() ? 1 : 0);
      restart("the device asks for a reset");
    } else {
      config = transport.config();
      linkChanged(linkOf(config));
      if (Feature.GUEST_ANNOUNCE.in(features)
          && config.announce()
          && settings.announcementRequested()) {
        announce.run();
        submitCommand();
      }
    }
  }

  private void linkChanged(LinkState now) {
    if (now.up() == link.up()) {
      // The speed may have changed.
      link = now;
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
  private void resetAfterLinkLoss() {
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
    attempt(() -> {
      transport.reset();
      state = State.RESETTING;
      advance();
    });
  }

  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (TransportException | LinuxException e) {
      broken(String.valueOf(e.getMessage()));
    }
  }

  private void broken(String why) {
    if (fault.isEmpty()) {
      LOG.warn("{} on {} does not work: {}; tried again every second", name, transport.name(), why);
    }
    fault = why;
    if (!opened.isDone()) {
      opened.completeExceptionally(new TransportException(why));
    }
    mendAt = Long.MAX_VALUE;
    state = State.BROKEN;
    link = LinkState.DOWN;
    retryAt = clock.nanos() + RETRY_NANOS;
  }

  private boolean retries() {
    return state == State.BROKEN || state == State.RESETTING;
  }

  private void retry() {
    if (clock.nanos() - retryAt < 0) {
      return;
    }
    if (state == State.BROKEN) {
      restart("next attempt");
    } else {
      changed();
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    if (mendAt != Long.MAX_VALUE) {
      resetAfterLinkLoss();
    }
    ControlRing control = awaited;
    if (control != null && state == State.RUNNING) {
      takeAnswer(control);
    }
    if (state != State.RUNNING) {
      if (retries()) {
        retry();
      }
      return 0;
    }
    if (armed) {
      armed = false;
      queues.disarm();
    }
    complete();
    int count = queues.receive(into, max);
    if (queues.receiveBroken()) {
      fault("receive ring: " + queues.receiveFault());
    }
    return count;
  }

  /// Releases the frames that the device has transmitted.
  private void complete() {
    if (state != State.RUNNING) {
      return;
    }
    RingFault found = queues.complete();
    if (found != RingFault.NONE) {
      fault("transmit ring: " + found);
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
    if (transmitter.enabled() == 1) {
      give(frames, 0, count);
      return;
    }
    for (int i = 0; i < count; i++) {
      transmitter.steer(frames[i]);
      give(frames, i, i + 1);
    }
  }

  private void give(Frame[] frames, int from, int to) {
    int done = from + transmitter.give(frames, from, to);
    while (done < to) {
      sendOne(frames[done]);
      done++;
      done += transmitter.give(frames, done, to);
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
    if (state == State.RUNNING) {
      queues.flush(transport);
    }
  }

  @Override
  public LinkState link() {
    return link;
  }

  @Override
  public boolean arm() {
    if (state != State.RUNNING) {
      return false;
    }
    armed = true;
    // Completions need an interrupt only when their frames or their room are needed.
    int pressing = Math.max(1, options.framesInFlight() / 2);
    boolean more =
        queues.arm(
            transmitter.inFlight() >= pressing
                || transmitter.room() == 0
                || transmitter.holdsOfPoolBelow(pressing));
    ControlRing control = awaited;
    return (control != null && control.arm()) || more;
  }

  @Override
  public long deadline() {
    return retries() ? retryAt : mendAt;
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

  /// The device's configuration as read last: MAC, MTU, speed and duplex; any thread.
  public NetConfig config() {
    return config;
  }

  @Override
  public int pending() {
    return transmitter.inFlight();
  }

  @Override
  public int sinceOldestPending() {
    return transmitter.sinceOldestInFlight();
  }

  @Override
  public int heldBuffers() {
    return queues.held();
  }

  /// Resets the device and gives everything back; on the worker, or when it has ended. It does not
  /// wait for a vhost-user back-end. Frames that one still reads in place are released later, on
  /// the worker, when it has stopped.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    link = LinkState.DOWN;
    mendAt = Long.MAX_VALUE;
    complete();
    if (state != State.CLOSED) {
      attemptReset();
    }
    state = State.CLOSED;
    LOG.info("{} ends: {}", name, nonZero());
    transport.close();
    takeBack();
  }

  /// Releases the frames that the device of a closed port cannot read any more.
  private void takeBack() {
    if (transport.busy()) {
      transmitter.detachCopied();
    } else {
      detach();
    }
    transmitter.dropOrphans();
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
