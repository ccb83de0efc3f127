package braid.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.SplittableRandom;

/// A server of short answers, or twelve clients that each fetch one after another on a new
/// connection, as a process that runs until it is ended.
///
/// The arguments are `serve` or `fetch`, and the server's address. It prints `ready` when it has
/// begun, and ends with status 1 after any error of a client.
final class ShortRequests {
  /// An answer keeps a port of this rate busy for 20 to 100 ms.
  static final int PORT_MBPS = 100;

  private static final int BYTES_PER_MILLI = PORT_MBPS * 1000 / 8;
  private static final int CLIENTS = 12;
  private static final int TCP_PORT = 5280;

  private ShortRequests() {}

  /// See the class.
  public static void main(String[] args) throws IOException {
    InetAddress server = InetAddress.ofLiteral(args[1]);
    if (args[0].equals("serve")) {
      serve(server);
    } else {
      for (int i = 0; i < CLIENTS; i++) {
        new Thread(() -> fetch(server), "bench-client").start();
      }
      System.out.println("ready");
    }
  }

  private static void serve(InetAddress address) throws IOException {
    byte[] longest = new byte[100 * BYTES_PER_MILLI];
    SplittableRandom random = new SplittableRandom(1);
    try (ServerSocket listener = new ServerSocket(TCP_PORT, 128, address)) {
      System.out.println("ready");
      while (true) {
        Socket client = listener.accept();
        int bytes = random.nextInt(longest.length / 5, longest.length);
        new Thread(() -> answer(client, longest, bytes), "bench-answer").start();
      }
    }
  }

  private static void answer(Socket client, byte[] data, int bytes) {
    try (client) {
      client.getOutputStream().write(data, 0, bytes);
    } catch (IOException _) {
      // The clients are ended in the middle of their answers.
    }
  }

  private static void fetch(InetAddress server) {
    while (true) {
      try (Socket socket = new Socket(server, TCP_PORT)) {
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        System.err.println("a request has failed: " + e);
        System.exit(1);
      }
    }
  }
}
