package braid.port.flow;

import braid.port.Cable;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.wrap.ThroughPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// Several queues of one link as one port. IP flows are spread by their hash over the queues in
/// use; other frames take queue 0, which also gives the name and the link. `tx_queue_N_frames`
/// counts what each got.
///
/// **Thread**: a [Port]'s.
@SuppressWarnings("exports") // its superclass only forwards
public class MultiQueuePort extends ThroughPort {
  private static final int BUCKETS = 256;

  private static final class Queue {
    final Port port;
    final Counter sent;
    final Frame[] batch = new Frame[Cable.BATCH];
    int count;
    boolean inUse;

    /// Of the whole port's frames, this queue has completed its part of the first `complete`. It
    /// will have of the first `mark` when it has completed `ownMark` of its own.
    long complete;

    long mark;
    long ownMark;

    Queue(Port port, Counter sent) {
      this.port = port;
      this.sent = sent;
    }

    /// @param accepted by the whole port
    long complete(long accepted) {
      int pending = port.pending();
      if (sent.get() - pending >= ownMark) {
        complete = pending == 0 ? accepted : mark;
        mark = accepted;
        ownMark = sent.get();
      }
      return complete;
    }

    void post() {
      int frames = count;
      if (frames > 0) {
        count = 0;
        sent.add(frames);
        port.send(batch, frames);
      }
    }
  }

  private final PortCounters counters;
  private final FlowKey key = new FlowKey();
  private final List<Queue> queues = new ArrayList<>();
  private final Queue[] table = new Queue[BUCKETS];

  /// The queue that is asked first for frames.
  private int next;

  private long accepted;

  /// One with queue 0.
  ///
  /// @param counters of all queues together
  protected MultiQueuePort(Port first, PortCounters counters) {
    super(first);
    this.counters = counters;
    Queue queue = new Queue(first, counters.shared("tx_queue_0_frames"));
    queue.inUse = true;
    queues.add(queue);
    Arrays.fill(table, queue);
  }

  /// Adds a queue, which gets no flows until [#spread].
  protected final void add(int number, Port port) {
    queues.add(new Queue(port, counters.shared("tx_queue_" + number + "_frames")));
  }

  /// Divides all flows among queue 0 and the `usable` ones. They keep their order only if no frame
  /// is [#pending].
  protected final void spread(Predicate<Port> usable) {
    queues.stream().skip(1).forEach(queue -> queue.inUse = usable.test(queue.port));
    List<Queue> used = queues.stream().filter(queue -> queue.inUse).toList();
    // Half a share for queue 0, whose worker also serves this port.
    Arrays.setAll(table, bucket -> used.get((bucket % (2 * used.size() - 1) + 1) / 2));
  }

  /// Gives a queue's flows to queue 0; no other flow moves.
  protected final void withdraw(Port port) {
    for (int i = 0; i < BUCKETS; i++) {
      if (table[i].port.equals(port)) {
        table[i].inUse = false;
        table[i] = queues.getFirst();
      }
    }
  }

  /// The same for good.
  protected final void remove(Port port) {
    withdraw(port);
    queues.removeIf(queue -> queue.port.equals(port));
  }

  @Override
  public int receive(Frame[] into, int max) {
    int count = 0;
    next = (next + 1) % queues.size();
    for (int i = 0; i < queues.size(); i++) {
      Queue queue = queues.get((next + i) % queues.size());
      int got = queue.port.receive(queue.batch, Math.min(max - count, Cable.BATCH));
      System.arraycopy(queue.batch, 0, into, count, got);
      count += got;
    }
    return count;
  }

  @Override
  public void send(Frame[] frames, int count) {
    accepted += count;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      int type = Ethernet.innerType(frame);
      boolean ip = type == Ethernet.TYPE_IPV4 || type == Ethernet.TYPE_IPV6;
      Queue queue = ip ? table[(int) (key.of(frame) >>> 24) & (BUCKETS - 1)] : queues.getFirst();
      queue.batch[queue.count++] = frame;
      if (queue.count == Cable.BATCH) {
        queue.post();
      }
    }
    for (int i = 0; i < queues.size(); i++) {
      queues.get(i).post();
      queues.get(i).complete(accepted);
    }
  }

  /// Of the fullest queue: all frames may be of one flow.
  @Override
  public int room() {
    int least = Integer.MAX_VALUE;
    for (int i = 0; i < queues.size(); i++) {
      least = queues.get(i).inUse ? Math.min(least, queues.get(i).port.room()) : least;
    }
    return least;
  }

  @Override
  public int byteRoom() {
    int least = Integer.MAX_VALUE;
    for (int i = 0; i < queues.size(); i++) {
      least = queues.get(i).inUse ? Math.min(least, queues.get(i).port.byteRoom()) : least;
    }
    return least;
  }

  @Override
  public void flush() {
    for (int i = 0; i < queues.size(); i++) {
      queues.get(i).port.flush();
    }
  }

  @Override
  public boolean arm() {
    boolean waiting = false;
    for (int i = 0; i < queues.size(); i++) {
      waiting |= queues.get(i).port.arm();
    }
    return waiting;
  }

  @Override
  public long deadline() {
    long at = Long.MAX_VALUE;
    for (int i = 0; i < queues.size(); i++) {
      at = Math.min(at, queues.get(i).port.deadline());
    }
    return at;
  }

  /// Oldest first within each flow.
  @Override
  public int recall(Frame[] into, int max) {
    int count = 0;
    for (int i = 0; i < queues.size() && count == 0; i++) {
      count = queues.get(i).port.recall(into, max);
    }
    return count;
  }

  @Override
  public int pending() {
    int sum = 0;
    for (int i = 0; i < queues.size(); i++) {
      sum += queues.get(i).port.pending();
    }
    return sum;
  }

  @Override
  public int sinceOldestPending() {
    long complete = accepted;
    for (int i = 0; i < queues.size(); i++) {
      complete = Math.min(complete, queues.get(i).complete(accepted));
    }
    return (int) Math.min(Integer.MAX_VALUE, accepted - complete);
  }

  @Override
  public boolean blocked() {
    boolean any = false;
    for (int i = 0; i < queues.size(); i++) {
      any |= queues.get(i).port.blocked();
    }
    return any;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }
}
