package braid.ssi.vswitch;

import java.util.ArrayDeque;

/// Deficit round robin by bytes, which serves a queue that has just become active first (RFC 8290,
/// 4.2). So a sender that stays below its share hardly waits.
///
/// One thread; allocates only when more queues are active than ever before.
final class DeficitRoundRobin<Q extends DeficitRoundRobin.Queue> {
  private static final int QUANTUM_BYTES = 8192;

  /// What takes turns.
  abstract static class Queue {
    /// Frames in it.
    int size;

    /// Bytes that it may still send in this round.
    int deficit;

    boolean active;
  }

  private final ArrayDeque<Q> sparse = new ArrayDeque<>();
  private final ArrayDeque<Q> bulk = new ArrayDeque<>();

  /// Counts a frame that was added to `queue`.
  void added(Q queue) {
    queue.size++;
    if (!queue.active) {
      queue.active = true;
      queue.deficit = QUANTUM_BYTES;
      sparse.addLast(queue);
    }
  }

  /// The queue whose turn it is; one must have a frame. The caller lowers its size and deficit.
  Q next() {
    while (true) {
      boolean first = !sparse.isEmpty();
      ArrayDeque<Q> list = first ? sparse : bulk;
      Q queue = list.getFirst();
      if (queue.deficit > 0 && queue.size > 0) {
        return queue;
      }
      list.removeFirst();
      if (queue.deficit <= 0) {
        queue.deficit += QUANTUM_BYTES;
        bulk.addLast(queue);
      } else if (first) {
        bulk.addLast(queue); // or it could be the first again and again
      } else {
        queue.active = false;
      }
    }
  }

  /// Forgets all queues, which are empty.
  void clear() {
    while (!sparse.isEmpty()) {
      sparse.removeFirst().active = false;
    }
    while (!bulk.isEmpty()) {
      bulk.removeFirst().active = false;
    }
  }
}
