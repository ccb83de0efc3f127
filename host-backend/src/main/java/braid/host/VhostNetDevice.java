package braid.host;

import braid.host.memory.GuestAddresses;
import braid.host.memory.GuestMemory;
import braid.kernel.Fd;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.hold.DelayedReceiver;
import braid.virtio.ProtocolException;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.RingFault;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A guest's network device: its memory, its queues, how both sides notify each other, and its
/// link. Frames go through its pairs of queues, each a [QueuePair]; a session (see
/// `braid.host.session`) talks to the device.
///
/// **Theory of operation.** The device lives as long as the node; front-ends come and go. While
/// none is there its link is down, its ports give nothing, and what is sent to them is dropped and
/// counted. A session changes it by commands on the worker only: memory table, IOTLB, and each
/// queue's start, stop, enabling and notifications.
///
/// Queues are numbered as the specification does (VIRTIO 1.3, 5.1.2): the guest receives from 0, 2
/// and so on, transmits to 1, 3 and so on, and sends commands in the last one.
///
/// *Notifications*: kicks are reads of the kick eventfd in the worker's io_uring and only wake the
/// worker, which then looks at the rings; so a kick can be neither lost nor too early. Calls are
/// written once a batch, if the guest asked for them. *Pauses.* While the session changes the
/// memory or the settings of a queue, the queue pauses: nothing is taken from the guest, frames for
/// it wait, and its link stays as it was. A queue whose own addresses an IOMMU has taken back
/// pauses too: the addresses are requested, and it continues where it was. Frames wait at most
/// [Pauses#NANOS_MAX] for a queue.
///
/// *IOTLB misses* hold the chain on its ring until the front-end has answered; nothing is dropped.
///
/// A guest with several pairs of queues may have several workers: see [SpreadDevice].
///
/// **Thread**: the worker's.
@SuppressWarnings("exports") // only the node uses the members with internal types
public final class VhostNetDevice {
  /// How often a control queue without a kick eventfd is looked at while the worker sleeps.
  private static final long POLLED_NANOS = 100_000;

  private final String name;
  private final Clock clock;
  private final IoUring ring;
  private final PortCounters counters = new PortCounters();
  private final GuestPool pool;
  private final RingFaults faults;
  private final GuestAddresses addresses;

  /// Control threads read this list too.
  private final List<QueuePair> pairs = new CopyOnWriteArrayList<>();

  private final QueuePairs together;
  private final List<QueueState> queues = new ArrayList<>();
  private final QueueState controlState;
  private final Pauses pauses;
  private final ReceiveFilter filter;
  private final HashReport report = new HashReport();
  private final ControlCommands commands;
  private final ControlQueue control;
  private final PairSteering steering;

  private PortListener listener = PortListener.NOBODY;
  private boolean served = true;
  private Runnable wakeControl = () -> {};
  private long allowedOffloads = ControlCommands.ALL_OFFLOADS;
  private int mtu = Frame.BYTES_MAX;
  private @Nullable SentLedger ledger;

  /// Heap reserved for the session, without its rings.
  private long reserved;

  /// A device without a guest, alone on its worker, with one pair of queues.
  ///
  /// @param name  for logs and metrics
  /// @param clock the worker's
  /// @param ring  the worker's waiter
  public VhostNetDevice(String name, Clock clock, IoUring ring) {
    this(name, clock, ring, new GuestPool(), 1);
  }

  /// A device without a guest.
  ///
  /// @param name  for logs and metrics
  /// @param clock the worker's
  /// @param ring  the worker's waiter
  /// @param pool  of all guests of the worker
  /// @param pairs how many pairs of queues it has, from 1 on
  public VhostNetDevice(String name, Clock clock, IoUring ring, GuestPool pool, int pairs) {
    this.clock = clock;
    this.pool = pool;
    this.name = name;
    this.ring = ring;
    this.faults = new RingFaults(counters);
    this.addresses =
        new GuestAddresses(clock, counters, pool.preview(), (at, how) -> listener.miss(at, how));
    this.controlState = new QueueState(0, ring, pool, addresses);
    queues.add(controlState);
    this.pauses = new Pauses(clock, queues);
    this.filter = new ReceiveFilter(counters);
    this.together =
        new QueuePairs(newPair(), clock, pair -> this.pairs.get(pair).idle(), this::delayedUntil);
    while (this.pairs.size() < pairs) {
      addPair();
    }
    this.steering = new PairSteering(this.pairs, this::update, together::scaled);
    this.commands =
        new ControlCommands(counters, filter, report, this.pairs, steering, () -> listener);
    this.control = new ControlQueue(orders(), pool, addresses.log(), commands, this::serveControl);
    orders().path = control;
  }

