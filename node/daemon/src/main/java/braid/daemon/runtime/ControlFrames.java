package braid.daemon.runtime;

import braid.port.FramePool;
import java.lang.foreign.MemorySegment;

/// Frames for our own messages (continuity checks, probes, announcements) and their memory.
///
/// @param pool   to take them from; the worker
/// @param memory to be retired when the pool's user is gone
public record ControlFrames(FramePool pool, MemorySegment memory) {
  private static final int BYTES = 192;

  /// A pool of `count` frames.
  public static ControlFrames of(int count) {
    MemorySegment memory = NodeThreads.memory(FramePool.bytesFor(count, BYTES));
    return new ControlFrames(new FramePool(memory, BYTES, 0), memory);
  }

  /// They are no longer needed; control thread.
  public void retire(NodeThreads threads) {
    threads.retire(memory, pool::balanced);
  }
}
