package braid.daemon.runtime;

import braid.control.EventHub;
import braid.control.RefusedException;
import braid.control.health.Resources;
import braid.daemon.config.ConfigException;
import braid.daemon.host.KvmGuests;
import braid.daemon.host.snapshot.HostMonitor;
import braid.host.GuestPool;
import braid.host.SpreadDevice;
import braid.host.VhostNetDevice;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.kernel.process.ThreadPriority;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Port;
import braid.port.Worker;
import braid.port.pipe.ThreadPipe;
import braid.port.thread.Threads;
import braid.ssi.guard.NodeAddresses;
import braid.ssi.monitor.TargetWatch;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the parts of a running node share: the workers that own all ports, the control thread that
/// plugs them in and out, memory, and where news goes.
///
/// **Threads.** A *worker* runs what touches a port. The first, *the* worker, has the bonds, the
/// switches and each interface's first queue; vhost-user guests are its too, unless there are
/// others ([#guestWorkers]), from which [ThreadPipe]s lead to it. The *control thread* runs
/// everything that changes the wiring, one thing at a time, and may wait for the worker, never the
/// other way round. Any other thread (netlink, directory, a socket's) posts to one of them.
public final class NodeThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final long END_SECONDS = 5;
  private static final long LARGE = 256 << 10;

  /// Frames on their way to another worker, each way.
  private static final int PIPE_FRAMES = 256;

  /// So many of a guest's configured pairs of queues are made with its device, and never refused.
  /// Further pairs come out of the [PairBudget], and have shorter pipes.
  private static final int FIRST_PAIRS = 8;

  /// All other workers wake the first, which would spend most of its time on turns for one frame.
  private static final long COALESCE_NANOS = 200_000;

  /// The control thread.
  public static final String CONTROL = "braid-wiring";

  /// Memory that frames of a port that is gone may still lie in.
  private record Retired(MemorySegment memory, BooleanSupplier back, Runnable free) {}

  private final List<NodeWorker> workers = new ArrayList<>();
  private final NodeWorker main;
  private final EventHub events;
  private final ScheduledThreadPoolExecutor control;
  private final List<Retired> retired = new ArrayList<>();
  private final TargetWatch targets = new TargetWatch();
  private final NodeAddresses addresses = new NodeAddresses();
  private final KvmGuests kvmGuests = new KvmGuests();
  private final BackgroundWork background = new BackgroundWork(Clock.SYSTEM);
  private @Nullable HostMonitor host;
  private @Nullable Semaphore addedPairs;
  private volatile Runnable failed = () -> {};
  private LongFunction<MemorySegment> tapMemory = NodeThreads::sparseMemory;

  /// Threads that have not started.
  ///
  /// @param count      of workers, from 1 on
  /// @param spinMicros how long a worker looks again before it sleeps
  public NodeThreads(int count, int spinMicros, EventHub events) {
    this.events = events;
    events.beforeEach(background::await);
    // Without a processor each, one that spins delays the one that it waits for.
    int spin = count >= Runtime.getRuntime().availableProcessors() ? 0 : spinMicros;
    List<GuestPool> pools =
        GuestPool.forWorkers(Math.max(1, count - 1), Runtime.getRuntime().maxMemory());
    for (int i = 0; i < count; i++) {
      // The first of several workers has no guests, and does not use the pool that it gets.
      GuestPool pool = pools.get(Math.max(0, i - 1));
      workers.add(new NodeWorker(i == 0 ? "braid" : "braid-" + i, spin, pool));
    }
    this.main = workers.getFirst();
    main.worker().coalesce(count > 1 ? COALESCE_NANOS : 0);
    this.control = new ScheduledThreadPoolExecutor(1, Threads.factory(CONTROL));
    control.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// Starts the workers.
  ///
  /// @param faults judges what a worker's ports threw, on that worker; true to go on
  public void start(BiPredicate<NodeWorker, Throwable> faults) {
    for (NodeWorker each : workers) {
      each.worker().faults(fault -> faults.test(each, fault)).start();
      each.worker().submit(ThreadPriority::raise);
    }
  }

  public IoUring ring() {
    return main.ring();
  }

  /// The guests whose sockets keep an earlier default; the control thread.
  public KvmGuests kvmGuests() {
    return kvmGuests;
  }

  /// All workers.
  public List<NodeWorker> workers() {
    return List.copyOf(workers);
  }

  /// The workers that guests are spread over: all but the first, if there are others.
  public List<NodeWorker> guestWorkers() {
    return oneWorker() ? workers : workers.subList(1, workers.size());
  }

  /// The guests' devices are on the worker that has the NICs, which may then read their memory.
  public boolean oneWorker() {
    return workers.size() == 1;
  }

  /// A guest's device on the workers that guests have.
  ///
  /// @param from index of the worker that gets its first pair of queues
  public SpreadDevice device(String name, int pairs, int from) {
    List<SpreadDevice.Part> parts =
        guestWorkers().stream()
            .map(each -> {
              VhostNetDevice part =
                  new VhostNetDevice(
                      name, each.clock(), each.ring(), each.guests(), Math.min(pairs, FIRST_PAIRS));
              return new SpreadDevice.Part(part, each.worker());
            })
            .toList();
    return new SpreadDevice(parts, from);
  }

  /// That device as one port of the first worker.
  public Port port(SpreadDevice device) {
    return device.growingPort(
        main.worker(), pair -> pipe(device.part(pair), pair), this::addedPairs);
  }

  /// Made at its first use, because asking for the limit on files would delay the node's start.
  private synchronized Semaphore addedPairs() {
    if (addedPairs == null) {
      addedPairs =
          new Semaphore(
              PairBudget.pairs(
                  workers.size(), Runtime.getRuntime().maxMemory(), Resources.filesMax()));
    }
    return addedPairs;
  }

  private ThreadPipe pipe(SpreadDevice.Part part, int pair) {
    return new ThreadPipe(
        part.device().pair(pair),
        memory(ThreadPipe.bytesFor(pair < FIRST_PAIRS ? PIPE_FRAMES : PIPE_FRAMES / 4)),
        part.worker()::wake,
        main.worker()::wake);
  }

  public Worker worker() {
    return main.worker();
  }

  public EventHub events() {
    return events;
  }

  public BackgroundWork background() {
    return background;
  }

  /// The model of this host's network, which starts at the first call; any thread.
  ///
  /// @throws LinuxException when the kernel refuses
  public synchronized HostMonitor host() {
    if (host == null) {
      host = HostMonitor.start(background::await);
    }
    return host;
  }

  /// The hosts that bonds ask for, once for all bonds; the worker.
  public TargetWatch targets() {
    return targets;
  }

  /// The MAC addresses in use on this node; the worker.
  public NodeAddresses addresses() {
    return addresses;
  }

  /// The worker's time, for its ports.
  public Clock clock() {
    return main.clock();
  }

  /// What becomes of the node when its worker can no longer work.
  public void onFailure(Runnable action) {
    failed = action;
  }

  /// The worker can no longer work.
  public void fail() {
    failed.run();
  }

  /// Why the worker stopped by itself, empty while all is well; any thread.
  public String failure() {
    Optional<Throwable> why =
        workers.stream().map(each -> each.worker().failure()).filter(Objects::nonNull).findFirst();
    return why.isEmpty()
        ? ""
        : "the worker stopped by a fault of Braid itself ("
            + why.get()
            + "): no guest has a network. Restart the node, and report this with its log";
  }

  /// Does something on the worker and waits until it is done, see [NodeWorker#run].
  public <X extends Exception> void run(Worker.Command<X> action) throws X {
    main.run(action);
  }

  /// Asks something of the worker, see [NodeWorker#call].
  public <T, X extends Exception> T call(Worker.Question<T, X> question) throws X {
    return main.call(question);
  }

  /// Does something on the control thread and waits for the result.
  ///
  /// @throws RefusedException when the node is going down
  public <T> T onControl(Callable<T> change) {
    Future<T> answer;
    try {
      answer = control.submit(change);
    } catch (RejectedExecutionException e) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT, "the node is going down", "Nothing was changed.");
    }
    try {
      return answer.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RefusedException(
          RefusedException.Kind.FAILED, "interrupted", "The change may still happen.");
    }
  }

  /// The same for an operator's request that changes everything or nothing.
  ///
  /// @throws RefusedException also for wrong input and the kernel's refusals
  public <T> T onRequest(Callable<T> change) {
    try {
      return onControl(change);
    } catch (ConfigException e) {
      throw new RefusedException(RefusedException.Kind.INVALID, String.valueOf(e.getMessage()));
    } catch (LinuxException e) {
      throw new RefusedException(
          RefusedException.Kind.FAILED, e.getMessage() + ". Nothing was changed");
    }
  }

  /// Changes the wiring on the control thread, soon. What it throws is logged.
  public void later(Runnable change) {
    after(0, change);
  }

  /// The same after a delay.
  public void after(long millis, Runnable change) {
    try {
      var _ = control.schedule(() -> guarded(change), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException _) {
      // The node is going down: there is nothing left to change.
    }
  }

  /// Does something on the control thread again and again.
  public void every(long millis, Runnable action) {
    var _ =
        control.scheduleWithFixedDelay(
            () -> guarded(action), millis, millis, TimeUnit.MILLISECONDS);
  }

  private static void guarded(Runnable action) {
    try {
      action.run();
    } catch (LinuxException | ConfigException e) {
      LOG.error("{}", e.getMessage());
    } catch (Throwable e) {
      // An Error too: a periodic task that throws is never run again.
      Threads.caught(e);
    }
  }

  /// Memory for frames. It exists as long as the segment is referenced: give it to [#retire] when
  /// its port goes. Much of it takes no room until it is used, because most ports stay idle.
  public static MemorySegment memory(long bytes) {
    if (bytes < LARGE) {
      return Arena.ofAuto().allocate(bytes, 64); // writes zeroes, so that all of it is there
    }
    Mapping pages = Mapping.anonymous(bytes);
    return MemorySegment.ofAddress(pages.address())
        .reinterpret(bytes, Arena.ofAuto(), _ -> pages.close());
  }

  /// The same without huge pages, for frames that are mostly short.
  public static MemorySegment sparseMemory(long bytes) {
    MemorySegment frames = memory(bytes);
    Mapping.keepSparse(frames);
    return frames;
  }

  /// At least so many bytes for the frames that a `tap` guest sends; control thread.
  public MemorySegment tapMemory(long bytes) {
    return tapMemory.apply(bytes);
  }

  /// Sets where that memory comes from, for devices that send from it in place. Before any guest is
  /// opened.
  public void tapMemory(LongFunction<MemorySegment> source) {
    tapMemory = source;
  }

  /// Keeps memory until all frames in it are back; control thread.
  ///
  /// @param back asked on the worker
  public void retire(MemorySegment memory, BooleanSupplier back) {
    retire(memory, back, () -> {});
  }

  /// The same for memory that `free` gives back then.
  public void retire(MemorySegment memory, BooleanSupplier back, Runnable free) {
    retired.add(new Retired(memory, back, free));
  }

  /// The same for what comes and goes too often to wait for a full collection: unmaps it then.
  public void retire(Mapping memory, BooleanSupplier back) {
    retire(memory.segment(), back, memory::close);
  }

  /// Lets go of memory whose frames are back; control thread.
  public void sweep() {
    for (Retired each : List.copyOf(retired)) {
      if (main.call(each.back::getAsBoolean)) {
        retired.remove(each);
        each.free.run();
      }
    }
  }

  /// Ends the control thread: what it was doing is finished, nothing new begins.
  void endControl() {
    control.shutdown();
    try {
      if (!control.awaitTermination(END_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("the control thread is still busy after {} s", END_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Ends the workers.
  @Override
  public void close() {
    endControl();
    workers.reversed().forEach(NodeWorker::close);
    synchronized (this) {
      if (host != null) {
        host.close();
      }
    }
  }
}