  /// Adds a pair of queues before the control queue, which must be stopped.
  void addPair() {
    together.add(newPair());
  }

  private QueuePair newPair() {
    int index = controlState.index;
    QueueState receive = new QueueState(index, ring, pool, addresses);
    QueueState transmit = new QueueState(index + 1, ring, pool, addresses);
    transmit.sent = ledger == null ? null : ledger.of(pairs.size());
    QueuePair pair = new QueuePair(name, clock, counters, this, receive, transmit);
    pair.into().mtu(mtu);
    queues.addAll(index, List.of(receive, transmit));
    controlState.index += 2;
    pairs.add(pair);
    return pair;
  }

  // For the parts of a device that is spread over workers, before they start and on their workers.

  /// What the driver orders here is for the others too.
  void lead(Followers others, Consumer<@Nullable ReceiveScaling> spreading) {
    control.lead(others);
    steering.spreading(spreading);
  }

  /// Sets what wakes the [ControlPump].
  void onControlWork(Runnable wake) {
    wakeControl = wake;
  }

  /// Wakes all its pumps, because a command of the session or the driver may give any of them work.
  void wake() {
    wakeControl.run();
    for (int i = 0; i < pairs.size(); i++) {
      pairs.get(i).wake();
    }
  }

  /// What carries out the driver's orders; they may come from the part that leads.
  ControlCommands commands() {
    return commands;
  }

  /// The queue runs on another worker, or does not.
  void elsewhere(int index, boolean on) {
    queues.get(index).elsewhere = on;
  }

  /// What was passed on is noted there from now on; before there is a session.
  void ledger(@Nullable SentLedger ledger) {
    this.ledger = ledger;
    for (int i = 0; i < pairs.size(); i++) {
      queues.get(2 * i + 1).sent = ledger == null ? null : ledger.of(i);
    }
  }

  /// Gives away a pair of queues that stands still.
  ///
  /// @return the frames that wait for it; empty when it was not to go on soon
  Optional<ReceiveBacklog> give(int pair) {
    boolean paused = queues.get(2 * pair).paused;
    Optional<ReceiveBacklog> waiting =
        paused ? Optional.of(pairs.get(pair).into().give()) : Optional.empty();
    stop(2 * pair);
    stop(2 * pair + 1);
    return waiting;
  }

  /// Takes a pair of queues that another part gave, to start it soon.
  void take(int pair, ReceiveBacklog waiting) {
    pairs.get(pair).into().take(waiting);
    expect(pair);
  }

  /// A pair of queues is to start soon: frames for it wait.
  void expect(int pair) {
    for (int i = 2 * pair; i < 2 * pair + 2; i++) {
      pauses.begin(queues.get(i));
      queues.get(i).path.pause();
    }
    update();
  }

  /// How many queues there can be.
  public int queues() {
    return 2 * pairs.size() + 1;
  }

  /// How many pairs of queues there are.
  public int pairs() {
    return pairs.size();
  }

  /// The guest as one port, however many pairs of queues it has.
  public Port port() {
    return pairs.size() == 1 ? pairs.getFirst() : together;
  }

  /// The guest as one port that also includes the pairs that are added later.
  public Port allPairs() {
    return together;
  }

  /// The port that is a pair of queues.
  ///
  /// @param index from 0 on
  public QueuePair pair(int index) {
    return pairs.get(index);
  }

  /// See [DelayedReceiver#delayedUntil]; any thread.
  long delayedUntil() {
    long latest = DelayedReceiver.NEVER;
    for (int i = 0; i < pairs.size(); i++) {
      latest = Math.max(latest, pairs.get(i).delayedUntil());
    }
    return latest;
  }

  /// The control queue.
  private QueueState orders() {
    return controlState;
  }

  // For the pairs.

  GuestPool pool() {
    return pool;
  }

  /// The guest's memory, which its frames point into.
  public GuestAddresses space() {
    return addresses;
  }

  /// Which frames the guest wants.
  ReceiveFilter filter() {
    return filter;
  }

  /// What the guest wants to know of them.
  HashReport report() {
    return report;
  }

