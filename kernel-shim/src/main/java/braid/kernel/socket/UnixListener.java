package braid.kernel.socket;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import braid.port.text.Failures;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A Unix socket that waits for connections.
///
/// One thread accepts; any thread may [#close], which wakes it.
public final class UnixListener implements AutoCloseable {
  private static final int BACKLOG = 16;
  private static final int NAME_LEAST = 4;
  private static final int NAME_MOST = 8;

  private final Fd fd;
  private final Path path;
  private final Object inode;
  private final AtomicBoolean closing = new AtomicBoolean();

  private UnixListener(Fd fd, Path path, Object inode) {
    this.fd = fd;
    this.path = path;
    this.inode = inode;
  }

  /// Listens at `path` for our own user and group.
  ///
  /// @throws LinuxException as below
  public static UnixListener listen(Path path) {
    return listen(path, SocketAccess.OWN);
  }

  /// Listens at `path`. A socket that an earlier process left there is replaced; one that still
  /// answers is not.
  ///
  /// The path accepts connections from the moment it exists, so call this when you are ready to
  /// answer. It has its access rights from the start.
  ///
  /// @throws LinuxException EADDRINUSE when another process answers there or it is not a socket;
  ///     the kernel's error when the access rights cannot be set
  public static UnixListener listen(Path path, SocketAccess access) {
    String tried = "listen at " + path;
    removeStale(path, tried);
    Path unready = unready(path);
    Fd fd = UnixSocket.newSocket(tried);
    try (Arena arena = Arena.ofConfined()) {
      UnixSocket.address(arena, path); // what is too long is said of this one
      MemorySegment address = UnixSocket.address(arena, unready);
      Linux.check(
          LinuxSocket.bind(fd, address.address(), UnixSocket.addressBytes()), "bind", tried);
      access.give(unready);
      Linux.check(LinuxSocket.listen(fd, BACKLOG), "listen", tried);
      // Front-ends that wait for the path connect at once, so it appears only when it is ready.
      Files.createLink(path, unready);
      return new UnixListener(fd, path, inode(path));
    } catch (FileAlreadyExistsException e) {
      fd.close();
      throw inUse(tried, "another process was faster; end one of the two");
    } catch (IOException e) {
      fd.close();
      throw failure(tried, e);
    } catch (RuntimeException e) {
      fd.close();
      throw e;
    } finally {
      forget(unready, tried);
    }
  }

  /// A name in the same directory, if possible no longer than `path`, because the kernel limits the
  /// length.
  private static Path unready(Path path) {
    Path last = path.getFileName();
    int length = Math.clamp(String.valueOf(last).length() - 1, NAME_LEAST, NAME_MOST);
    StringBuilder name = new StringBuilder(".");
    ThreadLocalRandom.current()
        .ints(length, 'a', 'z' + 1)
        .forEach(letter -> name.append((char) letter));
    return path.resolveSibling(name.toString());
  }

  private static void forget(Path unready, String tried) {
    try {
      Files.deleteIfExists(unready);
    } catch (IOException e) {
      throw failure(tried, e);
    }
  }

  private static void removeStale(Path path, String tried) {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try {
      int mode = (Integer) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
      if ((mode & Sys.S_IFMT()) != Sys.S_IFSOCK()) {
        throw inUse(
            tried, "a file that is not a socket is there; remove it or choose another path");
      }
      try (Fd probe = UnixSocket.newSocket(tried)) {
        int result = UnixSocket.connect(probe, path);
        if (result != -Sys.ECONNREFUSED() && result != -Sys.ENOENT()) {
          throw inUse(tried, "another process answers there; end it or choose another path");
        }
      }
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw failure(tried, e);
    }
  }

  private static LinuxException failure(String tried, IOException e) {
    LinuxException failure =
        LinuxException.because("bind", Sys.EIO(), "cannot " + tried + ": " + Failures.words(e));
    failure.initCause(e);
    return failure;
  }

  private static LinuxException inUse(String tried, String why) {
    return LinuxException.because("bind", Sys.EADDRINUSE(), "cannot " + tried + ": " + why);
  }

  private static Object inode(Path path) throws IOException {
    return Files.getAttribute(path, "unix:ino", LinkOption.NOFOLLOW_LINKS);
  }

  /// Waits for the next connection.
  ///
  /// @return the connection, null when this listener was closed
  /// @throws LinuxException for anything else, for instance EMFILE
  public @Nullable UnixSocket accept() {
    while (true) {
      int result = LinuxSocket.accept(fd, Sys.SOCK_CLOEXEC());
      if (result >= 0) {
        return new UnixSocket(new Fd(result));
      }
      // close() shuts the socket down first, which ends the wait with EINVAL.
      if (result == -Sys.EINVAL() || result == Linux.CLOSED) {
        return null;
      }
      if (result != -Sys.EINTR() && result != -Sys.ECONNABORTED()) {
        throw new LinuxException("accept4", -result, "accept at " + path);
      }
    }
  }

  /// Where it listens.
  public Path path() {
    return path;
  }

  /// Stops listening, ends a wait in [#accept] and removes the path if it is still ours.
  @Override
  public void close() {
    if (!closing.compareAndSet(false, true)) {
      return;
    }
    try {
      // The path first: no process must try to connect when we no longer accept.
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && inode.equals(inode(path))) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw failure("remove " + path, e);
    } finally {
      LinuxSocket.shutdown(fd, Sys.SHUT_RDWR());
      fd.close();
    }
  }
}
