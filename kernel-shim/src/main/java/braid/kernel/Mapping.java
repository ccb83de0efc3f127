package braid.kernel;

import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/// Mapped memory with one owner, who unmaps it by [#close].
///
/// [#segment] dies with the mapping: an access after close throws instead of crashing. Code that
/// keeps native addresses (frames, io_uring operations) has no such guard: its owner closes the
/// mapping only when no operation is in flight and no frame is held.
///
/// No mapping goes into a core dump. They hold guests' memory and frames, and dumping a shared file
/// would allocate all of its pages.
public final class Mapping implements AutoCloseable {
  /// A huge page of x86-64, and of most others.
  private static final long HUGE_PAGE_BYTES = 2 << 20;

  private static final long PAGE_BYTES = 4096;

  private final long address;
  private final long length;
  private final Arena arena = Arena.ofShared();
  private final MemorySegment segment;
  private final AtomicBoolean closed = new AtomicBoolean();

  private Mapping(long address, long length) {
    this.address = address;
    this.length = length;
    this.segment = MemorySegment.ofAddress(address).reinterpret(length, arena, null);
    excludeFromDumps(address, length);
  }

  /// The flag belongs to a mapping, so whatever is mapped over a range needs it again.
  private static void excludeFromDumps(long address, long length) {
    // For a range that was just mapped, this fails only when the process has too many mappings.
    Linux.madvise(address, length, Sys.MADV_DONTDUMP());
  }

  /// Maps a part of a file, shared with all who map it, for reading and writing.
  ///
  /// @param fd     the file; may be closed afterwards
  /// @param offset first byte, a multiple of the page size
  /// @param length bytes, more than 0
  /// @throws LinuxException when the kernel refuses
  public static Mapping shared(Fd fd, long offset, long length) {
    return map(fd, Sys.MAP_SHARED() | Sys.MAP_NORESERVE(), offset, length);
  }

  /// Maps a part of a file, shared and present: pages are faulted in now, not at first use.
  ///
  /// @throws LinuxException when the kernel refuses
  public static Mapping populated(Fd fd, long offset, long length) {
    return map(fd, Sys.MAP_SHARED() | Sys.MAP_POPULATE(), offset, length);
  }

  /// A range of addresses into which [#show] puts parts of files; zeroed memory of our own until
  /// then.
  ///
  /// @param length bytes, a multiple of the page size, more than 0
  /// @throws LinuxException when the kernel refuses
  public static Mapping window(long length) {
    return ofNoFile(Sys.MAP_NORESERVE(), length, "get " + length + " bytes of addresses");
  }

  /// Maps a part of a file into this range, shared with all who map it, in the place of what was
  /// there.
  ///
  /// @param at     where in this range, a multiple of the page size
  /// @param fd     the file; may be closed afterwards
  /// @param offset first byte of it, a multiple of the page size
  /// @param bytes  a multiple of the page size; all within this range
  /// @throws LinuxException EINVAL for a file of huge pages, which maps only on their borders
  public void show(long at, Fd fd, long offset, long bytes) {
    Objects.checkFromIndexSize(at, bytes, length);
    Linux.check(
        Linux.mmap(
            address + at,
            bytes,
            Sys.PROT_READ() | Sys.PROT_WRITE(),
            Sys.MAP_SHARED() | Sys.MAP_FIXED() | Sys.MAP_NORESERVE(),
            fd,
            offset),
        "mmap",
        "map " + bytes + " bytes of " + fd + " at " + offset + " into a window");
    excludeFromDumps(address + at, bytes);
  }

  /// Zeroed memory of our own, shared with nobody.
  ///
  /// @param length bytes, more than 0
  /// @throws LinuxException when the kernel refuses
  public static Mapping anonymous(long length) {
    return ofNoFile(0, length, "get " + length + " bytes of memory");
  }

  /// Zeroed memory that takes room only where it is used, and lasts as long as `arena`.
  public static MemorySegment sparse(long length, Arena arena) {
    Mapping pages = anonymous(length);
    keepSparse(pages.segment());
    return MemorySegment.ofAddress(pages.address()).reinterpret(length, arena, _ -> pages.close());
  }

  /// Keeps transparent huge pages out of anonymous memory of which only scattered parts are used,
  /// so that the rest takes no room. Without such pages in the kernel it does nothing.
  ///
  /// @param memory begins on a page border
  public static void keepSparse(MemorySegment memory) {
    Linux.madvise(memory.address(), memory.byteSize(), Sys.MADV_NOHUGEPAGE());
  }

