package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;

/// The two buffers of a socket, whose sizes can be set with or without privileges.
enum SocketBuffer {
  SEND(Sys.SO_SNDBUFFORCE(), /* SO_SNDBUF */ 7),
  RECEIVE(Sys.SO_RCVBUFFORCE(), /* SO_RCVBUF */ 8);

  private final int forced;
  private final int capped;

  SocketBuffer(int forced, int capped) {
    this.forced = forced;
    this.capped = capped;
  }

  /// Sets the size. Without CAP_NET_ADMIN in the initial user namespace, the kernel caps it at
  /// `net.core.wmem_max` or `net.core.rmem_max`. Any thread.
  ///
  /// @return 0, or a negative error number
  int resize(Fd socket, int bytes) {
    try (Arena arena = Arena.ofConfined()) {
      long value = arena.allocateFrom(ValueLayout.JAVA_INT, bytes).address();
      return set(socket, forced, value) < 0 ? set(socket, capped, value) : 0;
    }
  }

  private static int set(Fd socket, int option, long value) {
    return LinuxSocket.setsockopt(socket, Sys.SOL_SOCKET(), option, value, Integer.BYTES);
  }
}
