package braid.kernel.sys;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// The system calls: one typed method for each, over a [CFunction].
///
/// Every method has the kernel's own convention: a result of 0 or more, or the negative error
/// number. Nothing here throws for an error of the kernel. A caller on the control path wraps the
/// call in [#check], which turns a negative result into a [LinuxException] that names what was
/// tried; a caller on the data path checks the number. No method allocates, except those that take
/// a String.
///
/// Buffers go in as native addresses: their owner keeps them alive for the call.
public final class Linux {
  private static final CFunction CLOSE = CFunction.of("close");
  private static final CFunction OPEN = CFunction.of("open");
  private static final CFunction READ = CFunction.of("read");
  private static final CFunction WRITE = CFunction.of("write");
  private static final CFunction PREAD = CFunction.of("pread");
  private static final CFunction PWRITE = CFunction.of("pwrite");
  private static final CFunction IOCTL = CFunction.of("ioctl");
  private static final CFunction FCNTL = CFunction.of("fcntl");
  private static final CFunction FSTAT = CFunction.of("fstat");
  private static final CFunction FSTATFS = CFunction.of("fstatfs");
  private static final CFunction FTRUNCATE = CFunction.of("ftruncate");
  private static final CFunction MEMFD_CREATE = CFunction.of("memfd_create");
  private static final CFunction MMAP = CFunction.of("mmap");
  private static final CFunction MUNMAP = CFunction.of("munmap");
  private static final CFunction MLOCK = CFunction.of("mlock");
  private static final CFunction MLOCK2 = CFunction.of("mlock2");
  private static final CFunction MADVISE = CFunction.of("madvise");
  private static final CFunction EVENTFD = CFunction.of("eventfd");
  private static final CFunction POLL = CFunction.of("poll");
  private static final CFunction SYSCALL = CFunction.of("syscall");
  private static final CFunction ERROR_NAME = CFunction.of("strerrorname_np");

  /// Result of a call on a closed [Fd].
  public static final int CLOSED = -Sys.EBADF();

  private Linux() {}

  /// Returns `result` unless it is an error.
  ///
  /// @throws LinuxException with the error number when `result` is negative
  public static int check(int result, String call, String tried) {
    if (result < 0) {
      throw new LinuxException(call, -result, tried);
    }
    return result;
  }

  /// As [#check(int, String, String)], for calls with a 64-bit result.
  public static long check(long result, String call, String tried) {
    if (result < 0) {
      throw new LinuxException(call, (int) -result, tried);
    }
    return result;
  }

  /// Symbolic name of an error number, `?` when the C library knows none.
  public static String errorName(int errno) {
    long name = ERROR_NAME.asLong(errno, 0, 0, 0, 0, 0, 0);
    return name == 0 ? "?" : MemorySegment.ofAddress(name).reinterpret(64).getString(0);
  }

  /// Closes a file descriptor. Never repeated, not even after EINTR: the number is free then.
  public static int close(int fd) {
    return CLOSE.asInt(fd, 0, 0);
  }

