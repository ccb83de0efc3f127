package braid.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A file that is locked as long as its holder lives: the kernel frees the lock with the process,
/// however it ends, so a check for life needs no time-out and no process id.
///
/// **Theory of operation**. Byte 0 is for holding the file: only processes that want to hold it
/// lock it, so a refusal means that there is a holder. Byte 1 is for checks: a check asks for a
/// shared lock on it, and gets it only when the holder is gone; a new holder waits for the moment
/// that checks take.
///
/// POSIX locks (fcntl(2)) belong to the process, and go when it closes *any* descriptor of the
/// file. So a process must never open a file that it holds: checks look in [#HELD] first.
///
/// Any thread.
final class LifeLock implements AutoCloseable {
  /// The files that this process holds, by absolute path.
  private static final Map<Path, LifeLock> HELD = new ConcurrentHashMap<>();

  private static final long HOLDER = 0;
  private static final long LIFE = 1;

  private final Path file;
  private final FileChannel channel;

  private LifeLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /// Holds a file, making it if need be.
  ///
  /// @return null when it is held already, in this process or another
  static @Nullable LifeLock hold(Path path) throws IOException {
    Path file = path.toAbsolutePath().normalize();
    synchronized (HELD) {
      if (HELD.containsKey(file)) {
        return null;
      }
      FileChannel channel =
          FileChannel.open(
              file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      try {
        if (channel.tryLock(HOLDER, 1, false) == null) {
          channel.close();
          return null;
        }
        channel.lock(LIFE, 1, false);
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
      LifeLock life = new LifeLock(file, channel);
      HELD.put(file, life);
      return life;
    }
  }

  /// Whether the file is held now.
  static boolean held(Path path) throws IOException {
    Path file = path.toAbsolutePath().normalize();
    synchronized (HELD) {
      if (HELD.containsKey(file)) {
        return true;
      }
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
          FileLock free = channel.tryLock(LIFE, 1, true)) {
        return free == null;
      } catch (NoSuchFileException _) {
        return false;
      }
    }
  }

  /// Releases the file. It is not deleted: otherwise two processes could hold "the same" file.
  @Override
  public void close() {
    synchronized (HELD) {
      if (!HELD.remove(file, this)) {
        return;
      }
      try {
        channel.close();
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }
  }
}
