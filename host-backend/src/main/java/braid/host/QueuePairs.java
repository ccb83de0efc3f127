package braid.host;

import braid.port.Cable;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.flow.FlowKey;
import braid.port.hold.DelayedReceiver;
import braid.port.wake.WakeSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// All pairs of queues of a guest as one [Port] (VIRTIO 1.3, 5.1.6.5.5).
///
/// **Theory of operation.** A frame for the guest goes to the pair on which the guest last sent a
/// frame of the same flow (5.1.6.5.6): the processor that asked gets the answer. Which pair that
/// is, is kept in a table by a hash of the flow, the same for both directions. A flow of which the
/// guest has sent nothing has a pair by its hash; so has one that shares its place in the table
/// with another, at worst. A driver may instead say itself which flows it wants where
/// ([ReceiveScaling]). Only pairs *in use* get frames: those whose link is up.
///
/// A driver that uses fewer pairs than it has uses the first ones. Idle pairs at the end are left
/// armed when the worker sleeps, and cost no time from then on.
///
/// The pairs may belong to other workers; then these are the ends of pipes to them.
///
/// One pair without room holds back all, so that a guest that is a little late loses nothing. After
/// [ReceivePath#HELD_NANOS] it is *stalled*: until it has room again, its frames are dropped and
/// counted, and the other pairs get theirs. Time in which the device is delayed does not count.
///
/// **Never**: allocation per frame. **Thread**: the worker's, except [#name] and [#counters].
final class QueuePairs implements Port, WakeSource, DelayedReceiver {
  private static final int FLOWS = 1024;

  private final Port first;
  private Port[] pairs = {};
  private final List<WakeSource> sources = new ArrayList<>();

  /// Null unless its pump can sleep.
  private @Nullable Runnable onWork;

  private final FlowKey key = new FlowKey();

  /// By flow: the pair on which the guest sent it last, plus one.
  private final byte[] sentOn = new byte[FLOWS];

  private int[] inUse = {};
  private int used;

  /// A bit for each pair in use.
  private long links;

  private Frame[][] batches = {};
  private int[] counts = {};

  private @Nullable ReceiveScaling scaling;

  /// The pair that is asked first for frames.
  private int next;

  private final Clock clock;
  private final Counter noBuffer;

  /// A bit for each pair in use that had no room when it was asked last.
  private long full;

  /// A bit for each of those that is stalled.
  private long stalled;

  /// By pair that is full: since when.
  private long[] fullSince = {};

  private final IntPredicate idle;
  private final DelayedReceiver device;

  /// How many pairs are polled, from the first on. The others are idle.
  private int polled;

  /// @param first the first pair, whose name and counters all share
  /// @param clock of the worker that has this port
  /// @param idle  whether the pair with this index needs no attention until [#poll] names it
  /// @param device all pairs together, whichever workers have them
  QueuePairs(Port first, Clock clock, IntPredicate idle, DelayedReceiver device) {
    this.device = device;
    this.clock = clock;
    this.idle = idle;
    // The pairs count in counters of their own, so this thread is the only writer.
    this.noBuffer = first.counters().shared("tx_drop_no_buffer");
    this.first = first;
    add(first);
  }

  /// Adds a pair, up to [NetDevice#PAIRS_MAX] in all; between two batches.
  void add(Port pair) {
    polled = pairs.length + 1;
    pairs = Arrays.copyOf(pairs, polled);
    pairs[polled - 1] = pair;
    batches = Arrays.copyOf(batches, polled);
    batches[polled - 1] = new Frame[Cable.BATCH];
    fullSince = Arrays.copyOf(fullSince, polled);
    inUse = Arrays.copyOf(inUse, polled);
    counts = Arrays.copyOf(counts, polled);
    if (pair instanceof QueuePair queues) {
      sources.add(queues.wakeSource());
    } else if (pair instanceof WakeSource pipe) {
      sources.add(pipe);
    }
    Runnable wake = onWork;
    if (wake != null) {
      onWork(wake);
      wake.run();
    }
  }

  @Override
  public void onWork(Runnable wake) {
    onWork = wake;
    sources.forEach(source -> source.onWork(wake));
  }

  @Override
  public boolean idle() {
    boolean all = sources.size() == pairs.length;
    for (int i = 0; all && i < polled; i++) {
      all = sources.get(i).idle();
    }
    return all;
  }

  /// Polls this pair and all before it, until they are found idle again.
  void poll(int pair) {
    polled = Math.max(polled, pair + 1);
  }

  /// Which pair gets a frame is the driver's choice from now on.
  ///
  /// @param by null when it is ours
  void scaled(@Nullable ReceiveScaling by) {
    scaling = by;
  }

