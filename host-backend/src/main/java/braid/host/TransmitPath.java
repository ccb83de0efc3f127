package braid.host;

import braid.host.memory.GuestMemory;
import braid.kernel.Mapping;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.PortCounters;
import braid.port.wire.Rarp;
import braid.virtio.ring.DeviceQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The way out of the guest: takes the frames that the transmit queue offers, discards them while
/// the queue is disabled, and leaves them there while the queue must not be touched or is being
/// drained. **Thread**: the worker's.
final class TransmitPath implements QueuePath {
  private final Clock clock;
  private final PortCounters counters;
  private final Drops drops;
  private final GuestPool pool;
  private @Nullable GuestTransmitQueue queue;
  private boolean usable;
  private boolean enabled;
  private boolean draining;
  private int lastResult = DeviceQueue.EMPTY;

  /// The guest's address, to be announced before its next frame; or 0.
  private long announced;

  TransmitPath(Clock clock, PortCounters counters, Drops drops, GuestPool pool) {
    this.clock = clock;
    this.counters = counters;
    this.drops = drops;
    this.pool = pool;
  }

  @Override
  public void start(DeviceQueue started, long features) {
    queue = new GuestTransmitQueue(started, features, counters, drops, pool, clock);
    draining = false;
  }

  @Override
  public void letGo() {
    if (queue != null) {
      queue.detach();
      queue = null;
    }
  }

  /// Sets what may be done now.
  ///
  /// @param touch the ring may be touched, and the guest served
  /// @param take  frames may be taken
  void enable(boolean touch, boolean take) {
    usable = touch;
    enabled = take;
  }

  /// Takes frames; see [braid.port.Port#receive].
  ///
  /// @param memory what they will point into
  int receive(Frame[] frames, int max, GuestMemory memory) {
    GuestTransmitQueue from = queue;
    lastResult = DeviceQueue.EMPTY;
    if (from == null || !usable || (enabled && draining)) {
      return 0;
    }
    int count = 0;
    if (enabled && announced != 0 && max > 0) {
      return announce(frames);
    }
    if (enabled) {
      count = from.dequeue(frames, max, memory);
    } else {
      // A started but disabled queue is processed without effect.
      from.discard();
    }
    lastResult = from.lastResult();
    return count;
  }

  /// Announces the guest: the next frame is a [Rarp] of `mac`.
  void announce(long mac) {
    announced = mac;
  }

  private int announce(Frame[] frames) {
    Frame frame = pool.announcements().take();
    if (frame == null) {
      return 0;
    }
    Rarp.announce(frame, announced);
    announced = 0;
    frames[0] = frame;
    return 1;
  }

  /// What the last [#receive] ended with, as [GuestTransmitQueue#lastResult].
  int lastResult() {
    return lastResult;
  }

  /// Before the worker sleeps: the guest must kick for its next chain.
  ///
  /// @return true when one can be taken already
  boolean arm() {
    return queue != null
        && usable
        && (queue.arm() || (enabled && announced != 0))
        && !(enabled && draining);
  }

  /// When to look again without a kick: there were too few frames, or the guest caused too much
  /// work.
  long deadline() {
    return queue != null && usable && !draining ? queue.deadline() : Long.MAX_VALUE;
  }

  /// No frame is taken until a queue is started again.
  ///
  /// @return done when all frames taken so far have come back
  CompletableFuture<Void> drain() {
    CompletableFuture<Void> drained = new CompletableFuture<>();
    draining = true;
    if (queue == null) {
      drained.complete(null);
    } else {
      queue.out().whenIdle(() -> drained.complete(null));
    }
    return drained;
  }

  /// Frames that are out.
  int outstanding() {
    return queue == null ? 0 : queue.out().outstanding();
  }

  /// A frame that is out lies in memory that cannot be read any more.
  boolean lostPieces() {
    return queue != null && queue.out().anyPiece((at, length) -> !Mapping.readable(at, length));
  }
}
