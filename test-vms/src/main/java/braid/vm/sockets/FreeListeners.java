package braid.vm.sockets;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds free TCP ports on loopback for programs that bind them later, and again after a restart.
///
/// Another run could take a port meanwhile. So each call uses an address of 127.0.0.0/8 that is
/// made of this process's id and a count, and that no other run on this machine uses.
public final class FreeListeners {
  private static final AtomicInteger CALLS = new AtomicInteger();

  /// Linux's process ids have at most this many bits.
  private static final int PID_BITS = 22;

  private FreeListeners() {}

  /// Returns that many different listeners, each as `ADDRESS:PORT`.
  public static List<String> free(int count) throws IOException {
    // Neither 127.0.x.x, which the machine's own services use, nor the broadcast address.
    long host = (1L + CALLS.getAndIncrement() % 2) << PID_BITS | ProcessHandle.current().pid();
    InetAddress address =
        InetAddress.getByAddress(
            new byte[] {127, (byte) (host >> 16), (byte) (host >> 8), (byte) host});
    List<ServerSocket> held = new ArrayList<>();
    try {
      while (held.size() < count) {
        held.add(new ServerSocket(0, 1, address));
      }
      return held.stream().map(it -> address.getHostAddress() + ":" + it.getLocalPort()).toList();
    } finally {
      for (ServerSocket socket : held) {
        socket.close();
      }
    }
  }
}
