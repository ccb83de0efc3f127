package braid.daemon.nic.queues;

import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.NodeWorker;
import braid.kernel.net.FrameFile;
import braid.kernel.net.Wire;
import braid.kernel.net.XdpSocket;
import braid.nic.KernelPort;
import braid.nic.UplinkPort;
import braid.nic.XdpPort;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// The ports of an interface's queues, dealt out to the workers, with their memory.
///
/// **Thread**: the control thread; [#port] is the first worker's, which begins and closes it.
public final class InterfaceQueues {
  private static final int FRAMES = 128;
  private static final int QUEUES_MAX = 8;

  private final NodeThreads threads;
  private final List<MemorySegment> memory = new ArrayList<>();

  /// By queue; none unless they are files.
  private final List<KernelPort> files = new ArrayList<>();

  private final List<WorkerQueue> others = new ArrayList<>();
  private final UplinkPort port;

  /// One queue that has its port already.
  ///
  /// @param frames the memory of those that it receives
  public InterfaceQueues(NodeThreads threads, UplinkPort port, MemorySegment frames) {
    this.threads = threads;
    this.port = port;
    memory.add(frames);
  }

  /// Ports for all queues of a [FrameFile] or an [XdpSocket], which are closed with them.
  ///
  /// @param nic its driver may merge frames, see [KernelPort#ofNic]
  public InterfaceQueues(NodeThreads threads, String name, Wire wire, boolean nic) {
    this.threads = threads;
    List<? extends Wire> queues = wire.queues();
    UplinkPort first = open(name, wire, workerOf(0), nic);
    for (int i = 1; i < queues.size(); i++) {
      others.add(
          WorkerQueue.of(
              workerOf(i), open(name, queues.get(i), workerOf(i), nic), threads.worker()));
    }
    this.port = others.isEmpty() ? first : new SpreadUplink(threads, first, others);
  }

  /// How many a new interface gets: one for each worker, 8 at most.
  public static int wanted(NodeThreads threads) {
    return Math.min(QUEUES_MAX, threads.workers().size());
  }

  /// After a takeover there may be more queues than workers.
  private NodeWorker workerOf(int queue) {
    return threads.workers().get(queue % threads.workers().size());
  }

  private UplinkPort open(String name, Wire queue, NodeWorker on, boolean nic) {
    if (queue instanceof XdpSocket socket) {
      memory.add(socket.umem());
      return new XdpPort(name, socket, on.ring(), on.clock());
    }
    FrameFile file = (FrameFile) queue;
    MemorySegment frames =
        nic
            ? NodeThreads.sparseMemory(KernelPort.nicMemoryFor(FRAMES))
            : threads.tapMemory(KernelPort.memoryFor(FRAMES));
    memory.add(frames);
    files.add(
        nic
            ? KernelPort.ofNic(name, file, on.ring(), on.clock(), frames)
            : new KernelPort(name, file, on.ring(), on.clock(), frames));
    return files.getLast();
  }

  /// All queues as one.
  public UplinkPort port() {
    return port;
  }

  /// The memory of the frames that they receive.
  public List<MemorySegment> memory() {
    return List.copyOf(memory);
  }

  /// How many there are.
  public int size() {
    return others.size() + 1;
  }

  /// The first queue's file, if it has one; stays owned by this.
  public Optional<FrameFile> file() {
    return files.stream().findFirst().map(KernelPort::file);
  }

  /// Closes its files and goes on with those of `wire`, which have no send limit.
  ///
  /// @return false, and nothing done, unless that has as many files
  public boolean attach(Wire wire) {
    if (!(wire instanceof FrameFile file) || file.queues().size() != files.size()) {
      return false;
    }
    each(queue -> queue.attach(file.queues().get(files.indexOf(queue))));
    return true;
  }

  /// See [KernelPort#receiveMtu].
  public void receiveMtu(int bytes) {
    files.forEach(queue -> queue.receiveMtu(bytes));
  }

  /// See [KernelPort#joinSegments].
  public void joinSegments(boolean on) {
    files.forEach(queue -> queue.joinSegments(on));
  }

  /// Lets frames that arrive wait in the kernel, or takes them again.
  public void hold(boolean on) {
    each(queue -> queue.hold(on));
  }

  /// No frame that was read is still to be passed on.
  public boolean quiet() {
    return ask(KernelPort::quiet).allMatch(quiet -> quiet)
        && threads.call(() -> others.stream().noneMatch(queue -> queue.channel().waiting()));
  }

  /// Sets each queue's [braid.nic.SendLimit], if it can have one.
  ///
  /// @param bytes 0 for none
  /// @param stalled called on a worker
  void limit(int bytes, Runnable stalled) {
    each(queue -> queue.sendLimit().pause());
    int limit = files.stream().allMatch(queue -> queue.file().limitSending(bytes)) ? bytes : 0;
    each(queue -> queue.sendLimit().resume(limit, stalled));
  }

  /// Sets how much may be on its way to each other worker's queue.
  void limitChannels(int bytes) {
    others.forEach(queue -> threads.worker().submit(() -> queue.channel().limit(bytes)));
  }

  /// The longest of the queues' mean waits for room since the last call, in nanoseconds.
  long takeMeanWait() {
    return ask(queue -> queue.sendLimit().takeMeanWait()).reduce(0L, Math::max);
  }

  private void each(Consumer<KernelPort> action) {
    for (KernelPort queue : files) {
      workerOf(files.indexOf(queue)).run(() -> action.accept(queue));
    }
  }

  private <T> Stream<T> ask(Function<KernelPort, T> question) {
    List<T> answers = new ArrayList<>();
    each(queue -> answers.add(question.apply(queue)));
    return answers.stream();
  }

  /// Ends the rest, after [#port] was closed. The memory goes when its frames are back.
  public void retire() {
    port.giveBack();
    memory.forEach(frames -> threads.retire(frames, () -> port.outstanding() == 0));
  }
}
