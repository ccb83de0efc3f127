package braid.host;

import braid.port.Port;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.hold.DelayedReceiver;
import braid.port.pipe.ThreadPipe;
import braid.port.wake.Sleeper;
import braid.port.wake.WakeSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A guest's device as its session has it: one [VhostNetDevice], or one on each of several workers,
/// which share the pairs of queues.
///
/// **Theory of operation.**
/// ```
///   guest ══ pair 0 ══ part of worker 1 ── ThreadPipe ──┐
///         ══ pair 1 ══ part of worker 2 ── ThreadPipe ──┴─ one port of the node's first worker
/// ```
/// Each part is a whole device with its own table of memory and its own translations, and starts
/// only those queues that are its: so a worker never waits for another one, and what two threads
/// share is the guest's memory alone. What a session changes, it changes in every part. The control
/// queue is the first part's; what the driver orders there is repeated by the others, and answered
/// when all have done so.
///
/// A pair moves to another worker ([#move]) while the guest goes on: its queues stand still for
/// that time, frames for the guest wait, and those on their way stay in the pipe.
///
/// **Thread**: control threads, which hold [#lock] while they start, stop or move queues.
@SuppressWarnings("exports") // only the node uses the members with internal types
public final class SpreadDevice {
  /// Something to find out of a part.
  ///
  /// @param <T> the answer
  /// @param <X> what it may throw
  @FunctionalInterface
  public interface Question<T, X extends Exception> {
    /// Runs on the part's worker.
    T ask(VhostNetDevice device) throws X;
  }

  /// What one worker has of the device.
  public record Part(VhostNetDevice device, Worker worker) {
    /// Does something with it on its worker and waits until it is done.
    public void run(Consumer<VhostNetDevice> action) {
      worker.run(() -> action.accept(woken()));
    }

    /// The same with an answer.
    ///
    /// @throws X what the question threw
    public <T, X extends Exception> T call(Question<T, X> question) throws X {
      return worker.call(() -> question.ask(woken()));
    }

    /// Does something with it soon.
    void post(Consumer<VhostNetDevice> action) {
      worker.submit(() -> action.accept(woken()));
    }

    /// Every command passes here, so none has to know whether it gives a pump work.
    private VhostNetDevice woken() {
      device.wake();
      return device;
    }
  }

  /// Most actions that a session queues for a worker before it waits for them.
  private static final int POSTED_MAX = 256;

  private final List<Part> parts;
  private final ControlPump control;
  private final AtomicInteger posted = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();

  /// By pair: which part has it.
  private final int[] owners = new int[NetDevice.PAIRS_MAX];

  /// By pair: what it counts on all workers. Empty when the device is in one piece.
  private final List<PortCounters> counted = new CopyOnWriteArrayList<>();

  private final int firstOwner;
  private volatile int pairs;

  /// By pair; empty when the device is in one piece and its port is used directly.
  private final List<ThreadPipe> pipes = new CopyOnWriteArrayList<>();

  /// Has a permit for each pair that may be added; null while the number of pairs is fixed.
  private volatile @Nullable Supplier<Semaphore> budget;

  private int added;

  /// Makes an added pair part of the joined port.
  private IntConsumer connect = _ -> {};

  /// Has the other ends.
  private @Nullable Worker joined;

  private @Nullable SentLedger own;

  /// A device in one piece.
  public SpreadDevice(VhostNetDevice device, Worker worker) {
    this(List.of(new Part(device, worker)), 0);
  }

  /// A device of one or more parts, of equal names and as many pairs each. Pairs are dealt out in
  /// turn.
  ///
  /// @param from index of the part that gets the first pair
  public SpreadDevice(List<Part> parts, int from) {
    this.parts = List.copyOf(parts);
    this.firstOwner = from;
    this.control = new ControlPump(first());
    while (pairs < first().pairs()) {
      assignPair();
    }
    // The port of all pairs shows the counters of the first.
    PortCounters all = part(0).device.pair(0).counters();
    for (int i = 1; i < parts.size(); i++) {
      all.include(parts.get((from + i) % parts.size()).device.pair(0).counters());
    }
    if (parts.size() > 1) {
      first().commands().statistics().pairs(counted::get);
    }
  }

  /// Gives the next pair, which all parts have, to one of them.
  private void assignPair() {
    int pair = pairs;
    owners[pair] = (firstOwner + pair) % parts.size();
    if (parts.size() > 1) {
      counted.add(together(pair));
    }
    pairs = pair + 1;
  }

  /// What a pair counts, on whichever worker.
  private PortCounters together(int pair) {
    PortCounters sum = new PortCounters();
    parts.forEach(part -> sum.include(part.device.pair(pair).own()));
    return sum;
  }

  /// Makes one port of all pairs for a worker that has none of the parts. Once, before there is a
  /// session.
  ///
  /// @param ends   pipes to that worker, one from each pair of the part that has it; pumped from
  ///               now on
  /// @param worker whose port it is
  public Port join(List<ThreadPipe> ends, Worker worker) {
    Port all = joinAll(ends, worker);
    return ends.size() == 1 ? ends.getFirst().port() : all;
  }

