package braid.kernel;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.stat;
import braid.kernel.jextract.timespec;
import braid.kernel.sys.DeferredCloses;
import braid.kernel.sys.Linux;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/// A file descriptor with one owner, who closes it.
///
/// **Closing** is idempotent and any thread may do it, at any time. From then on nothing new begins
/// on it: a system call answers EBADF, and [#number] and a new operation of an `IoUring` throw.
/// Uses that have begun (a call of another thread, an operation that is queued or in flight) go on
/// to their end on the same file, and the last of them gives the number back to the kernel. So a
/// number that now belongs to another file is never used.
///
/// Closing wakes no thread: wake one that waits in a call first, for instance by
/// `UnixSocket#shutdown`, and cancel operations that were queued.
public final class Fd implements AutoCloseable {
  /// In [#uses]: closed by its owner.
  private static final int CLOSED = Integer.MIN_VALUE;

  /// Kinds of file system (statfs(2)) whose pages the kernel delivers by itself; the list may lack
  /// some.
  private static final Set<Long> LOCAL =
      Set.of(
          0x0102_1994L, // tmpfs: memfd, /dev/shm
          0x9584_58f6L, // hugetlbfs
          0x8584_58f6L, // ramfs
          0xef53L, // ext2, ext3, ext4
          0x5846_5342L, // xfs
          0x9123_683eL, // btrfs
          0x2fc1_2fc1L, // zfs
          0xf2f5_2010L, // f2fs
          0x794c_7630L); // overlay: the root of a container

  /// The same for those that have no disk behind them.
  private static final Set<Long> IN_MEMORY = Set.of(0x0102_1994L, 0x9584_58f6L, 0x8584_58f6L);

  /// struct flock.
  private static final int FLOCK_BYTES = Sys.SIZEOF_flock();

  private static final int FLOCK_START = Sys.OFFSETOF_flock_l_start();
  private static final int FLOCK_LENGTH = Sys.OFFSETOF_flock_l_len();

  private final int number;

  /// How many calls and operations use it now, and [#CLOSED].
  private final AtomicInteger uses = new AtomicInteger();

  /// Takes over an open descriptor.
  ///
  /// @param number what the kernel gave, 0 or more
  public Fd(int number) {
    if (number < 0) {
      throw new IllegalArgumentException("file descriptor " + number);
    }
    this.number = number;
  }

  /// Opens a file or device, close-on-exec.
  ///
  /// @param flags O_RDWR and the like, numbers of the kernel
  /// @throws LinuxException when the kernel refuses
  public static Fd open(String path, int flags) {
    return new Fd(Linux.check(Linux.open(path, flags | Sys.O_CLOEXEC()), "open", "open " + path));
  }

  /// Opens a file or device for reading and writing, close-on-exec.
  ///
  /// @throws LinuxException when the kernel refuses
  public static Fd open(Path path) {
    return open(path.toString(), Sys.O_RDWR());
  }

  /// The kernel's number, for calls that are over before the owner closes it.
  ///
  /// @throws IllegalStateException when closed
  public int number() {
    if (!isOpen()) {
      throw closed();
    }
    return number;
  }

  public static IllegalStateException closed() {
    return new IllegalStateException("file descriptor is closed");
  }

  /// Not closed yet.
  public boolean isOpen() {
    return uses.get() >= 0;
  }

  /// Begins a use of [#held]: until [#release] the number stays this file's. Allocates nothing.
  ///
  /// @return false when it is closed
  public boolean hold() {
    int now;
    do {
      now = uses.get();
      if (now < 0) {
        return false;
      }
    } while (!uses.compareAndSet(now, now + 1));
    return true;
  }

  /// The number, between [#hold] and [#release].
  public int held() {
    return number;
  }

  /// Ends a use. After a close the last one gives the number back to the kernel.
  public void release() {
    if (uses.decrementAndGet() == CLOSED) {
      giveBack();
    }
  }

  /// Begins a use of each, for calls that take their numbers in memory; end it by [#releaseAll].
  ///
  /// @throws IllegalStateException when one is closed: then none is held
  public static void holdAll(List<Fd> fds) {
    for (int i = 0; i < fds.size(); i++) {
      if (!fds.get(i).hold()) {
        releaseAll(fds.subList(0, i));
        throw closed();
      }
    }
  }

  public static void releaseAll(List<Fd> fds) {
    fds.forEach(Fd::release);
  }

  private void giveBack() {
    // An error here would report an earlier write that was lost; none of our files has such.
    DeferredCloses.closeDescriptor(number);
  }

  /// A second descriptor of the same open file, close-on-exec, with an owner of its own.
  ///
  /// @throws LinuxException when there are too many (EMFILE)
  public Fd duplicate() {
    return new Fd(
        Linux.check(
            Linux.fcntl(this, Sys.F_DUPFD_CLOEXEC(), 0),
            "fcntl F_DUPFD_CLOEXEC",
            "duplicate " + this));
  }

  /// The same of a descriptor that another library owns, and keeps open meanwhile.
  ///
  /// @throws LinuxException when there are too many (EMFILE)
  public static Fd duplicate(int foreign) {
    return new Fd(foreign).duplicate();
  }