  /// Does what is due for all queues.
  void runDueWork() {
    long now = clock.nanos();
    if (now >= pauses.deadline()) {
      pauses.end();
      update();
    }
    if (now >= addresses.again()) {
      lookAgain();
    }
    if (control.pending() || orders().polled()) {
      serveControl();
    }
  }

  /// When to call [#runDueWork].
  long deadline() {
    long soonest = Math.min(pauses.deadline(), addresses.again());
    return orders().polled() ? Math.min(soonest, clock.nanos() + POLLED_NANOS) : soonest;
  }

  /// There may be more orders.
  boolean pending() {
    return control.pending();
  }

  /// Requests missing translations again: for rings here; for frames the queues do it when they
  /// look at their chains.
  private void lookAgain() {
    addresses.looked();
    for (QueueState queue : queues) {
      queue.ask();
    }
    serveControl();
  }

  /// A queue could not be worked on.
  ///
  /// @param result [DeviceQueue#MISS] or [DeviceQueue#BROKEN]
  void queueFailed(QueueState queue, int result) {
    Memory.settle();
    DeviceQueue device = queue.device;
    if (device == null || queue.broken) {
      return;
    }
    if (result == DeviceQueue.MISS) {
      addresses.missed(device);
      return;
    }
    RingFault fault = device.fault();
    faults.count(fault);
    queue.broken = true;
    queue.error.ring();
    update();
    listener.broken(queue.index, fault + " (VIRTIO " + fault.clause() + ")");
  }

  private void serveControl() {
    wake();
    if (served) {
      control.serve();
      if (control.lastResult() < 0) {
        queueFailed(orders(), control.lastResult());
      }
    }
  }

  // From here on: what a session does, as commands on the worker.

  /// A session begins: the device reports to it until [#detach].
  ///
  /// @throws NoMemoryException when there is no memory for it
  void attach(PortListener session) {
    attach(session, GuestPool.SESSION_BYTES);
  }

  /// @param heapBytes what this part answers for of the session's heap
  void attach(PortListener session, long heapBytes) {
    detach();
    pool.reserve(heapBytes, "the guest");
    reserved = heapBytes;
    listener = session;
  }

  /// The session is over: all queues stop, the memory goes as soon as no frame is left in it.
  public void detach() {
    listener = PortListener.NOBODY;
    for (QueueState queue : queues) {
      stop(queue.index);
      queue.enabled = false;
      queue.elsewhere = false;
      queue.error.fd(null);
    }
    for (QueuePair pair : pairs) {
      pair.announce(0);
    }
    translated(false);
    log(null);
    pool.free(reserved);
    reserved = 0;
    served = true;
    newDriver(0);
    memory(GuestMemory.empty());
    update();
  }

  /// Sets which addresses the guest may take by a command (CTRL_MAC_ADDR); all at first. Asked on
  /// the worker, so it must not wait for anything.
  public void addresses(LongPredicate allowed) {
    commands.addresses(allowed);
  }

  /// The device was reset: what the driver had set through the control queue is forgotten.
  ///
  /// @param mac address in the configuration space, 0 when it is not known
  public void newDriver(long mac) {
    commands.reset(mac);
  }

  /// The driver may be served, or not yet.
  public void serve(boolean on) {
    served = on;
    update();
    serveControl();
  }

  /// The largest packet that the guest takes, if it negotiated MTU.
  public void mtu(int bytes) {
    mtu = bytes;
    for (QueuePair pair : pairs) {
      pair.into().mtu(bytes);
    }
  }

  /// Sets whether the guest gets large frames and partial checksums where it has negotiated them;
  /// on at first. It outlasts sessions. The offered features stay the same, because a running
  /// machine cannot connect to a device with fewer.
  public void receiveOffloads(boolean on) {
    allowedOffloads = on ? ControlCommands.ALL_OFFLOADS : 0;
    pairs.forEach(pair -> pair.into().applyOffloads());
  }

  long allowedOffloads() {
    return allowedOffloads;
  }

  /// Replaces the memory table. Queues whose rings moved were stopped before.
  public void memory(GuestMemory next) {
    addresses.memory(next);
  }

  /// From now on each page that the device writes is noted there, see [DirtyLog].
  ///
  /// @param log stays until the next call; null for nowhere
  void log(@Nullable MemorySegment log) {
    addresses.log().to(log);
  }

