package braid.kernel.process;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.stat;
import braid.kernel.sys.CFunction;
import braid.kernel.sys.Linux;
import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.stream.IntStream;

/// System calls about threads of this process; the conventions are those of [CFunction].
final class LinuxThread {

  static final int SELF = 0;

  /// The call's number on x86-64: the C library has no function for it before 2.41.
  private static final int SCHED_SETATTR = Sys.SYS_sched_setattr();

  /// Unlike the C library's function, the call returns 1 to 40, which no error looks like.
  private static final int GETPRIORITY = Sys.SYS_getpriority();

  private static final int NICE_ZERO = 20;

  // struct sched_attr of linux/sched/types.h, first version.
  private static final int ATTR_BYTES = Sys.SCHED_ATTR_SIZE_VER0();
  private static final int ATTR_FLAGS = Sys.OFFSETOF_sched_attr_sched_flags();
  private static final int ATTR_NICE = Sys.OFFSETOF_sched_attr_sched_nice();
  private static final int ATTR_RUNTIME = Sys.OFFSETOF_sched_attr_sched_runtime();
  private static final long KEEP_POLICY = Sys.SCHED_FLAG_KEEP_POLICY();

  /// After standard input, output and error.
  private static final int FIRST = 3;

  /// The JVM opens its class files first, so they have lower numbers than this.
  private static final int LOW_NUMBERS = 1024;

  /// The call's number: the C library has no function for it before 2.34.
  private static final int CLOSE_RANGE = Sys.SYS_close_range();

  private static final int NUMBERS_MAX = 4096;

  private static final CFunction SETPRIORITY = CFunction.of("setpriority");
  private static final CFunction SYSCALL = CFunction.of("syscall");
  private static final CFunction UNSHARE = CFunction.of("unshare");

  private LinuxThread() {}

  /// The nice value of a thread, -20 to 19; 0 if the kernel does not tell.
  static int nice(int thread) {
    int told = SYSCALL.asInt(GETPRIORITY, Sys.PRIO_PROCESS(), thread, 0, 0, 0, 0);
    return told < 0 ? 0 : NICE_ZERO - told;
  }

  /// Sets the nice value of one thread alone.
  ///
  /// @param thread its id, or [#SELF]
  static int nice(int thread, int value) {
    return SETPRIORITY.asInt(Sys.PRIO_PROCESS(), thread, value);
  }

  /// Sets the nice value and the time slice of one thread, sched_setattr(2). Kernels before 6.12
  /// ignore the slice.
  static int schedule(int thread, int nice, long sliceNanos) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(ATTR_BYTES, Long.BYTES);
      attributes.set(ValueLayout.JAVA_INT, 0, ATTR_BYTES);
      attributes.set(ValueLayout.JAVA_LONG, ATTR_FLAGS, KEEP_POLICY);
      attributes.set(ValueLayout.JAVA_INT, ATTR_NICE, nice);
      attributes.set(ValueLayout.JAVA_LONG, ATTR_RUNTIME, sliceNanos);
      return SYSCALL.asInt(SCHED_SETATTR, thread, attributes.address(), 0, 0, 0, 0);
    }
  }

  /// Gives the calling thread a table of file descriptors of its own, a copy of the process's.
  static int ownDescriptors() {
    if (UNSHARE.asInt(Sys.CLONE_FILES(), 0, 0) >= 0) {
      return 0;
    }
    // A container's seccomp profile refuses every unshare. No descriptor has this number.
    long none = Integer.MAX_VALUE;
    return SYSCALL.asInt(CLOSE_RANGE, none, none, Sys.CLOSE_RANGE_UNSHARE(), 0, 0, 0);
  }

  /// Closes all descriptors in the calling thread's own table except `kept` and the regular files
  /// that the JVM may read classes from or log to, so that the thread does not keep them open.
  static void closeOthers(int... kept) {
    closeHigh(kept);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment status = stat.allocate(arena);
      for (int number : descriptors()) {
        if (number >= FIRST
            && Arrays.stream(kept).noneMatch(one -> one == number)
            && Linux.fstat(number, status.address()) == 0
            && ((stat.st_mode(status) & Sys.S_IFMT()) != Sys.S_IFREG() || readWrite(number))) {
          Linux.close(number);
        }
      }
    }
  }

  /// A guest's memory is such a file, and would stay allocated after that guest's end.
  private static boolean readWrite(int number) {
    return (Linux.fcntl(new Fd(number), Sys.F_GETFL(), 0) & Sys.O_RDWR()) != 0;
  }

  /// Each guest adds descriptors, and examining all of them would delay each new connection. Where
  /// the kernel refuses, they are examined like the others.
  private static void closeHigh(int[] kept) {
    int from = LOW_NUMBERS;
    for (int number : Arrays.stream(kept).sorted().toArray()) {
      if (number > from) {
        SYSCALL.asInt(CLOSE_RANGE, from, number - 1L, 0, 0, 0, 0);
      }
      from = Math.max(from, number + 1);
    }
    SYSCALL.asInt(CLOSE_RANGE, from, Integer.MAX_VALUE, 0, 0, 0, 0);
  }

  /// The numbers that may be open in the calling thread's table. Trying every number takes
  /// milliseconds, so that is done only without `/proc`.
  private static int[] descriptors() {
    String[] open = new File("/proc/thread-self/fd").list();
    return open == null
        ? IntStream.range(0, NUMBERS_MAX).toArray()
        : Arrays.stream(open).mapToInt(Integer::parseInt).toArray();
  }
}
