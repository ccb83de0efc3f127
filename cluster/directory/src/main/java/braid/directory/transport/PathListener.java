package braid.directory.transport;

import braid.port.thread.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jgroups.util.Util;

/// One server socket for JGroups over a listening socket for each address of this node. Handshakes
/// run beside each other, so one that a bad path stalls delays no other.
///
/// **Thread**: any.
final class PathListener extends ServerSocket {
  /// Connections that may be in their handshake or wait for JGroups; more are closed.
  private static final int WAITING_MAX = 128;

  /// Prepares an accepted connection.
  @FunctionalInterface
  interface Greeter {
    /// What JGroups is to get for it; empty when it has been closed.
    Optional<PathSocket> greet(Socket plain);
  }

  private final InetSocketAddress identity;
  private final Supplier<List<InetAddress>> wanted;
  private final Greeter greeter;
  private final Map<InetAddress, ServerSocket> open = new LinkedHashMap<>();
  private final Semaphore places = new Semaphore(WAITING_MAX);

  /// Empty marks the end.
  private final BlockingQueue<Optional<PathSocket>> greeted = new LinkedBlockingQueue<>();

  private volatile List<InetAddress> addresses = List.of();
  private volatile boolean closed;

  /// @param wanted the addresses to listen at, with the port of `identity`
  PathListener(InetSocketAddress identity, Supplier<List<InetAddress>> wanted, Greeter greeter)
      throws IOException {
    this.identity = identity;
    this.wanted = wanted;
    this.greeter = greeter;
  }

  /// Where it listens now, or did when it was closed: a handshake that is still under way then must
  /// not make the other node forget these addresses.
  List<InetAddress> addresses() {
    return addresses;
  }

  /// @throws IOException when this host has the identity's address, and the port is taken there
  @Override
  public synchronized void bind(SocketAddress ignored, int backlog) throws IOException {
    if (wanted.get().contains(identity.getAddress())) {
      listen(identity.getAddress());
    }
    follow();
  }

  /// Listens at the addresses that are wanted now.
  synchronized void follow() {
    List<InetAddress> now =
        closed ? List.of() : wanted.get().stream().limit(AddressBook.ADDRESSES_MAX).toList();
    open.values().removeIf(ServerSocket::isClosed);
    for (InetAddress old : List.copyOf(open.keySet())) {
      if (!now.contains(old)) {
        Util.close(open.remove(old));
      }
    }
    for (InetAddress address : now) {
      try {
        if (!open.containsKey(address)) {
          listen(address);
        }
      } catch (IOException _) {
        // As while IPv6 still checks a new address for duplicates: the next call tries again.
      }
    }
    if (!closed) {
      addresses = List.copyOf(open.keySet());
    }
  }

  private void listen(InetAddress address) throws IOException {
    ServerSocket server = new ServerSocket(identity.getPort(), WAITING_MAX, address);
    open.put(address, server);
    Threads.task("braid-directory-accept", () -> acceptFrom(server));
  }

  private void acceptFrom(ServerSocket server) {
    while (!server.isClosed()) {
      try {
        Socket plain = server.accept();
        if (places.tryAcquire()) {
          Threads.task("braid-directory-handshake", () -> greet(plain));
        } else {
          plain.close();
        }
      } catch (IOException _) {
        Util.close(server); // out of descriptors, unless closed: the next follow() listens again
      }
    }
  }

  private void greet(Socket plain) {
    Optional<PathSocket> socket = Optional.empty();
    try {
      socket = greeter.greet(plain);
    } finally {
      pass(socket);
    }
  }

  private synchronized void pass(Optional<PathSocket> socket) {
    if (socket.isPresent() && !closed) {
      greeted.add(socket);
    } else {
      socket.ifPresent(PathSocket::close);
      places.release();
    }
  }

  @Override
  public Socket accept() throws IOException {
    try {
      Optional<PathSocket> next = greeted.take();
      places.release();
      return next.orElseThrow(() -> new SocketException("closed"));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new SocketException("closed");
    }
  }

  @Override
  public int getLocalPort() {
    return identity.getPort();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    follow();
    greeted.forEach(waiting -> waiting.ifPresent(PathSocket::close));
    greeted.add(Optional.empty());
    super.close();
  }
}
