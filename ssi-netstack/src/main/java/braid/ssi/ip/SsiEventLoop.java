package braid.ssi.ip;

import braid.port.Pump;
import braid.port.Worker;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.Promise;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A worker as Netty's event loop and group, for the [SsiDatagramChannel]s of one [IpHost]. Their
/// handlers and tasks run on the worker, so they must not block.
///
/// Shutting it down closes its channels at once, without a quiet period, and leaves the host and
/// the worker running. After the worker's end it rejects tasks. Netty's `ManualIoEventLoop` cannot
/// serve here, because it sleeps on its thread during a shutdown.
///
/// **Thread**: any.
@SuppressWarnings("exports") // a program that uses this class requires Netty itself
public final class SsiEventLoop extends AbstractScheduledEventExecutor implements EventLoop {
  /// Tasks that make further ones must not keep the frames waiting.
  private static final int TASKS_PER_TURN = 256;

  /// A pool does not wake the worker when it has a frame again.
  private static final long RETRY_NANOS = 1_000_000;

  final IpHost host;
  final Worker worker;

  /// Holds one datagram between a frame and a buffer.
  final byte[] scratch = new byte[1 << 16];

  final Set<SsiDatagramChannel> channels = new LinkedHashSet<>();

  /// The channels whose writes wait for room.
  final List<SsiDatagramChannel> blocked = new ArrayList<>();

  private volatile Thread thread;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Promise<@Nullable Void> terminated =
      new DefaultPromise<>(GlobalEventExecutor.INSTANCE);
  private final Turn turn = new Turn();
  private volatile boolean shuttingDown;
  private volatile boolean shutDown;

  /// Adds the loop to a worker.
  ///
  /// @param worker runs `host`
  /// @throws IllegalStateException if the worker has not started, or has ended
  public SsiEventLoop(Worker worker, IpHost host) {
    if (!worker.started()) {
      throw new IllegalStateException("the event loop's worker does not run. Start it first");
    }
    this.worker = worker;
    this.host = host;
    this.thread = worker.call(Thread::currentThread);
    worker.run(() -> worker.add(turn));
  }

  private final class Turn implements Pump {
    @Override
    public int pump() {
      if (shutDown) {
        return 0;
      }
      int done = runTasks();
      for (int i = blocked.size(); i > 0 && !blocked.isEmpty(); i--) {
        done += blocked.removeFirst().writeAgain();
      }
      if (host.out.unflushed()) {
        host.out.flush();
      }
      if (shuttingDown) {
        finish();
      }
      return done;
    }

    @Override
    public boolean arm() {
      return !shutDown && (shuttingDown || !tasks.isEmpty());
    }

    @Override
    public long deadline() {
      long delay = blocked.isEmpty() ? nextScheduledTaskNano() : RETRY_NANOS;
      long now = worker.clock().nanos();
      return delay < 0 || shutDown ? Long.MAX_VALUE : now + Math.min(delay, Long.MAX_VALUE / 4);
    }
  }

  private int runTasks() {
    int done = 0;
    for (Runnable due; done < TASKS_PER_TURN && (due = pollDue()) != null; done++) {
      safeExecute(due);
    }
    int most = done + TASKS_PER_TURN;
    for (Runnable task; done < most && (task = tasks.poll()) != null; done++) {
      safeExecute(task);
    }
    return done;
  }

  private @Nullable Runnable pollDue() {
    return nextScheduledTaskDeadlineNanos() == -1 ? null : pollScheduledTask();
  }

  /// Closes the channels, and ends once their last events have run.
  private void finish() {
    cancelScheduledTasks();
    if (channels.isEmpty()) {
      shutDown = true;
      runRemainingTasks();
      worker.submit(() -> worker.remove(turn));
      terminated.trySuccess(null);
    }
    List.copyOf(channels).forEach(SsiDatagramChannel::closeNow);
  }

  /// Runs an action and its events on the caller's thread, so that a program which waits for a
  /// channel's end learns of its worker's.
  synchronized void runForEndedWorker(Runnable action) {
    Thread ended = thread;
    thread = Thread.currentThread();
    try {
      action.run();
      runRemainingTasks();
    } finally {
      thread = ended;
    }
    terminated.trySuccess(null);
  }

  private void runRemainingTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      safeExecute(task);
    }
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if ((shutDown || (worker.ended() && !inEventLoop())) && tasks.remove(task)) {
      throw new RejectedExecutionException(
          "the event loop is shut down, or its worker has ended", worker.failure());
    }
    if (!inEventLoop()) {
      worker.wake();
    }
  }

  @Override
  public boolean inEventLoop(Thread other) {
    return thread.equals(other);
  }

  @Override
  public @Nullable EventLoopGroup parent() {
    return null;
  }

  @Override
  public EventLoop next() {
    return this;
  }

  @Override
  public ChannelFuture register(Channel channel) {
    return register(new DefaultChannelPromise(channel, this));
  }

  @Override
  public ChannelFuture register(ChannelPromise promise) {
    promise.channel().unsafe().register(this, promise);
    return promise;
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's interface has it
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    channel.unsafe().register(this, promise);
    return promise;
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    shutdown();
    return terminated;
  }

  @Override
  @SuppressWarnings("deprecation") // Netty's interface has it
  public void shutdown() {
    shuttingDown = true;
    if (worker.ended()) {
      terminated.trySuccess(null);
    } else {
      worker.wake();
    }
  }

  @Override
  public Future<?> terminationFuture() {
    return terminated;
  }

  @Override
  public boolean isShuttingDown() {
    return shuttingDown || isShutdown();
  }

  @Override
  public boolean isShutdown() {
    return shutDown || worker.ended();
  }

  @Override
  public boolean isTerminated() {
    return terminated.isDone() || worker.ended();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return isTerminated() || terminated.await(timeout, unit);
  }
}
