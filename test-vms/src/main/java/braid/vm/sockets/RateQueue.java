package braid.vm.sockets;

import braid.port.Frame;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// One direction of a switch port: a FIFO that frames leave at the port's rate. One thread.
final class RateQueue {
  static final int FRAMES = 256;

  /// The queue holds at least this many full frames, and otherwise 25 ms of data.
  private static final int LEAST_FRAMES = 16;

  /// A thread that was late may catch up by this much.
  private static final long BURST_NANOS = 20_000_000;

  private final ArrayDeque<Frame> frames = new ArrayDeque<>(FRAMES);
  private int megabits;
  private int capacity = FRAMES;
  private long freeAt = Long.MIN_VALUE;

  /// @param rate in Mbit/s, or 0 for no limit
  void limit(int rate) {
    megabits = rate;
    capacity = rate == 0 ? FRAMES : Math.clamp(2L * rate, LEAST_FRAMES, FRAMES);
    freeAt = Long.MIN_VALUE;
  }

  boolean isFull() {
    return frames.size() >= capacity;
  }

  /// Takes a frame over, or drops it if the queue is full.
  void add(Frame frame) {
    if (isFull()) {
      frame.release();
    } else {
      frames.add(frame);
    }
  }

  /// Returns the next frame if its time has come, and makes the caller its holder.
  @Nullable Frame poll(long now) {
    Frame frame = now < freeAt ? null : frames.poll();
    if (frame != null && megabits > 0) {
      freeAt = Math.max(freeAt, now - BURST_NANOS) + frame.length() * 8_000L / megabits;
    }
    return frame;
  }

  /// Returns when [#poll] next has a frame, or [Long#MAX_VALUE] if none waits.
  long deadline(long now) {
    return frames.isEmpty() ? Long.MAX_VALUE : Math.max(now, freeAt);
  }

  void clear() {
    for (Frame frame = frames.poll(); frame != null; frame = frames.poll()) {
      frame.release();
    }
  }
}
