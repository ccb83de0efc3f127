package braid.kernel.uring;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.io_uring_cqe;
import braid.kernel.jextract.io_uring_sqe;
import braid.kernel.jextract.pollfd;
import braid.kernel.jextract.timespec;
import braid.kernel.sys.CFunction;
import braid.kernel.sys.Linux;
import braid.port.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// Carries out submission entries with ordinary system calls, and sleeps in ppoll(2).
/// [IoUring#withFallback] lists the differences from the kernel's queues.
///
/// A read or write is tried when it is submitted. If its descriptor is not ready, it joins the
/// waiting entries, which keep their order. Nothing is allocated after the constructor.
final class PollQueues implements RingQueues {
  private static final CFunction PPOLL = CFunction.of("ppoll");
  private static final CFunction READ = CFunction.of("read");
  private static final CFunction READV = CFunction.of("readv");
  private static final CFunction WRITE = CFunction.of("write");
  private static final CFunction WRITEV = CFunction.of("writev");

  private static final long SECOND = 1_000_000_000L;
  private static final long SQE_BYTES = io_uring_sqe.sizeof();
  private static final long CQE_BYTES = io_uring_cqe.sizeof();
  private static final long POLLFD_BYTES = pollfd.sizeof();

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment timeout = timespec.allocate(arena);
  private final MemorySegment submissionQueue;
  private final MemorySegment completionQueue;
  private final MemorySegment waitingEntries;

  /// A struct pollfd for each waiting entry, at the same index.
  private final MemorySegment descriptors;

  private final int submissions;
  private final int completions;
  private int queued;
  private int waiting;
  private int head;
  private int tail;

  /// Makes empty queues.
  ///
  /// @param submissions entries queued between two submits
  /// @param completions a power of two, and at least twice the operations in flight
  PollQueues(int submissions, int completions) {
    this.submissions = submissions;
    this.completions = completions;
    submissionQueue = io_uring_sqe.allocateArray(submissions, arena);
    completionQueue = io_uring_cqe.allocateArray(completions, arena);
    waitingEntries = io_uring_sqe.allocateArray(completions / 2, arena);
    descriptors = pollfd.allocateArray(completions / 2, arena);
  }

  @Override
  public boolean avoidsIowait() {
    return true;
  }

  @Override
  public void enable() {}

  @Override
  public int queued() {
    return queued;
  }

  @Override
  public long nextEntry() {
    if (queued == submissions) {
      return 0;
    }
    long entry = submissionQueue.address() + queued++ * SQE_BYTES;
    for (long i = 0; i < SQE_BYTES; i += Long.BYTES) {
      Memory.putLong(entry + i, 0);
    }
    return entry;
  }

  /// Only a system call can tell whether a descriptor has become ready.
  @Override
  public boolean kernelWaits() {
    return true;
  }

  @Override
  public long submit() {
    return submitAndWait(0, 0);
  }

  @Override
  public long submitOnly() {
    int taken = queued;
    for (int i = 0; i < taken; i++) {
      begin(submissionQueue.address() + i * SQE_BYTES);
    }
    queued = 0;
    return taken;
  }

  /// Returns at the first completion, whatever the count.
  @Override
  public long submitAndWait(int count, long nanos) {
    long taken = submitOnly();
    if (poll(0, waiting, head == tail ? nanos : 0)) {
      int kept = 0;
      for (int i = 0; i < waiting; i++) {
        if (readyEvents(i) == 0 || !finish(i)) {
          move(i, kept++);
        }
      }
      waiting = kept;
    }
    return taken;
  }

  private void begin(long entry) {
    int opcode = opcode(entry);
    if (opcode == Sys.IORING_OP_ASYNC_CANCEL()) {
      cancel(Memory.getLong(entry + io_uring_sqe.addr$offset()));
    } else if (opcode == Sys.IORING_OP_POLL_ADD()) {
      append(entry, Memory.getInt(entry + io_uring_sqe.poll32_events$offset()));
    } else if (opcode == Sys.IORING_OP_READ() || opcode == Sys.IORING_OP_READV()) {
      beginTransfer(entry, Sys.POLLIN());
    } else if (opcode == Sys.IORING_OP_WRITE() || opcode == Sys.IORING_OP_WRITEV()) {
      beginTransfer(entry, Sys.POLLOUT());
    } else {
      complete(entry, -Sys.EOPNOTSUPP(), 0);
    }
  }

