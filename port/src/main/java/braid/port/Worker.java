package braid.port;

import braid.port.thread.Threads;
import braid.port.wake.LostWakeUps;
import braid.port.wake.Sleeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One thread that owns some cables and everything plugged into them.
///
/// **Theory of operation.** A turn of the loop runs the posted commands, pumps the cables,
/// lets the waiter submit and handle completions, and starts again while anything moved. When
/// nothing moved for the spin time, every port is armed (it must wake us from now on), a last look
/// catches what came in between, and the thread waits in the one place where all its file
/// descriptors are: the waiter. Time is read once a turn; ports read it from [#clock].
///
/// After a turn of more than half the spin time it does not spin: beside such work a wake-up costs
/// little, and the receiver of those frames needs a processor.
///
/// **Quiet cables.** While some cables are busy, those that moved nothing for a millisecond get a
/// twentieth of the time between them. Each waits a millisecond at most until it is looked at
/// again. The cables of a node's idle guests are left out until an event wakes them.
///
/// Control threads never touch ports. They post commands ([#submit], [#call]), which run here
/// between two batches, so no port has a lock.
///
/// **Failures.** A Throwable out of a turn, whatever it was doing, goes to the fault handler: the
/// handler ends the session of a peer that took its memory away and returns true, and the loop goes
/// on. Anything else is a bug of ours: the worker stops and logs it. Code that works on frames of
/// several peers does not throw for the fault of one: it reports it ([#lost]) and goes on with the
/// others.
public final class Worker implements AutoCloseable {
  /// Decides what a Throwable from a pump means.
  @FunctionalInterface
  public interface FaultHandler {
    /// Runs on the worker.
    ///
    /// @return true when the cause was removed and the loop may go on
    boolean handle(Throwable fault);
  }

  /// Something to do on the worker.
  ///
  /// @param <X> what it may throw
  @FunctionalInterface
  public interface Command<X extends Exception> {
    /// Runs on the worker.
    void run() throws X;
  }

  /// Something to find out on the worker.
  ///
  /// @param <T> the answer
  /// @param <X> what it may throw
  @FunctionalInterface
  public interface Question<T, X extends Exception> {
    /// Runs on the worker.
    T ask() throws X;
  }

