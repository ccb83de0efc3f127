package braid.host;

import braid.port.Clock;

/// Unusually expensive work that a guest causes, and how the guest pays for it: its queue rests
/// [#TIMES] as long as the work took. So the other guests keep most of the worker's time, however a
/// driver cuts its buffers.
///
/// The costs are estimates (a descriptor in the cache, a page that has to be brought in, a segment
/// that the kernel cuts), not measured: a guest does not rest because the machine is busy. Ordinary
/// frames cost less than [#FREE]. **Thread**: the worker's.
final class CpuThrottle {
  /// Nanoseconds to read a descriptor.
  static final int DESCRIPTOR = 16;

  /// Nanoseconds to touch a page that is not there yet.
  private static final int PAGE = 1_000;

  /// Nanoseconds to make a segment and pass it on.
  static final int SEGMENT = 1_000;

  /// Nanoseconds in one turn that are free: a batch of 64 KiB frames costs a fifth.
  static final long FREE = 100_000;

  /// Pages that a frame may lie in whatever its length, and the bytes that it has in each further
  /// one.
  private static final int PAGES_ORDINARY = 16;

  private static final int PAGE_BYTES_ORDINARY = 1024;

  /// How many times as long the queue rests.
  private static final int TIMES = 4;

  private final Clock clock;
  private long spent;
  private boolean resting;
  private long until;

  /// @param clock the worker's
  CpuThrottle(Clock clock) {
    this.clock = clock;
  }

  /// Adds to what this turn costs.
  ///
  /// @param each one of the constants above
  void add(int count, int each) {
    spent += (long) count * each;
  }

  /// Adds the cost of a frame that is scattered more widely than drivers usually do.
  void addPages(int pages, int frameBytes) {
    int ordinary = PAGES_ORDINARY + frameBytes / PAGE_BYTES_ORDINARY;
    add(Math.max(0, pages - ordinary), PAGE);
  }

  /// This turn has cost more than is free: work that can wait should.
  boolean much() {
    return spent > FREE;
  }

  /// The turn is over.
  void settle() {
    if (much()) {
      resting = true;
      until = clock.nanos() + TIMES * spent;
    }
    spent = 0;
  }

  /// The queue is to be left alone.
  boolean resting() {
    resting = resting && until - clock.nanos() > 0;
    return resting;
  }

  /// When it is to be looked at again; [Long#MAX_VALUE] when it does not rest. A rest stays due
  /// until [#resting] has shown its end, because work may have been put off a moment before.
  long deadline() {
    return resting ? until : Long.MAX_VALUE;
  }
}
