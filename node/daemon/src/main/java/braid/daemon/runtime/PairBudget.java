package braid.daemon.runtime;

/// How many pairs of queues a node adds for all its guests together. They may take an eighth of the
/// heap, half of the open files, and half of the workers' io_uring slots.
final class PairBudget {
  /// Heap of a pair on each worker that has guests, rounded up.
  private static final long PAIR_BYTES = 6 << 10;

  /// Heap of its pipe to the first worker, rounded up.
  private static final long PIPE_BYTES = 64 << 10;

  /// Each of its two queues has descriptors for kicks, calls and errors.
  private static final long PAIR_FILES = 6;

  /// Each queue waits for its kick in one of a worker's 4,096 slots.
  private static final long WORKER_PAIRS = 1024;

  private PairBudget() {}

  /// @param workers of the node, from 1 on
  /// @param files   that the process may have open
  static int pairs(int workers, long heapBytes, long files) {
    int withGuests = Math.max(1, workers - 1);
    long bytes = withGuests * PAIR_BYTES + (workers == 1 ? 0 : PIPE_BYTES);
    return (int)
        Math.min(
            withGuests * WORKER_PAIRS, Math.min(heapBytes / 8 / bytes, files / 2 / PAIR_FILES));
  }
}