  private QueuePairs joinAll(List<ThreadPipe> ends, Worker worker) {
    joined = worker;
    QueuePairs all =
        new QueuePairs(pump(ends.getFirst()), worker.clock(), _ -> false, this::delayedUntil);
    ends.stream().skip(1).forEach(end -> all.add(pump(end)));
    Part first = parts.getFirst();
    first.run(device -> {
      device.lead(new Rest(worker), by -> worker.submit(() -> all.scaled(by)));
      Sleeper sleeper = new Sleeper(all.name(), () -> device.deadline() == Long.MAX_VALUE);
      device.onControlWork(sleeper::wake);
      first.worker.add(control, sleeper);
    });
    return all;
  }

  private long delayedUntil() {
    long latest = DelayedReceiver.NEVER;
    for (int i = 0; i < parts.size(); i++) {
      latest = Math.max(latest, parts.get(i).device.delayedUntil());
    }
    return latest;
  }

  /// Starts the pipe of the next pair, and returns its other end.
  private Port pump(ThreadPipe pipe) {
    int pair = pipes.size();
    pipes.add(pipe);
    part(pair).run(_ -> startPump(pair));
    return pipe.port();
  }

  /// On the pair's worker.
  private void startPump(int pair) {
    ThreadPipe pipe = pipes.get(pair);
    WakeSource queues = part(pair).device.pair(pair).wakeSource();
    WakeSource end = pipe.wakeSource();
    Sleeper sleeper = new Sleeper(pipe.port().name(), () -> queues.idle() && end.idle());
    queues.onWork(sleeper::wake);
    end.onWork(sleeper::wake);
    part(pair).worker.add(pipe, sleeper);
  }

  /// Makes one port of all pairs, including those that [#grow] adds. Call it once, in place of
  /// [#join] and before there is a session. A [#ledger] needs room for [NetDevice#PAIRS_MAX] pairs.
  ///
  /// @param worker  whose port it is: that of the only part, or one that has no part
  /// @param pipeOf  makes the pipe from a pair to that worker, if that has no part
  /// @param permits each added pair holds one until [#close]; devices may share them. It is
  ///     asked only when a pair is added or returned
  public Port growingPort(
      Worker worker, IntFunction<ThreadPipe> pipeOf, Supplier<Semaphore> permits) {
    budget = permits;
    if (has(worker)) {
      return first().allPairs();
    }
    QueuePairs all = joinAll(IntStream.range(0, pairs).mapToObj(pipeOf).toList(), worker);
    connect =
        pair -> {
          Port end = pump(pipeOf.apply(pair));
          worker.run(() -> all.add(end));
        };
    return all;
  }

  /// Whether it has a [#growingPort]; any thread.
  public boolean grows() {
    return budget != null;
  }

  /// Adds pairs of queues until there are `count`. They stay until [#close]. The control queue must
  /// be stopped, because its number changes.
  ///
  /// @param count at most [NetDevice#PAIRS_MAX]
  /// @throws NoMemoryException when a pair is missing, and there is no permit for it
  public synchronized void grow(int count) {
    Objects.checkIndex(count - 1, NetDevice.PAIRS_MAX);
    while (pairs < count) {
      Supplier<Semaphore> permits = budget;
      if (permits == null || !permits.get().tryAcquire()) {
        throw new NoMemoryException(
            "the node has no room for more than "
                + pairs
                + " queue pairs of this guest: give the machines fewer queues, or the node more heap, open files or workers");
      }
      added++;
      each(VhostNetDevice::addPair);
      assignPair();
      connect.accept(pairs - 1);
    }
  }

  /// A session begins: all parts report to it, and the first answers for its heap.
  ///
  /// @throws NoMemoryException when there is no memory for it
  public void attach(PortListener session) {
    each(device -> device.attach(session, device == first() ? GuestPool.SESSION_BYTES : 0));
  }

  /// The parts that follow, and the worker with the joined port: its orders are posted before
  /// these.
  private final class Rest implements Followers {
    private final Worker spreading;

    Rest(Worker spreading) {
      this.spreading = spreading;
    }

    private List<Part> others() {
      return parts.subList(1, parts.size());
    }

    @Override
    public void features(long negotiated) {
      others().forEach(part -> part.post(device -> device.commands().features(negotiated)));
    }

    @Override
    public void follow(byte[] command, Runnable done) {
      AtomicInteger left = new AtomicInteger(parts.size());
      Runnable one =
          () -> {
            if (left.decrementAndGet() == 0) {
              parts.getFirst().worker.submit(done);
            }
          };
      spreading.submit(one);
      for (Part part : others()) {
        part.post(device -> {
          device.commands().follow(command);
          one.run();
        });
      }
    }
  }

  /// Notes which frames of the guest were passed on; once, before there is a session.
  public void ledger(SentLedger ledger) {
    own = ledger;
    each(device -> device.ledger(ledger));
  }

