package braid.fabric;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/// A way between two nodes that a test can cut or make silent: passes TCP connections on.
final class Way implements AutoCloseable {
  /// Only reads with frames in them are so long.
  private static final int SPOILT_AT = 1000;

  private final AtomicBoolean spoil = new AtomicBoolean();
  private final ServerSocket listener;
  private final InetSocketAddress to;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Thread acceptor;
  private volatile boolean silent;

  Way(InetSocketAddress to) {
    this.to = to;
    try {
      listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    acceptor = Thread.ofPlatform().daemon().name("way").start(this::accept);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket from = listener.accept();
        Socket on = new Socket(to.getAddress(), to.getPort());
        sockets.add(from);
        sockets.add(on);
        Thread.ofPlatform().daemon().start(() -> pass(from, on, true));
        Thread.ofPlatform().daemon().start(() -> pass(on, from, false));
      } catch (IOException e) {
        // closed, or no peer there: the next attempt will show
      }
    }
  }

  private void pass(Socket from, Socket on, boolean there) {
    byte[] bytes = new byte[10_000];
    try (from;
        on) {
      InputStream in = from.getInputStream();
      for (int n = in.read(bytes); n >= 0; n = in.read(bytes)) {
        if (there && n >= SPOILT_AT && spoil.getAndSet(false)) {
          bytes[SPOILT_AT - 1] ^= 1;
        }
        if (!silent) {
          on.getOutputStream().write(bytes, 0, n);
        }
      }
      // On a silent network an end does not learn that the other one has given up.
      while (silent) {
        Thread.sleep(1);
      }
    } catch (IOException e) {
      // cut
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Swallows all bytes from now on, as a way without a far end does.
  void silent(boolean on) {
    silent = on;
  }

  /// Changes one bit of the next frames from the side that dialled.
  void spoil() {
    spoil.set(true);
  }

  /// Ends all connections, whatever is in them.
  void cut() {
    for (Socket socket : sockets) {
      try {
        socket.setSoLinger(true, 0);
        socket.close();
      } catch (IOException e) {
        // was cut already
      }
      sockets.remove(socket); // not all: the next connection may be there already
    }
  }

  @Override
  public void close() {
    try {
      listener.close();
      // The kernel listens until accept has returned: a node that dials again would get through.
      acceptor.join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    cut();
  }
}
