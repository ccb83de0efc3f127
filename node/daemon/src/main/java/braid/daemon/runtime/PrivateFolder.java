package braid.daemon.runtime;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// A folder for the socket of a rehearsal or a takeover, which only this user can enter. It is
/// removed afterwards, or at the next start of a node if the process was killed.
///
/// A lock on a file in it shows that its process lives. Containers that share the folder for
/// temporary files do not see each other's processes, but they see their locks.
public final class PrivateFolder implements AutoCloseable {
  private static final String PREFIX = "braid-rehearsal-";
  private static final String LOCK = "lock";

  private final Path path;
  private final Fd lock;

  private PrivateFolder(Path path, Fd lock) {
    this.path = path;
    this.lock = lock;
  }

  /// Makes one where this JVM has temporary files.
  public static PrivateFolder open() throws IOException {
    return in(Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
  }

  /// Makes one below `parent`, and removes those of dead processes.
  static PrivateFolder in(Path parent) throws IOException {
    sweep(parent);
    Path made = Files.createTempDirectory(parent, PREFIX);
    // Under its final name an unlocked file would make another start remove the folder.
    Path file = Files.createFile(made.resolve(LOCK + ".new"));
    Fd lock = Fd.open(file);
    try {
      lock.lock(0);
      Files.move(file, made.resolve(LOCK));
    } catch (IOException | LinuxException e) {
      lock.close();
      throw e;
    }
    return new PrivateFolder(made, lock);
  }

  /// Where it is.
  public Path path() {
    return path;
  }

  /// Where the socket is to be.
  public Path socket() {
    return path.resolve("s");
  }

  private static void sweep(Path parent) throws IOException {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
      for (Path each : all) {
        Path file = each.resolve(LOCK);
        if (Files.isWritable(file)) {
          try (Fd lock = Fd.open(file)) {
            if (lock.lock(0)) {
              remove(each);
            }
          } catch (IOException | LinuxException _) {
            // Its process removes it, or the next start.
          }
        }
      }
    }
  }

  private static void remove(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(each);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      remove(path);
    }
  }
}
