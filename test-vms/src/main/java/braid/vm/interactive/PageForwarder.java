package braid.vm.interactive;

import braid.port.pipe.LoopbackPorts;
import braid.vm.Testbed;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Semaphore;

/// Offers a host's live page on this machine's loopback. A JVM cannot enter the host's namespaces,
/// so each connection gets an `nc` there, and two threads. Connections beyond 32 are closed.
final class PageForwarder {
  private static final int PORT = 9441;
  private static final String LOOPBACK = "127.0.0.1";
  private static final int CONNECTIONS = 32;

  private final Semaphore free = new Semaphore(CONNECTIONS);
  private final ProcessBuilder netcat;

  private PageForwarder(ProcessBuilder netcat) {
    this.netcat = netcat.redirectError(ProcessBuilder.Redirect.DISCARD);
  }

  /// Returns the address and port at which alpha's node is to serve the page.
  static String listener(ClusterWiring wiring) {
    return LOOPBACK + ":" + (wiring == ClusterWiring.SOCKETS ? LoopbackPorts.reserve() : PORT);
  }

  /// Forwards until the cluster ends, and returns the page's URL. Its port is any free one, so it
  /// is never that of another run or of a node on this machine.
  static String start(TestCluster cluster, String listener) throws IOException {
    if (cluster.wiring() == ClusterWiring.SOCKETS) {
      return "http://" + listener + "/";
    }
    Testbed testbed = cluster.testbed();
    ServerSocket server =
        testbed.own(new ServerSocket(0, CONNECTIONS, InetAddress.ofLiteral(LOOPBACK)));
    PageForwarder forwarder =
        new PageForwarder(
            testbed.process(
                cluster
                    .host("alpha")
                    .network()
                    .within(List.of("busybox", "nc", LOOPBACK, "" + PORT))));
    Thread.ofPlatform().daemon().name("page").start(() -> forwarder.accept(server));
    return "http://" + LOOPBACK + ":" + server.getLocalPort() + "/";
  }

  private void accept(ServerSocket server) {
    try {
      while (true) {
        Socket browser = server.accept();
        if (free.tryAcquire()) {
          Thread.ofPlatform().daemon().start(() -> forward(browser));
        } else {
          browser.close();
        }
      }
    } catch (IOException _) {
      // The testbed has closed the socket.
    }
  }

  private void forward(Socket browser) {
    try (browser) {
      Process node = netcat.start();
      try {
        Thread.ofPlatform().daemon().start(() -> forwardRequests(browser, node));
        node.getInputStream().transferTo(browser.getOutputStream());
      } finally {
        node.destroy();
      }
    } catch (IOException _) {
      // The page connects again by itself.
    } finally {
      free.release();
    }
  }

  private static void forwardRequests(Socket browser, Process node) {
    try (OutputStream out = node.getOutputStream()) {
      InputStream in = browser.getInputStream();
      byte[] bytes = new byte[4096];
      for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
        out.write(bytes, 0, length);
        out.flush();
      }
    } catch (IOException _) {
      node.destroy();
    }
  }
}