  /// As [#anonymous], from the pool of huge pages of 2 MiB, whatever the kernel's default size is.
  ///
  /// @param length bytes, a multiple of 2 MiB
  /// @throws LinuxException ENOMEM when the pool (`vm.nr_hugepages`) has too few
  public static Mapping huge(long length) {
    return ofNoFile(
        Sys.MAP_HUGETLB() | Sys.MAP_HUGE_2MB(),
        length,
        "get " + length + " bytes of huge pages (vm.nr_hugepages)");
  }

  /// As [#anonymous], on a border of 2 MiB and in huge pages as far as the kernel finds some: no
  /// pool of them is needed, and none is promised.
  ///
  /// @param length bytes, a multiple of 2 MiB
  /// @throws LinuxException when the kernel refuses
  public static Mapping transparentHuge(long length) {
    String tried = "get " + length + " bytes of memory on a border of 2 MiB";
    long whole = length + HUGE_PAGE_BYTES;
    long start =
        Linux.check(
            Linux.mmap(
                0,
                whole,
                Sys.PROT_READ() | Sys.PROT_WRITE(),
                Sys.MAP_PRIVATE() | Sys.MAP_ANONYMOUS(),
                -1,
                0),
            "mmap",
            tried);
    long aligned = (start + HUGE_PAGE_BYTES - 1) & -HUGE_PAGE_BYTES;
    // What is left over on both sides goes back.
    unmapUnlessEmpty(start, aligned - start, tried);
    unmapUnlessEmpty(aligned + length, start + whole - aligned - length, tried);
    // Refused where the kernel has no transparent huge pages: then the pages are small.
    Linux.madvise(aligned, length, Sys.MADV_HUGEPAGE());
    return new Mapping(aligned, length);
  }

  private static void unmapUnlessEmpty(long address, long length, String tried) {
    if (length > 0) {
      Linux.check(Linux.munmap(address, length), "munmap", tried);
    }
  }

  private static Mapping map(Fd fd, int flags, long offset, long length) {
    long address =
        Linux.check(
            Linux.mmap(0, length, Sys.PROT_READ() | Sys.PROT_WRITE(), flags, fd, offset),
            "mmap",
            "map " + length + " bytes of " + fd + " at " + offset);
    return new Mapping(address, length);
  }

  private static Mapping ofNoFile(int flags, long length, String tried) {
    long address =
        Linux.check(
            Linux.mmap(
                0,
                length,
                Sys.PROT_READ() | Sys.PROT_WRITE(),
                Sys.MAP_PRIVATE() | Sys.MAP_ANONYMOUS() | flags,
                -1,
                0),
            "mmap",
            tried);
    return new Mapping(address, length);
  }

  /// Whether mapped memory can be read without SIGBUS now: the kernel brings in its pages and
  /// reports whether it could. Only for memory that is in use anyway, because this allocates its
  /// pages.
  ///
  /// @param address native and unchecked
  /// @return true also where the kernel cannot tell (before Linux 5.14)
  public static boolean readable(long address, long length) {
    long first = address & -PAGE_BYTES;
    int result =
        Linux.madvise(
            first,
            ((address + length + PAGE_BYTES - 1) & -PAGE_BYTES) - first,
            Sys.MADV_POPULATE_READ());
    return result >= 0 || result == -Sys.EINVAL();
  }

  /// Native address of the first byte; on a page border.
  public long address() {
    return address;
  }

  /// The memory, bounds-checked, any thread, until [#close].
  public MemorySegment segment() {
    return segment;
  }

  /// Puts zeroed memory of our own in the place of the file, at the same address: for a file that
  /// was made shorter, so that no access to the missing part raises SIGBUS any more. The worker's
  /// thread may do it between two accesses.
  ///
  /// @throws LinuxException when the kernel refuses
  public void replaceByZeros() {
    Linux.check(
        Linux.mmap(
            address,
            length,
            Sys.PROT_READ() | Sys.PROT_WRITE(),
            Sys.MAP_PRIVATE() | Sys.MAP_ANONYMOUS() | Sys.MAP_FIXED() | Sys.MAP_NORESERVE(),
            -1,
            0),
        "mmap",
        "replace " + length + " bytes");
    excludeFromDumps(address, length);
  }

  /// Keeps all pages in RAM.
  ///
  /// @return this
  /// @throws LinuxException ENOMEM beyond RLIMIT_MEMLOCK
  Mapping lock() {
    Linux.check(Linux.mlock(address, length), "mlock", "keep " + length + " bytes in RAM");
    return this;
  }

  /// Unmaps; the segment is dead afterwards.
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      // First the segment: afterwards no Java code can access the memory that is about to go.
      arena.close();
      Linux.check(Linux.munmap(address, length), "munmap", "give back " + length + " bytes");
    }
  }
}
