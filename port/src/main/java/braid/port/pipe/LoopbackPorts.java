package braid.port.pipe;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reserves TCP ports that stay free until their user binds them.
///
/// A port that is found by binding port 0 and closing again is ephemeral: the kernel may give it to
/// the next outgoing connection. These ports lie outside the ephemeral range. Processes keep each
/// other off a port by holding the UDP port of the same number on an otherwise unused address.
///
/// **Thread**: any.
public final class LoopbackPorts {
  private static final Path EPHEMERAL_RANGE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
  private static final InetAddress LOCK_ADDRESS = InetAddress.ofLiteral("127.0.0.254");

  /// Above the ports of common services.
  private static final int FIRST = 20_000;

  private static final int LAST = 65_535;

  /// Keeps the sockets from being collected, which would close them.
  private static final List<DatagramSocket> LOCKS = new ArrayList<>();

  private LoopbackPorts() {}

  /// A port on which nothing listens, reserved until this process ends at the cost of a descriptor.
  /// It is ephemeral only where no other port is left.
  ///
  /// @throws UncheckedIOException when there is no free port
  public static synchronized int reserve() {
    try {
      String[] range = Files.readAllLines(EPHEMERAL_RANGE).getFirst().strip().split("\\s+", -1);
      int low = Integer.parseInt(range[0]);
      int high = Integer.parseInt(range[1]);
      for (boolean ephemeral : new boolean[] {false, true}) {
        for (int port = FIRST; port <= LAST; port++) {
          if ((port >= low && port <= high) == ephemeral && tryReserve(port)) {
            return port;
          }
        }
      }
      throw new BindException("no port from " + FIRST + " is free on the loopback interface");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean tryReserve(int port) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      // The lock first: a probe of another process's port could make its bind fail.
      LOCKS.add(new DatagramSocket(port, LOCK_ADDRESS));
      probe.setReuseAddress(false); // also skips a port with connections in TIME_WAIT
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (BindException _) {
      return false;
    }
  }
}