  /// Makes reads and writes return EAGAIN where they would wait. This changes the open file, so
  /// also for other processes that hold it.
  ///
  /// @return this
  /// @throws LinuxException when the kernel refuses
  public Fd nonBlocking() {
    int flags = Linux.check(Linux.fcntl(this, Sys.F_GETFL(), 0), "fcntl F_GETFL", toString());
    Linux.check(
        Linux.fcntl(this, Sys.F_SETFL(), flags | Sys.O_NONBLOCK()),
        "fcntl F_SETFL",
        "make " + this + " non-blocking");
    return this;
  }

  /// It is an eventfd: the only thing from a peer that may be written to as a notification. A pipe
  /// or a file in its place could block us, raise SIGPIPE or fill a disk.
  public boolean isEventFd() {
    return target().startsWith("anon_inode:[eventfd");
  }

  /// It is a file of a file system or a memfd, so it has a length and can be mapped.
  public boolean isRegularFile() {
    try (Arena arena = Arena.ofConfined()) {
      return (stat.st_mode(status(arena)) & Sys.S_IFMT()) == Sys.S_IFREG();
    }
  }

  /// Length of the file in bytes.
  ///
  /// @throws LinuxException when it has none
  public long size() {
    try (Arena arena = Arena.ofConfined()) {
      return stat.st_size(status(arena));
    }
  }

  /// Tells the file from all others of this host until its next start.
  public long identity() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment status = status(arena);
      return stat.st_dev(status) << 48 ^ stat.st_ino(status);
    }
  }

  /// The file's block size. For a file of huge pages it is their size: it can be mapped and
  /// unmapped only in whole ones.
  ///
  /// @return bytes
  /// @throws LinuxException when it has none
  public long blockBytes() {
    try (Arena arena = Arena.ofConfined()) {
      return stat.st_blksize(status(arena));
    }
  }

  /// Its pages come from this machine's memory or disks. On another file system (FUSE, NFS) another
  /// process or host delivers each page, and an access waits for it.
  public boolean isLocal() {
    return LOCAL.contains(fileSystem());
  }

  /// It lies in this machine's memory only: tmpfs (a memfd, /dev/shm), hugetlbfs.
  public boolean isInMemory() {
    return IN_MEMORY.contains(fileSystem());
  }

  private long fileSystem() {
    try (Arena arena = Arena.ofConfined()) {
      // The kernel's struct statfs: 120 bytes, whose first word is the kind.
      MemorySegment status = arena.allocate(256, Long.BYTES);
      Linux.check(Linux.fstatfs(this, status.address()), "fstatfs", "look at " + this);
      return status.get(ValueLayout.JAVA_LONG, 0);
    }
  }

  /// Locks one byte of the file, which need not exist, until [#unlock], or until this and all its
  /// duplicates are closed: at the latest when the process ends.
  ///
  /// @return false when it is locked by another who opened the file, also in this process
  /// @throws LinuxException when the kernel refuses for another reason
  public boolean lock(long at) {
    int result = lock(at, Sys.F_WRLCK());
    if (result == -Sys.EAGAIN() || result == -Sys.EACCES()) {
      return false;
    }
    Linux.check(result, "fcntl F_OFD_SETLK", "lock a byte of " + this);
    return true;
  }

  /// Ends a lock, if there is one.
  public void unlock(long at) {
    lock(at, Sys.F_UNLCK());
  }

  private int lock(long at, int kind) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment lock = arena.allocate(FLOCK_BYTES, Long.BYTES);
      lock.set(ValueLayout.JAVA_SHORT, 0, (short) kind);
      lock.set(ValueLayout.JAVA_LONG, FLOCK_START, at);
      lock.set(ValueLayout.JAVA_LONG, FLOCK_LENGTH, 1);
      return Linux.fcntl(this, Sys.F_OFD_SETLK(), lock.address());
    }
  }

  /// When the file was last made longer or shorter, or lost pages; writes through a mapping do not
  /// count.
  ///
  /// @return nanoseconds; only useful to compare with another value
  public long changedAt() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment at = stat.st_ctim(status(arena));
      return timespec.tv_sec(at) * 1_000_000_000 + timespec.tv_nsec(at);
    }
  }

  private MemorySegment status(Arena arena) {
    MemorySegment status = stat.allocate(arena);
    Linux.check(Linux.fstat(this, status.address()), "fstat", "look at " + this);
    return status;
  }

  /// Seals of a memory file as F_SEAL_* bits.
  ///
  /// @return -1 when it cannot be sealed, so that every process that holds it can shrink it
  int seals() {
    int seals = Linux.fcntl(this, Sys.F_GET_SEALS(), 0);
    return seals < 0 ? -1 : seals;
  }

  /// The file cannot be made shorter any more, so a mapping of it cannot lose its pages.
  public boolean cannotShrink() {
    int seals = seals();
    return seals != -1 && (seals & Sys.F_SEAL_SHRINK()) != 0;
  }

  /// The kernel's description, for instance `anon_inode:[eventfd]` or a path.
  public String target() {
    if (!hold()) {
      return "closed";
    }
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/" + number)).toString();
    } catch (IOException e) {
      return "unknown: " + e.getMessage();
    } finally {
      release();
    }
  }

  @Override
  public void close() {
    // Without uses, exactly the call that sets the bit gives the number back here.
    if (uses.getAndUpdate(now -> now | CLOSED) == 0) {
      giveBack();
    }
  }

  @Override
  public String toString() {
    return isOpen() ? "fd " + number : "fd closed";
  }
}
