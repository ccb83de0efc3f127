package braid.control;

import static braid.control.RefusedException.Kind.CONFLICT;
import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.kernel.socket.SocketFolder;
import braid.port.text.Failures;
import braid.port.thread.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.NullNode;

/// The control socket of a node: users who may read and write the file may operate the node.
///
/// The file has mode 0660 from the moment it can be connected to: it is made in a directory that
/// only we may enter, gets its rights, and is then moved. Its group is the directory's when that
/// has the setgid bit. The socket of a dead node is replaced; one on which a node answers is not.
///
/// **Threads**: one accepts, one looks after slow clients, one virtual thread and more for each
/// client ([ControlSession]).
public final class ControlServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.control");

  /// Clients at a time; further ones get an error.
  static final int CLIENTS_MAX = 64;

  private static final int PATH_MAX = 107;
  private static final long LOOK_NANOS = 250_000_000;
  private static final Set<PosixFilePermission> OURS = PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> OPERATORS =
      PosixFilePermissions.fromString("rw-rw----");

  private final Path path;
  private final @Nullable Object fileKey;
  private final ServerSocketChannel server;
  private final NodeControl node;
  private final Operations operations;
  private final ControlSession.Patience patience;
  private final Set<ControlSession> sessions = ConcurrentHashMap.newKeySet();
  private final Thread watcher;

  private ControlServer(
      Path path, ServerSocketChannel server, NodeControl node, ControlSession.Patience patience)
      throws IOException {
    this.path = path;
    this.fileKey = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    this.server = server;
    this.node = node;
    this.operations = new Operations(node);
    this.patience = patience;
    this.watcher = Threads.restarting("braid-control-watch", this::watch);
  }

  /// Listens. A directory that is not there is made for our user and group only (0750).
  ///
  /// @param path of the socket, at most 106 bytes
  /// @param node answers
  /// @throws RefusedException when the file cannot be made, is not a socket, or belongs to a living
  ///     node
  public static ControlServer open(Path path, NodeControl node) {
    return open(path, node, ControlSession.Patience.DEFAULT);
  }

  static ControlServer open(Path path, NodeControl node, ControlSession.Patience patience) {
    if (path.toString().getBytes(StandardCharsets.UTF_8).length >= PATH_MAX) {
      throw new RefusedException(
          INVALID,
          "control socket " + path + ": longer than " + (PATH_MAX - 1) + " bytes",
          "Choose a shorter path.");
    }
    refuseLiving(path);
    try {
      SocketFolder.shut(path);
      ControlServer opened = new ControlServer(path, listen(path), node, patience);
      Threads.restarting("braid-control", opened::accept).start();
      opened.watcher.start();
      return opened;
    } catch (IOException e) {
      throw new RefusedException(
          FAILED,
          "control socket " + path + " cannot be made: " + Failures.words(e),
          "Choose another place.");
    }
  }

  private static ServerSocketChannel listen(Path path) throws IOException {
    // A socket accepts connections as soon as it is bound, with the mode that the umask leaves: so
    // it is bound in a private directory.
    Path room = path.resolveSibling(roomName());
    Path unready = room.resolve("s");
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      Files.createDirectory(room, PosixFilePermissions.asFileAttribute(OURS));
      server.bind(UnixDomainSocketAddress.of(unready), CLIENTS_MAX);
      Files.setPosixFilePermissions(unready, OPERATORS);
      Files.move(unready, path, StandardCopyOption.ATOMIC_MOVE);
      return server;
    } catch (IOException e) {
      server.close();
      Files.deleteIfExists(unready);
      throw e;
    } finally {
      Files.deleteIfExists(room);
    }
  }

  /// Short, because the kernel limits the length of the socket's path.
  private static String roomName() {
    return "." + Integer.toString(ThreadLocalRandom.current().nextInt(36 * 36, 36 * 36 * 36), 36);
  }

  private static void refuseLiving(Path path) {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
          .isOther()) {
        throw new RefusedException(
            INVALID,
            "control socket " + path + ": the file there is not a socket",
            "Move it away.");
      }
      SocketChannel.open(UnixDomainSocketAddress.of(path)).close();
    } catch (ConnectException e) {
      LOG.info("control socket {}: left by a node that is gone, replaced", path);
      return;
    } catch (IOException e) {
      throw new RefusedException(
          FAILED,
          "control socket " + path + ": the one there cannot be tried: " + Failures.words(e),
          "Remove it.");
    }
    throw new RefusedException(
        CONFLICT,
        "control socket " + path + ": another node answers there",
        "Stop it, or give this node another socket.");
  }

  private void accept() {
    while (server.isOpen()) {
      try {
        admit(server.accept());
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        // Probably out of descriptors: the next client waits, and this thread does not spin.
        LOG.warn("control socket {}: a client waits: {}", path, Failures.words(e));
        LockSupport.parkNanos(this, LOOK_NANOS);
      }
    }
  }

  private void admit(SocketChannel client) throws IOException {
    if (sessions.size() >= CLIENTS_MAX) {
      try (client) {
        RefusedException full =
            new RefusedException(
                CONFLICT, CLIENTS_MAX + " clients are connected", "Try again later.");
        String line = Json.line(Protocol.error(NullNode.instance, full)) + "\n";
        client.configureBlocking(false);
        client.write(ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)));
      }
      return;
    }
    String user = client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
    ControlSession session = new ControlSession(client, user, node, operations, patience);
    sessions.add(session);
    LockSupport.unpark(watcher);
    Threads.task(
        "braid-control-client",
        () -> {
          try {
            session.run();
          } finally {
            sessions.remove(session);
          }
        });
  }

  private void watch() {
    long every = Math.min(LOOK_NANOS, shortest().toNanos() / 4);
    while (server.isOpen()) {
      if (sessions.isEmpty()) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, every);
      }
      long now = System.nanoTime();
      sessions.forEach(session -> session.check(now));
    }
  }

  private Duration shortest() {
    return patience.idle().compareTo(patience.stall()) < 0 ? patience.idle() : patience.stall();
  }

  /// Clients connected now.
  int clients() {
    return sessions.size();
  }

  /// Closes all connections and removes the file, unless it belongs to another node by now.
  @Override
  public void close() {
    try {
      server.close();
      if (fileKey != null
          && Files.exists(path, LinkOption.NOFOLLOW_LINKS)
          && fileKey.equals(Files.readAttributes(path, BasicFileAttributes.class).fileKey())) {
        Files.delete(path);
      }
    } catch (IOException e) {
      LOG.warn("control socket {} cannot be removed: {}", path, Failures.words(e));
    }
    LockSupport.unpark(watcher);
    sessions.forEach(ControlSession::close);
  }
}
