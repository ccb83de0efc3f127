package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;

import braid.sim.segment.Overload.Onset;
import braid.sim.segment.Overload.Sender;
import java.util.random.RandomGenerator;

/// The FIFO of one direction of a port, with the sender that fills it. Frames of data are only
/// counted, so 10 Gbit/s cost no more than 2 Mbit/s.
final class PortQueue {
  /// How often [#step] is to be called.
  static final long STEP_NANOS = MS;

  /// TCP's window grows by the size of the queue in this time.
  private static final long GROWTH_NANOS = 3 * SECOND;

  private static final int INITIAL_WINDOW = 10;

  /// Such a frame often fits into a queue that has no room for data.
  private static final int SMALL_BYTES = 128;

  private final Overload load;
  private final double framesPerStep;
  private final long capacity;
  private final long limitedAt;

  /// The frames in the queue, and the share of the first that has been sent.
  private long frames;

  private double progress;

  /// The share of its next frame that the sender has ready.
  private double offered;

  private double window = INITIAL_WINDOW;
  private boolean slowStart = true;
  private boolean burst;

  /// Only a token bucket passes frames above the MTU, and it passes the first one at once.
  private boolean bucket;

  /// When TCP learns of its first dropped frame.
  private long backOffAt = Long.MAX_VALUE;

  private double dropShare;
  private long lastLeavesAt;

  PortQueue(Overload load, long now) {
    this.load = load;
    this.framesPerStep = load.megabits() * (STEP_NANOS / 8_000.0) / load.frameBytes();
    double waiting = framesPerStep * load.queueMillis() * MS / STEP_NANOS;
    // A port sends one frame while the others wait. A shaper's frames all wait in its queue.
    boolean shaper = load.frameBytes() > Overload.FRAME_BYTES;
    this.capacity = shaper ? Math.max(1, (long) waiting) : (long) Math.ceil(waiting) + 1;
    this.limitedAt = load.onset() == Onset.LIMIT ? now + SECOND : now;
    this.bucket = shaper;
    this.burst =
        load.onset() == Onset.BURST || (load.onset() == Onset.LIMIT && load.sender() == Sender.TCP);
  }

  /// Lets a step of time pass.
  ///
  /// @param sending the sender still sends
  /// @return the frames that have left the queue
  long step(boolean sending, long now) {
    if (now < limitedAt) {
      return sending ? offer() : 0;
    }
    if (bucket) {
      bucket = false;
      return 1;
    }
    progress = frames == 0 ? 0 : progress + framesPerStep;
    long left = Math.min(frames, (long) progress);
    frames -= left;
    progress = frames == 0 ? 0 : progress - left;
    dropShare = 0;
    if (sending) {
      window = burst ? capacity + 1 : window;
      frames = burst ? capacity : frames;
      burst = false;
      if (load.sender() == Sender.TCP) {
        sendTcp(left, now);
      } else {
        frames = Math.min(capacity, frames + offer());
        dropShare = frames == capacity ? 1 - 1 / load.factor() : 0;
      }
    }
    return left;
  }

  private long offer() {
    offered += framesPerStep * load.factor();
    long whole = (long) offered;
    offered -= whole;
    return whole;
  }

  private void sendTcp(long acknowledged, long now) {
    if (now >= backOffAt) {
      window = Math.max(1, 0.7 * capacity);
      slowStart = false;
      backOffAt = Long.MAX_VALUE;
    }
    window += slowStart ? acknowledged : (capacity + 1.0) * STEP_NANOS / GROWTH_NANOS;
    frames = Math.clamp((long) window, frames, capacity);
    if (window >= capacity + 1) {
      backOffAt = Math.min(backOffAt, now + load.queueMillis() * MS);
      dropShare = 0.5;
    }
  }

  boolean empty() {
    return frames == 0;
  }

  /// Whether a frame of the monitors that comes now is dropped.
  boolean drops(int bytes, RandomGenerator random) {
    boolean fits = load.bySize() && bytes < SMALL_BYTES;
    return dropShare > 0 && random.nextDouble() < (fits ? dropShare / 3 : dropShare);
  }

  /// Accepts a small frame, and returns when it leaves.
  long add(long now) {
    long wait = (long) ((frames - progress) / framesPerStep * STEP_NANOS);
    lastLeavesAt = Math.max(lastLeavesAt, now + wait);
    return lastLeavesAt;
  }
}
