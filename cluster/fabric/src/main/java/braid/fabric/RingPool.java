package braid.fabric;

import braid.kernel.Mapping;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;

/// Memory for the rings of connections, which is reused: otherwise a flapping connection would cost
/// a page fault per page each time. Any thread.
final class RingPool implements AutoCloseable {
  private final Arena arena = Arena.ofShared();
  private final int ringBytes;
  private final Deque<MemorySegment> free = new ArrayDeque<>();
  private int out;
  private boolean closed;

  /// @param ringBytes of each ring
  RingPool(int ringBytes) {
    this.ringBytes = ringBytes;
  }

  /// Memory for one ring.
  synchronized MemorySegment take() {
    out++;
    MemorySegment used = free.poll();
    return used == null ? Mapping.sparse(ringBytes, arena) : used;
  }

  /// Returns it after use.
  synchronized void give(MemorySegment ring) {
    out--;
    free.push(ring);
    freeIfUnused();
  }

  /// Frees the memory as soon as all of it is back.
  @Override
  public synchronized void close() {
    closed = true;
    freeIfUnused();
  }

  private void freeIfUnused() {
    if (closed && out == 0 && arena.scope().isAlive()) {
      arena.close();
    }
  }
}