  /// Notes it elsewhere for queues that start from now on.
  ///
  /// @param other null for our own ledger again
  public void borrow(@Nullable SentLedger other) {
    SentLedger mine = own;
    if (mine != null) {
      mine.clear(); // it is out of date by the time when it is asked
    }
    each(device -> device.ledger(other == null ? mine : other));
  }

  /// What the guest's driver has ordered and still holds, for [#repeat]; a control thread.
  public List<byte[]> orders() {
    return parts.getFirst().call(device -> device.commands().standing());
  }

  /// Carries out a driver's earlier orders; the worker of the first part.
  public void repeat(List<byte[]> orders) {
    for (Part part : parts) {
      Consumer<VhostNetDevice> all = device -> orders.forEach(device.commands()::follow);
      if (part.worker.owns()) {
        all.accept(part.woken());
      } else {
        part.post(all);
      }
    }
  }

  /// The queues are to start soon, in a session that goes on here: frames for the guest wait.
  public void expect() {
    for (int i = 0; i < pairs; i++) {
      int pair = i;
      part(i).run(device -> device.expect(pair));
    }
  }

  /// The part with the control queue.
  public VhostNetDevice first() {
    return parts.getFirst().device;
  }

  /// All parts.
  public List<Part> parts() {
    return parts;
  }

  /// That worker has a part of it.
  public boolean has(Worker worker) {
    return parts.stream().anyMatch(part -> part.worker.equals(worker));
  }

  /// The part that the calling worker has.
  public VhostNetDevice here() {
    return parts.stream()
        .filter(part -> part.worker.owns())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no part of it is this thread's"))
        .device;
  }

  /// The part with a queue.
  ///
  /// @param queue as the specification counts
  public Part at(int queue) {
    int pair = pairOf(queue);
    return pair < 0 ? parts.getFirst() : part(pair);
  }

  /// The pair that a queue belongs to, -1 for the control queue.
  public int pairOf(int queue) {
    return queue == 2 * pairs ? -1 : queue / 2;
  }

  /// The guest transmits to that queue.
  public boolean transmits(int queue) {
    return (queue & 1) == 1;
  }

  /// The part with a pair of queues.
  public Part part(int pair) {
    return parts.get(owners[pair]);
  }

  /// Index of the part that has a pair; the thread that moves them.
  public int owner(int pair) {
    return owners[pair];
  }

  /// Does the same with each part and waits until it is done.
  public void each(Consumer<VhostNetDevice> action) {
    parts.forEach(part -> part.run(action));
  }

  /// Does the same with each part soon. Now and then it waits for them, so that a front-end cannot
  /// fill the heap by talking faster than a worker follows; not for a worker.
  public void post(Consumer<VhostNetDevice> action) {
    if (posted.incrementAndGet() % POSTED_MAX == 0) {
      each(action);
    } else {
      parts.forEach(part -> part.post(action));
    }
  }

  /// Tells the parts that do not have a queue whether it runs.
  public void runs(int queue, boolean on) {
    if (parts.size() > 1) {
      VhostNetDevice owner = at(queue).device;
      post(device -> device.elsewhere(queue, on && device != owner));
    }
  }

  /// Held while queues start, stop or move.
  public ReentrantLock lock() {
    return lock;
  }

  /// Gives a pair of queues to another part. They stand still: stopped, or paused to go on soon.
  ///
  /// @param to index of the part
  public void move(int pair, int to) {
    Part from = part(pair);
    Part next = parts.get(to);
    ThreadPipe pipe = pipes.get(pair);
    Optional<ReceiveBacklog> waiting =
        from.call(device -> {
          from.worker.remove(pipe);
          return device.give(pair);
        });
    pipe.move(next.device.pair(pair), next.worker::wake);
    owners[pair] = to;
    next.run(device -> {
      waiting.ifPresent(frames -> device.take(pair, frames));
      startPump(pair);
    });
  }

  /// How much work each pair has been, for comparison; any thread.
  public long[] work() {
    return pipes.stream().mapToLong(ThreadPipe::work).toArray();
  }

  /// Throws away what the guest has sent and the joined port has not given yet.
  public void forget() {
    Worker worker = joined;
    if (worker != null) {
      worker.run(() -> pipes.forEach(ThreadPipe::drainFar));
    }
  }

  /// Ends the pipes; no session is left.
  public synchronized void close() {
    Supplier<Semaphore> permits = budget;
    budget = null;
    if (permits != null && added > 0) {
      permits.get().release(added);
    }
    for (int i = 0; i < pipes.size(); i++) {
      Worker owner = part(i).worker;
      ThreadPipe pipe = pipes.get(i);
      owner.run(() -> {
        owner.remove(pipe);
        pipe.drainNear();
      });
    }
    if (!pipes.isEmpty()) {
      Worker first = parts.getFirst().worker;
      first.run(() -> first.remove(control));
    }
    forget();
  }

  @Override
  public String toString() {
    return first().pair(0).name() + Arrays.toString(Arrays.copyOf(owners, pairs));
  }
}
