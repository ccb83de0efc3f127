package braid.kernel.process;

import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;

/// Wakes a worker of another process through memory that both map: it waits by
/// `IoUring#waitForWake`, for a number there that the waking side changes first.
///
/// The kernel finds the waiting ones by the file and the place in it, so both need the same kernel.
/// Any thread.
public final class Futex {
  /// Linux 6.7, which first has both sides of it; linux/io_uring.h, asm-generic/unistd.h and
  /// linux/futex.h.
  public static final int URING_WAIT = 51;

  private static final int CALL = 454;

  /// FUTEX2_SIZE_U32, and not private to a process.
  public static final int FLAGS = 2;

  /// FUTEX_BITSET_MATCH_ANY.
  public static final long ANYBODY = Integer.toUnsignedLong(Sys.FUTEX_BITSET_MATCH_ANY());

  private Futex() {}

  /// This kernel has it.
  public static boolean available() {
    try (Arena arena = Arena.ofConfined()) {
      return wake(arena.allocate(Integer.BYTES, Integer.BYTES).address()) >= 0;
    }
  }

  /// Wakes those who wait for the 32-bit number at `address`. Data path: allocates nothing.
  /// The address is native and unchecked.
  ///
  /// @return how many, or a negative error number
  public static int wake(long address) {
    return Linux.futexWake(CALL, address, ANYBODY, Integer.MAX_VALUE, FLAGS);
  }
}