  /// The worker ended before it came to a command.
  public static final class EndedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private EndedException(String worker, @Nullable Throwable why) {
      super("worker " + worker + " has ended", why);
    }
  }

  /// So much work between two sleeps is more than that of a single frame.
  private static final int COALESCED = 8;

  /// How often in a row the handler may itself meet memory that is gone.
  private static final int HANDLED_MAX = 8;

  /// Whose thread this is.
  private static final ThreadLocal<@Nullable Worker> HERE = new ThreadLocal<>();

  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  private final Clock source;
  private final Waiter waiter;
  private final long spinNanos;
  private final Thread thread;
  private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
  private final PumpSchedule schedule;

  private FaultHandler faults = fault -> false;
  private long coalesceNanos;
  private long coalescesUntil = Long.MIN_VALUE;

  /// Work since the last sleep began.
  private long batch;

  private long now;
  private @Nullable InternalError reported;
  private final List<Frame> suspects = new ArrayList<>();
  private volatile boolean running = true;
  private volatile @Nullable Throwable failure;

  /// A worker that has not started.
  ///
  /// @param name      the thread's name
  /// @param source    time
  /// @param waiter    where it sleeps; closed by the worker when it ends
  /// @param spinNanos how long it looks again before it sleeps; 0 sleeps at once, [Long#MAX_VALUE]
  ///     never sleeps
  public Worker(String name, Clock source, Waiter waiter, long spinNanos) {
    this.source = source;
    this.waiter = waiter;
    this.spinNanos = spinNanos;
    this.now = source.nanos();
    this.schedule = new PumpSchedule(source, now, spinNanos, LostWakeUps.PROCESS);
    this.thread = Threads.daemon(name, this::work);
  }

  /// Reports that memory of some peer is gone, found while working for others: the fault handler of
  /// this thread's worker is called for it at the end of the turn.
  ///
  /// @param fault what the access threw
  /// @param frame that lies in such memory, to be released when the handler has looked for the
  ///              cause; null for none
  /// @throws InternalError the same, when no worker runs this
  public static void lost(InternalError fault, @Nullable Frame frame) {
    Worker here = HERE.get();
    if (here == null) {
      if (frame != null) {
        frame.release();
      }
      throw fault;
    }
    here.reported = fault;
    if (frame != null) {
      here.suspects.add(frame);
    }
  }

  /// Reports an earlier access to a peer's memory that failed ([Memory#settle], [#lost]), so that
  /// its error cannot come in the middle of what follows.
  public static void settle() {
    try {
      Memory.settle();
    } catch (InternalError fault) {
      lost(fault, null);
    }
  }

  /// Starts the thread. Set the fault handler before.
  public Worker start() {
    thread.start();
    return this;
  }

  /// Sets who judges Throwables; before [#start].
  public Worker faults(FaultHandler handler) {
    faults = handler;
    return this;
  }

  /// Under load it sleeps for so long without arming its ports, as a NIC coalesces interrupts.
  /// Commands can wait as long. Before [#start].
  public void coalesce(long nanos) {
    coalesceNanos = nanos;
  }

  /// The time of this turn, for ports of this worker: a field read.
  public Clock clock() {
    return () -> now;
  }

  /// Where it sleeps.
  public Waiter waiter() {
    return waiter;
  }

  /// Posts a command that runs between two batches. Any thread; keeps the order of one caller.
  /// After the worker has ended it is not run.
  public void submit(Runnable command) {
    commands.add(command);
    waiter.wake();
  }

  /// Ends its sleep, present or next; any thread.
  public void wake() {
    waiter.wake();
  }

  /// Runs `command` on the worker and waits until it is done: before [#start] until after it,
  /// on the worker itself at once.
  ///
  /// @throws EndedException when the worker has ended; the command was not run then
  /// @throws X what the command threw
  public <X extends Exception> void run(Command<X> command) throws X {
    Question<Boolean, X> done =
        () -> {
          command.run();
          return true;
        };
    call(done);
  }

  /// The same with an answer.
  ///
  /// @throws EndedException when the worker has ended; it was not asked then
  /// @throws X what the question threw
  public <T, X extends Exception> T call(Question<T, X> question) throws X {
    return call(question, true);
  }

  /// The same for a caller that must know the outcome. An interrupt is kept for later.
  public <T, X extends Exception> T callUninterruptibly(Question<T, X> question) throws X {
    return call(question, false);
  }

  private <T, X extends Exception> T call(Question<T, X> question, boolean interruptible) throws X {
    if (Thread.currentThread() == thread) {
      return question.ask();
    }
    CompletableFuture<T> answer = new CompletableFuture<>();
    submit(() -> {
      try {
        T got = question.ask();
        // A peer's memory that is gone is the fault of this command, not of the next.
        Memory.settle();
        answer.complete(got);
      } catch (Throwable t) {
        answer.completeExceptionally(t);
      }
    });
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return answer.get(100, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
          if (interruptible) {
            throw new IllegalStateException(
                "interrupted while worker " + thread.getName() + " works", e);
          }
        } catch (TimeoutException e) {
          if (ended() && !answer.isDone()) {
            throw new EndedException(thread.getName(), failure);
          }
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      @SuppressWarnings("unchecked") // a question throws an X, or what needs no declaration
      X thrown = (X) Objects.requireNonNull(e.getCause());
      throw thrown;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Adds a cable; from a command, or before [#start].
  public void add(Pump pump) {
    schedule.add(pump, null, now);
  }

  /// The same for a pump of the node's own modules that is left out while it is idle.
  @SuppressWarnings("exports")
  public void add(Pump pump, Sleeper sleeper) {
    schedule.add(pump, sleeper, now);
  }

  /// Takes a cable out; from a command.
  public void remove(Pump pump) {
    schedule.remove(pump);
  }

  /// How often it has looked at a pump that had moved nothing lately, or armed one; from a command.
  public long visits() {
    return schedule.visits();
  }

  /// Why the worker stopped by itself, null while all is well.
  public @Nullable Throwable failure() {
    return failure;
  }

  /// [#start] was called; any thread.
  public boolean started() {
    return thread.getState() != Thread.State.NEW;
  }

  /// The thread has ended, by [#close] or by a fault: what it owned is anybody's.
  public boolean ended() {
    return thread.getState() == Thread.State.TERMINATED;
  }

  /// Refuses a call from another thread while the worker runs.
  ///
  /// @param what is being used, such as `this pool`
  /// @throws IllegalStateException with the remedy
  public void checkThread(String what) {
    if (!owns() && !ended()) {
      throw new IllegalStateException(
          "only the worker %s may use %s. Do that in a Pump, or through Worker.run"
              .formatted(thread.getName(), what));
    }
  }

  /// This thread is the worker's.
  public boolean owns() {
    return Thread.currentThread() == thread;
  }

  private void work() {
    HERE.set(this);
    try {
      waiter.start();
      long lastWork = source.nanos();

      long spinsFrom = Long.MIN_VALUE;
      while (running) {
        long before = now;
        now = source.nanos();
        if (lastWork == before && now - before > spinNanos / 2) {
          spinsFrom = now + 2 * spinNanos;
        }
        try {
          int moved = turn();
          batch += moved;
          if (moved > 0 || spinNanos == Long.MAX_VALUE) {
            lastWork = now;
          } else if (now - lastWork < spinNanos && now >= spinsFrom) {
            Thread.onSpinWait();
          } else {
            rest();
          }
        } catch (Throwable fault) {
          if (!handled(fault)) {
            throw fault;
          }
          lastWork = now;
        }
      }
    } catch (Throwable t) {
      failure = t;
      LOG.error("worker " + thread.getName() + " stops: " + t, t);
    } finally {
      waiter.close();
    }
  }

  private int turn() {
    int moved = drainCommands() + schedule.pump(now) + waiter.poll();
    throwReported();
    return moved;
  }

  private void rest() {
    if (now >= coalescesUntil) {
      coalescesUntil = batch >= COALESCED ? now + coalesceNanos : now;
      batch = 0;
    }
    if (now < coalescesUntil) {
      waiter.awaitBatch(coalescesUntil - now);
      throwReported();
    } else if (!schedule.arm() && commands.isEmpty()) {
      long deadline = schedule.deadline();
      waiter.await(deadline == Long.MAX_VALUE ? deadline : Math.max(0, deadline - now));
      throwReported();
    }
  }

  private void throwReported() {
    if (reported != null) {
      throw reported;
    }
  }

  private boolean handled(Throwable fault) {
    reported = null;
    boolean over = ask(fault);
    // Their makers' rings may lie in memory that is gone, too: each is taken out first.
    while (!suspects.isEmpty()) {
      Frame frame = suspects.removeLast();
      try {
        frame.release();
        Memory.settle();
      } catch (InternalError again) {
        reported = again;
      }
    }
    return over;
  }

  private boolean ask(Throwable fault) {
    Throwable about = fault;
    for (int i = 0; i < HANDLED_MAX; i++) {
      try {
        boolean over = faults.handle(about);
        Memory.settle();
        return over;
      } catch (InternalError again) {
        about = again;
      }
    }
    return false;
  }

  private int drainCommands() {
    int count = 0;
    for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
      command.run();
      count++;
    }
    return count;
  }

  /// Ends the thread after the commands posted so far and waits for it; a worker that never started
  /// gives back its waiter. Any thread but the worker's.
  @Override
  public void close() {
    if (thread.getState() == Thread.State.NEW) {
      waiter.close(); // nobody else will
      return;
    }
    if (thread.isAlive()) {
      submit(() -> running = false);
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join(100);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