  /// From now on addresses are behind an IOMMU, or not any more; no queue is started.
  ///
  /// @param on ACCESS_PLATFORM was negotiated
  public void translated(boolean on) {
    if (on && !addresses.translated()) {
      pool.reserve(GuestPool.IOTLB_BYTES, "the table of the guest's IOMMU");
    } else if (!on && addresses.translated()) {
      pool.free(GuestPool.IOTLB_BYTES);
    }
    addresses.translated(on);
  }

  /// The front-end sends a translation, which was checked ([braid.host.memory.Iotlb#check]). Queues
  /// that waited for it go on.
  public void update(long iova, long bytes, long user, int permissions) {
    addresses.update(iova, bytes, user, permissions);
    for (QueueState queue : queues) {
      if (queue.resume()) {
        queue.path.resume();
        goOn(queue);
      }
    }
    serveControl();
  }

  /// The front-end takes a range back: nothing in it is touched any more when this returns. Frames
  /// that are out were copied; queues whose rings lie there are suspended.
  ///
  /// @param last its last address
  public void invalidate(long first, long last) {
    addresses.invalidate(first, last);
    for (QueueState queue : queues) {
      if (queue.suspend(first, last)) {
        pauses.begin(queue);
        queue.path.suspend();
      }
    }
    update();
  }

  /// Starts a queue.
  ///
  /// @return false when a translation of the ring's own addresses is missing: it was asked for,
  ///     start again after the update
  /// @throws ProtocolException when the ring is not in the guest's memory
  /// @throws NoMemoryException when it does not fit into ours
  public boolean start(int index, QueueSetup setup) throws ProtocolException {
    QueueState queue = queues.get(index);
    halt(queue);
    DeviceQueue device = queue.open("ring " + index, setup);
    if (device == null) {
      return false;
    }
    queue.path.start(device, setup.features());
    queue.paused = false;
    kick(index, setup.kick());
    goOn(queue);
    serveControl();
    return true;
  }

  /// Queues of frames are looked at anyway from now on. The control queue is not: without its kicks
  /// it would be forgotten.
  private void goOn(QueueState queue) {
    if (queue != orders()) {
      queue.disarm();
      pairs.get(queue.index / 2).awake();
    }
    Memory.settle();
    update();
  }

  /// Stops a queue; its ring is not touched any more.
  ///
  /// @return position from which to go on, -1 when it was not started
  public int stop(int index) {
    QueueState queue = queues.get(index);
    boolean waited = queue.paused;
    int base = halt(queue);
    if (waited || base >= 0) {
      queue.path.stop();
    }
    queue.paused = false;
    update();
    return base;
  }

  /// Stops a queue as [#stop] does, but it is to go on soon: what is for the guest waits.
  public int pause(int index) {
    QueueState queue = queues.get(index);
    boolean broken = queue.broken;
    int base = halt(queue);
    if (base >= 0 && !broken) {
      pauses.begin(queue);
      queue.path.pause();
    } else {
      queue.path.stop();
    }
    update();
    return base;
  }

  private static int halt(QueueState queue) {
    if (queue.device != null) {
      queue.path.letGo();
    }
    return queue.close();
  }

  /// A queue is started, and its ring may be touched.
  boolean started(int index) {
    return queues.get(index).live();
  }

  /// Enables or disables a queue.
  public void enable(int index, boolean on) {
    queues.get(index).enabled = on;
    update();
    serveControl();
  }

  /// Exchanges the eventfd of our notifications, if the queue is started.
  public void call(int index, @Nullable Fd fd) {
    queues.get(index).call(fd);
  }

  /// Exchanges the eventfd that reports a broken ring.
  public void error(int index, @Nullable Fd fd) {
    queues.get(index).error.fd(fd);
  }

  /// Exchanges the eventfd of the guest's notifications, if the queue is started.
  public void kick(int index, @Nullable Fd fd) {
    QueueState queue = queues.get(index);
    queue.watch(fd, queue == orders() ? this::serveControl : () -> kicked(index / 2));
    if (queue != orders()) {
      kicked(index / 2);
    }
  }

  private void kicked(int pair) {
    together.poll(pair);
    pairs.get(pair).wake();
  }

  /// No frame is taken from this queue until it is started again.
  ///
  /// @param index of a queue that the guest transmits to
  /// @return done when all frames taken from it so far have come back
  public CompletableFuture<Void> drain(int index) {
    return pairs.get(index / 2).out().drain();
  }

  private void update() {
    wake();
    for (QueuePair pair : pairs) {
      pair.update(served);
    }
    together.poll(pairs.size() - 1);
  }
}