  private void look() {
    long up = 0;
    for (int i = 0; i < polled; i++) {
      up |= pairs[i].link().up() ? 1L << i : 0;
    }
    if (up != links) {
      links = up;
      full &= up;
      stalled &= up;
      used = 0;
      for (int i = 0; i < polled; i++) {
        if ((up & (1L << i)) != 0) {
          inUse[used++] = i;
        }
      }
    }
  }

  @Override
  public int receive(Frame[] into, int max) {
    if (polled == 1) {
      return first.receive(into, max);
    }
    look();
    int count = 0;
    for (int i = 0; i < polled; i++) {
      int pair = next;
      next = next + 1 == polled ? 0 : next + 1;
      // Also without room: a pair has timers.
      Frame[] batch = batches[pair];
      int some = pairs[pair].receive(batch, Math.min(max - count, batch.length));
      for (int k = 0; k < some; k++) {
        if (used > 1) {
          sentOn[place(batch[k])] = (byte) (pair + 1);
        }
        into[count++] = batch[k];
      }
    }
    // Another one is the first next time.
    next = next + 1 == polled ? 0 : next + 1;
    return count;
  }

  private int place(Frame frame) {
    return (int) key.ofBoth(frame) & (FLOWS - 1);
  }

  @Override
  public void send(Frame[] frames, int count) {
    look();
    if (used <= 1) {
      pairs[used == 0 ? 0 : inUse[0]].send(frames, count);
      return;
    }
    int done = 0;
    while (done < count) {
      int end = Math.min(count, done + Cable.BATCH);
      for (; done < end; done++) {
        int pair = pick(frames[done]);
        batches[pair][counts[pair]++] = frames[done];
      }
      for (int i = 0; i < used; i++) {
        int pair = inUse[i];
        int some = counts[pair];
        counts[pair] = 0;
        if (some > 0 && (stalled & (1L << pair)) != 0) {
          noBuffer.add(some);
          Frame.release(batches[pair], 0, some);
        } else if (some > 0) {
          pairs[pair].send(batches[pair], some);
        }
      }
    }
  }

  private int pick(Frame frame) {
    if (scaling != null) {
      int pair = scaling.pair(frame);
      return inUse(pair) ? pair : inUse[pair % used];
    }
    int place = place(frame);
    int pair = sentOn[place] - 1;
    return pair >= 0 && inUse(pair) ? pair : inUse[place % used];
  }

  private boolean inUse(int pair) {
    return (links & (1L << pair)) != 0;
  }

  @Override
  public int room() {
    look();
    if (used == 0) {
      return pairs[0].room();
    }
    int room = Integer.MAX_VALUE;
    for (int i = 0; i < used; i++) {
      room = Math.min(room, room(inUse[i]));
    }
    return stalled == links ? 0 : room;
  }

  /// How many frames a pair lets through to all; any number when it is stalled.
  private int room(int pair) {
    long bit = 1L << pair;
    int room = pairs[pair].room();
    if (room > 0) {
      full &= ~bit;
      stalled &= ~bit;
      return room;
    }
    if ((full & bit) == 0) {
      full |= bit;
      fullSince[pair] = clock.nanos();
    } else if (clock.nanos() >= stalledAt(pair)) {
      stalled |= bit;
    }
    return (stalled & bit) == 0 ? 0 : Integer.MAX_VALUE;
  }

  private long stalledAt(int pair) {
    return ageCountsFrom(fullSince[pair]) + ReceivePath.HELD_NANOS;
  }

  @Override
  public long delayedUntil() {
    return device.delayedUntil();
  }

  @Override
  public void flush() {
    for (int i = 0; i < polled; i++) {
      pairs[i].flush();
    }
  }

  @Override
  public int pending() {
    int sum = 0;
    for (int i = 0; i < polled; i++) {
      sum += pairs[i].pending();
    }
    return sum;
  }

  @Override
  public boolean blocked() {
    for (int i = 0; i < polled; i++) {
      if (pairs[i].blocked()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public LinkState link() {
    look();
    return used > 0 ? pairs[inUse[0]].link() : LinkState.DOWN;
  }

  @Override
  public boolean arm() {
    boolean more = false;
    for (int i = 0; i < polled; i++) {
      more |= pairs[i].arm();
    }
    while (!more && polled > 1 && idle.test(polled - 1)) {
      pairs[--polled].flush();
      next = 0;
    }
    return more;
  }

  @Override
  public long deadline() {
    long soonest = Long.MAX_VALUE;
    for (int i = 0; i < polled; i++) {
      soonest = Math.min(soonest, pairs[i].deadline());
      if ((full & ~stalled & (1L << i)) != 0) {
        soonest = Math.min(soonest, stalledAt(i));
      }
    }
    return soonest;
  }

  @Override
  public PortCounters counters() {
    return first.counters();
  }

  @Override
  public String name() {
    return first.name();
  }
}
