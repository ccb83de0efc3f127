package braid.kernel.filter;

import braid.kernel.Fd;
import braid.kernel.bpf.HostUnicastFilter;
import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// A handler for one EtherType that discards its frames, on all interfaces of a network namespace.
/// The kernel counts a frame without a handler in the interface's `rx_dropped`, even if a packet
/// socket for all types has received it. Other sockets still get their copies.
///
/// Any thread.
public final class FrameSink implements AutoCloseable {
  private final Fd fd;

  /// Opens it, in the network namespace of the calling thread.
  ///
  /// @throws braid.kernel.LinuxException EPERM without CAP_NET_RAW
  public FrameSink(int type) {
    String tried = "discard frames of type 0x" + Integer.toHexString(type);
    int protocol = Short.toUnsignedInt(Short.reverseBytes((short) type));
    int kind = Sys.SOCK_RAW() | Sys.SOCK_CLOEXEC();
    fd = new Fd(Linux.check(LinuxSocket.socket(Sys.AF_PACKET(), kind, protocol), "socket", tried));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment filter = HostUnicastFilter.nothing(arena);
      int result =
          LinuxSocket.setsockopt(
              fd,
              Sys.SOL_SOCKET(),
              HostUnicastFilter.ATTACH,
              filter.address(),
              (int) filter.byteSize());
      Linux.check(result, "setsockopt", tried);
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    }
  }

  @Override
  public void close() {
    fd.close();
  }
}
