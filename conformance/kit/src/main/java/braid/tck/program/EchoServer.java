package braid.tck.program;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// The program behind a gateway, which returns all that it gets by UDP and TCP. It is a process of
/// its own, because no thread of a JVM can enter a user namespace, and it uses only the JDK.
public final class EchoServer {
  /// Its IPv4 address, which is reserved for documentation, and which [IsolatedNetwork] has.
  public static final String IPV4 = "198.51.100.1";

  /// The same for IPv6.
  public static final String IPV6 = "2001:db8:1::1";

  /// Its port of UDP and TCP.
  public static final int PORT = 7007;

  /// For a gateway that the kit has not isolated. The kit listens in no namespace but its own.
  public static final Starter NONE =
      _ -> {
        throw new StartException(
            "it needs the kit's server behind the gateway (--start without --isolated)");
      };

  /// The line that it prints when it listens.
  static final String READY = "ready";

  private static final int DATAGRAM_MAX = 65_535;

  /// Starts the server for one test.
  public interface Starter {
    /// Returns when the server listens.
    ///
    /// @param address [#IPV4] or [#IPV6]
    /// @return what ends the server
    /// @throws StartException if there can be none
    Runnable startEchoServer(String address);
  }

  private EchoServer() {}

  /// Serves the address in the first argument until the standard input ends.
  public static void main(String[] arguments) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral(arguments[0]), PORT);
    try (DatagramSocket datagrams = new DatagramSocket(address);
        ServerSocket streams = new ServerSocket()) {
      streams.bind(address);
      Thread.ofPlatform().daemon().start(() -> echo(datagrams));
      Thread.ofPlatform().daemon().start(() -> echo(streams));
      System.out.println(READY);
      System.in.readAllBytes();
    }
  }

  private static void echo(DatagramSocket socket) {
    try {
      while (true) {
        DatagramPacket datagram = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
        socket.receive(datagram);
        socket.send(datagram);
      }
    } catch (IOException _) {
      // The test is over.
    }
  }

  private static void echo(ServerSocket listener) {
    try (Socket socket = listener.accept()) {
      socket.setTcpNoDelay(true);
      // A reset ends the connection of a failed test, which would otherwise reach into later ones.
      socket.setSoLinger(true, 0);
      socket.getInputStream().transferTo(socket.getOutputStream());
      socket.setSoLinger(false, 0);
    } catch (IOException _) {
      // The test is over.
    }
  }
}