  private void beginTransfer(long entry, int events) {
    append(entry, events);
    if (finish(waiting - 1)) {
      waiting--;
    } else if (Memory.getInt(entry + io_uring_sqe.rw_flags$offset()) == Sys.RWF_NOWAIT()) {
      complete(entry, -Sys.EAGAIN(), 0);
      waiting--;
    }
  }

  private void append(long entry, int events) {
    Memory.copy(entry, entry(waiting), (int) SQE_BYTES);
    Memory.putInt(descriptor(waiting) + pollfd.fd$offset(), fd(entry));
    Memory.putShort(descriptor(waiting) + pollfd.events$offset(), (short) events);
    waiting++;
  }

  private void cancel(long operation) {
    int kept = 0;
    for (int i = 0; i < waiting; i++) {
      if (userData(entry(i)) == operation) {
        complete(entry(i), -Sys.ECANCELED(), 0);
      } else {
        move(i, kept++);
      }
    }
    waiting = kept;
  }

  /// Carries out a waiting entry if its descriptor is ready, and returns whether it has ended.
  private boolean finish(int index) {
    // An earlier entry may have drained or filled the same file, and a peer can clear O_NONBLOCK.
    if (!poll(index, 1, 0)) {
      return false;
    }
    long entry = entry(index);
    int length = Memory.getInt(entry + io_uring_sqe.len$offset());
    if (opcode(entry) != Sys.IORING_OP_POLL_ADD()) {
      long address = Memory.getLong(entry + io_uring_sqe.addr$offset());
      complete(entry, transfer(opcode(entry)).asInt(fd(entry), address, length), 0);
      return true;
    }
    if (length != Sys.IORING_POLL_ADD_MULTI()) {
      complete(entry, readyEvents(index), 0);
      return true;
    }
    // Half of the queue is reserved for the last completion of each operation.
    if (tail - head < completions / 2) {
      complete(entry, readyEvents(index), Sys.IORING_CQE_F_MORE());
    }
    return false;
  }

  private static CFunction transfer(int opcode) {
    if (opcode == Sys.IORING_OP_READ()) {
      return READ;
    }
    if (opcode == Sys.IORING_OP_READV()) {
      return READV;
    }
    return opcode == Sys.IORING_OP_WRITE() ? WRITE : WRITEV;
  }

  /// Waits for a range of the waiting entries, and returns whether any of them is ready.
  private boolean poll(int first, int count, long nanos) {
    long limit = Math.max(0, nanos);
    timespec.tv_sec(timeout, limit / SECOND);
    timespec.tv_nsec(timeout, limit % SECOND);
    long time = nanos == Long.MAX_VALUE ? 0 : timeout.address();
    int ready = PPOLL.asInt(descriptor(first), count, time, 0, 0, 0, 0);
    return ready != -Sys.EINTR() && Linux.check(ready, "ppoll", "wait for descriptors") > 0;
  }

  private void move(int from, int to) {
    if (from != to) {
      Memory.copy(entry(from), entry(to), (int) SQE_BYTES);
      Memory.copy(descriptor(from), descriptor(to), (int) POLLFD_BYTES);
    }
  }

  private void complete(long entry, int result, int flags) {
    long completion = completion(tail++);
    Memory.putLong(completion + io_uring_cqe.user_data$offset(), userData(entry));
    Memory.putInt(completion + io_uring_cqe.res$offset(), result);
    Memory.putInt(completion + io_uring_cqe.flags$offset(), flags);
  }

  @Override
  public long peek() {
    return head == tail ? 0 : completion(head);
  }

  @Override
  public void pop() {
    head++;
  }

  @Override
  public void close() {
    // The numbers of their descriptors may now be given to other files.
    queued = 0;
    waiting = 0;
  }

  private long completion(int position) {
    return completionQueue.address() + (position & (completions - 1)) * CQE_BYTES;
  }

  private long entry(int index) {
    return waitingEntries.address() + index * SQE_BYTES;
  }

  private long descriptor(int index) {
    return descriptors.address() + index * POLLFD_BYTES;
  }

  private int readyEvents(int index) {
    return Memory.getShort(descriptor(index) + pollfd.revents$offset());
  }

  private static int opcode(long entry) {
    return Memory.getByte(entry + io_uring_sqe.opcode$offset());
  }

  private static int fd(long entry) {
    return Memory.getInt(entry + io_uring_sqe.fd$offset());
  }

  private static long userData(long entry) {
    return Memory.getLong(entry + io_uring_sqe.user_data$offset());
  }
}
