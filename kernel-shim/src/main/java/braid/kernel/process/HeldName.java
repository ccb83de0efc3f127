package braid.kernel.process;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.sockaddr_un;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// A name that one process at a time holds in a network namespace. The kernel frees it when that
/// process ends, however it ends: so other processes can see that it lives, also from another
/// container.
///
/// It is the abstract address of a Unix socket (unix(7)) that receives no data. Any thread.
public final class HeldName implements AutoCloseable {
  private static final int BYTES_MAX = 106;

  private final Fd fd;

  private HeldName(Fd fd) {
    this.fd = fd;
  }

  /// Takes a name, if it is free.
  ///
  /// @param name 1 to 106 bytes
  /// @throws LinuxException when the kernel refuses for another reason
  public static Optional<HeldName> hold(String name) {
    String tried = "hold the name " + name;
    Fd fd = socket(tried);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = address(arena, name);
      int result = LinuxSocket.bind(fd, address.address(), (int) address.byteSize());
      if (result == -Sys.EADDRINUSE()) {
        fd.close();
        return Optional.empty();
      }
      Linux.check(result, "bind", tried);
      return Optional.of(new HeldName(fd));
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  /// Some process has this name.
  public static boolean held(String name) {
    try (Fd fd = socket("look for the name " + name);
        Arena arena = Arena.ofConfined()) {
      MemorySegment address = address(arena, name);
      return LinuxSocket.connect(fd, address.address(), (int) address.byteSize()) == 0;
    }
  }

  /// A datagram socket without an address.
  static Fd socket(String tried) {
    return new Fd(
        Linux.check(
            LinuxSocket.socket(Sys.AF_UNIX(), Sys.SOCK_DGRAM() | Sys.SOCK_CLOEXEC(), 0),
            "socket",
            tried));
  }

  private static MemorySegment address(Arena arena, String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > BYTES_MAX) {
      throw new IllegalArgumentException(bytes + " bytes, 1 to " + BYTES_MAX + " fit");
    }
    return sunPath(arena, "\0" + name);
  }

  /// The address of a Unix socket. A leading zero marks an abstract name, not a path; the length
  /// shows where it ends.
  ///
  /// @param path at most 107 bytes
  static MemorySegment sunPath(Arena arena, String path) {
    byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
    MemorySegment address = sockaddr_un.allocate(arena);
    sockaddr_un.sun_family(address, (short) Sys.AF_UNIX());
    long at = sockaddr_un.sun_path$offset();
    MemorySegment.copy(bytes, 0, address, ValueLayout.JAVA_BYTE, at, bytes.length);
    return address.asSlice(0, at + bytes.length);
  }

  /// Frees it.
  @Override
  public void close() {
    fd.close();
  }
}