  /// Opens a path; a new file gets mode 0600.
  public static int open(String path, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return OPEN.asInt(arena.allocateFrom(path).address(), flags, 0600);
    }
  }

  /// Reads up to `length` bytes to native `address`.
  public static long read(Fd fd, long address, long length) {
    return READ.asLong(fd, address, length, 0);
  }

  /// Writes up to `length` bytes from native `address`.
  public static long write(Fd fd, long address, long length) {
    return WRITE.asLong(fd, address, length, 0);
  }

  /// Reads at a file offset.
  public static long pread(Fd fd, long address, long length, long offset) {
    return PREAD.asLong(fd, address, length, offset);
  }

  /// Writes at a file offset.
  public static long pwrite(Fd fd, long address, long length, long offset) {
    return PWRITE.asLong(fd, address, length, offset);
  }

  /// Device control. `argument` is a number or a native address, as the request wants.
  public static int ioctl(Fd fd, long request, long argument) {
    return IOCTL.asInt(fd, request, argument);
  }

  /// File control with a number as argument.
  public static int fcntl(Fd fd, int command, long argument) {
    return FCNTL.asInt(fd, command, argument);
  }

  /// Fills a `struct stat` at `address`.
  public static int fstat(Fd fd, long address) {
    return FSTAT.asInt(fd, address, 0);
  }

  /// As [#fstat(Fd, long)], of the file with that number in the calling thread's own table.
  public static int fstat(int fd, long address) {
    return FSTAT.asInt(fd, address, 0);
  }

  /// Fills a `struct statfs` at `address`.
  public static int fstatfs(Fd fd, long address) {
    return FSTATFS.asInt(fd, address, 0);
  }

  /// Sets a file's length.
  public static int ftruncate(Fd fd, long length) {
    return FTRUNCATE.asInt(fd, length, 0);
  }

  /// Makes an anonymous memory file.
  public static int memfdCreate(String name, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      return MEMFD_CREATE.asInt(arena.allocateFrom(name).address(), flags, 0);
    }
  }

  /// Maps memory of a file.
  ///
  /// @param address where with MAP_FIXED, 0 otherwise
  /// @return the address, which in user space is positive
  public static long mmap(
      long address, long length, int protection, int flags, Fd fd, long offset) {
    if (!fd.hold()) {
      return CLOSED;
    }
    try {
      return mmap(address, length, protection, flags, fd.held(), offset);
    } finally {
      fd.release();
    }
  }

  /// Maps memory; `fd` is -1 for memory of no file.
  ///
  /// @return the address, which in user space is positive
  public static long mmap(
      long address, long length, int protection, int flags, int fd, long offset) {
    return MMAP.asLong(address, length, protection, flags, fd, offset, 0);
  }

  /// Unmaps memory.
  public static int munmap(long address, long length) {
    return MUNMAP.asInt(address, length, 0);
  }

  /// Locks memory in RAM.
  public static int mlock(long address, long length) {
    return MLOCK.asInt(address, length, 0);
  }

  /// Locks memory in RAM as the flags say.
  public static int mlock2(long address, long length, int flags) {
    return MLOCK2.asInt(address, length, flags);
  }

  /// Gives advice about memory.
  public static int madvise(long address, long length, int advice) {
    return MADVISE.asInt(address, length, advice);
  }

  /// Makes an eventfd.
  public static int eventfd(int initial, int flags) {
    return EVENTFD.asInt(initial, flags, 0);
  }

  /// Waits on `count` structs pollfd; -1 ms waits without limit.
  public static int poll(long fds, long count, int milliseconds) {
    return POLL.asInt(fds, count, milliseconds);
  }

  /// Makes a ring of `entries` from a `struct io_uring_params`.
  public static long uringSetup(int entries, long params) {
    return SYSCALL.asLong(Sys.__NR_io_uring_setup(), entries, params, 0, 0, 0, 0);
  }

  /// Submits and waits. Data path: allocates nothing.
  ///
  /// @param argument a `struct io_uring_getevents_arg` with IORING_ENTER_EXT_ARG, else 0
  public static long uringEnter(
      Fd fd, int submit, int complete, int flags, long argument, long size) {
    if (!fd.hold()) {
      return CLOSED;
    }
    try {
      return SYSCALL.asLong(
          Sys.__NR_io_uring_enter(), fd.held(), submit, complete, flags, argument, size);
    } finally {
      fd.release();
    }
  }

  /// Changes a ring.
  public static long uringRegister(Fd fd, int opcode, long argument, int count) {
    if (!fd.hold()) {
      return CLOSED;
    }
    try {
      return SYSCALL.asLong(Sys.__NR_io_uring_register(), fd.held(), opcode, argument, count, 0, 0);
    } finally {
      fd.release();
    }
  }

  /// Wakes up to `count` threads that wait for the number at `address`, futex_wake(2).
  public static int futexWake(int call, long address, long mask, int count, int flags) {
    return (int) SYSCALL.asLong(call, address, mask, count, flags, 0, 0);
  }

  /// Loads and attaches programs of the kernel's own machine, bpf(2).
  public static int bpf(int command, long attributes, int length) {
    return (int) SYSCALL.asLong(Sys.__NR_bpf(), command, attributes, length, 0, 0, 0);
  }
}
