package braid.kernel.process;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/// Lets another process deliver missing pages of memory that is mapped here (userfaultfd(2)): who
/// touches such a page stands still until it has come.
///
/// **Thread**: one; those that stand still are others.
public final class PageFaults implements AutoCloseable {
  private static final String DEVICE = "/dev/userfaultfd";

  /// linux/userfaultfd.h: requests, and the version of the interface.
  private static final long NEW = Sys.USERFAULTFD_IOC_NEW();

  private static final long API = Sys.UFFDIO_API();
  private static final long REGISTER = Sys.UFFDIO_REGISTER();
  private static final long UNREGISTER = Sys.UFFDIO_UNREGISTER();
  private static final long VERSION = Sys.UFFD_API();
  private static final long MISSING = Sys.UFFDIO_REGISTER_MODE_MISSING();

  private final Fd fd;
  private final List<MemorySegment> registered = new ArrayList<>();

  private PageFaults(Fd fd) {
    this.fd = fd;
  }

  /// This process may use them.
  public static boolean allowed() {
    int device = Linux.open(DEVICE, Sys.O_RDWR());
    if (device >= 0) {
      Linux.close(device);
    }
    return device >= 0;
  }

  /// Opens one, for no memory yet.
  ///
  /// @throws LinuxException when the kernel refuses
  public static PageFaults open() {
    String tried = "let another process deliver pages";
    int flags = Sys.O_CLOEXEC() | Sys.O_NONBLOCK();
    try (Fd device = Fd.open(DEVICE, Sys.O_RDWR());
        Arena arena = Arena.ofConfined()) {
      Fd fd = new Fd(Linux.check(Linux.ioctl(device, NEW, flags), "ioctl USERFAULTFD_IOC", tried));
      // struct uffdio_api: version, features, ioctls.
      MemorySegment api = arena.allocateFrom(ValueLayout.JAVA_LONG, VERSION, 0, 0);
      int result = Linux.ioctl(fd, API, api.address());
      if (result < 0) {
        fd.close();
      }
      Linux.check(result, "ioctl UFFDIO_API", tried);
      return new PageFaults(fd);
    }
  }

  /// For the process that delivers the pages; stays owned by this.
  public Fd fd() {
    return fd;
  }

  /// Whoever touches a page of this memory that is in no file yet stands still from now on.
  ///
  /// @param pages whole ones
  /// @throws LinuxException when the kernel refuses
  public void register(MemorySegment pages) {
    try (Arena arena = Arena.ofConfined()) {
      // struct uffdio_register: start, length, mode, ioctls.
      MemorySegment range =
          arena.allocateFrom(ValueLayout.JAVA_LONG, pages.address(), pages.byteSize(), MISSING, 0);
      Linux.check(
          Linux.ioctl(fd, REGISTER, range.address()),
          "ioctl UFFDIO_REGISTER",
          "let another process deliver pages");
      registered.add(pages);
    }
  }

  /// Forgets the registered ranges that are not among `mapped`: [#close] leaves them alone.
  public void keepOnly(List<MemorySegment> mapped) {
    // Segments are equal when they begin at the same address.
    List<MemorySegment> kept = mapped.stream().filter(registered::contains).toList();
    registered.clear();
    registered.addAll(kept);
  }

  /// Nobody stands still any more: pages that are missing now are zero.
  @Override
  public void close() {
    try (Arena arena = Arena.ofConfined()) {
      for (MemorySegment pages : registered) {
        MemorySegment range =
            arena.allocateFrom(ValueLayout.JAVA_LONG, pages.address(), pages.byteSize());
        // It fails only when the memory is not mapped any more.
        Linux.ioctl(fd, UNREGISTER, range.address());
      }
    }
    fd.close();
  }
}
