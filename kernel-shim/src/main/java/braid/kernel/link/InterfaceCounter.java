package braid.kernel.link;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/// One of an interface's statistics, read from sysfs. A netlink request would have to wait while
/// any interface of the host is being configured.
///
/// **Thread**: one at a time, and no worker: [#read] runs the driver, which may wait for the NIC.
/// It allocates nothing.
public final class InterfaceCounter implements AutoCloseable {
  /// A 64-bit number in decimal, and a line end.
  private static final int TEXT_BYTES = 21;

  /// `O_RDONLY`.
  private static final int READ_ONLY = 0;

  private final MemorySegment text = Arena.ofAuto().allocate(TEXT_BYTES);
  private final @Nullable Fd file;
  private long value;

  private InterfaceCounter(String path) {
    Fd opened;
    try {
      opened = Fd.open(path, READ_ONLY);
    } catch (LinuxException _) {
      opened = null;
    }
    this.file = opened;
  }

  /// Opens a counter, which stays 0 if sysfs does not show the interface.
  ///
  /// @param name of a file in the interface's folder `statistics`, such as `rx_bytes`
  public static InterfaceCounter open(Link link, String name) {
    String folder = "/sys/class/net/" + link.name();
    InterfaceCounter counter = new InterfaceCounter(folder + "/statistics/" + name);
    try (InterfaceCounter index = new InterfaceCounter(folder + "/ifindex")) {
      if (index.read() != link.index()) {
        counter.close(); // sysfs shows another network namespace
      }
    }
    return counter;
  }

  /// Whether sysfs has shown the interface.
  public boolean available() {
    return file != null && file.isOpen();
  }

  /// The present value, or the last one if it cannot be read any more.
  public long read() {
    long length = file == null ? 0 : Linux.pread(file, text.address(), TEXT_BYTES, 0);
    if (length > 0) {
      value = 0;
      for (int i = 0; i < length - 1; i++) {
        value = 10 * value + (text.get(ValueLayout.JAVA_BYTE, i) - '0');
      }
    }
    return value;
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
