package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.directory.storage.LogImage;
import braid.port.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folder with a node's log of owners, and the lock that keeps other processes out of it.
///
/// **Thread**: any.
final class LogFolder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogFolder.class);

  /// Bytes that must be free before the log is written.
  private static final int ROOM = 256 << 10;

  /// How many replaced logs are kept.
  static final int KEPT_MAX = 16;

  private final Path folder;
  private final String node;
  private @Nullable LifeLock lock;
  private boolean closed;

  private LogFolder(Path folder, String node) {
    this.folder = folder.toAbsolutePath();
    this.node = node;
  }

  /// Locks the folder for this process. If it cannot be written, [#requireWritable] does so later.
  ///
  /// @return null when the settings keep the log in memory
  /// @throws DirectoryException `DUPLICATE_NODE` when a running process has the folder
  static @Nullable LogFolder hold(ClusterSettings settings) {
    Path path = settings.log();
    if (path == null) {
      return null;
    }
    LogFolder folder = new LogFolder(path, settings.node());
    try {
      if (LifeLock.held(folder.file(".lock")) || !folder.lock()) {
        throw new DirectoryException(
            Reason.DUPLICATE_NODE,
            "another process is node '"
                + settings.node()
                + "' with the log in "
                + path
                + ". End it, or give this node another name and folder");
      }
    } catch (IOException _) {
      // Opening the log fails for the same reason, and reports it.
    }
    return folder;
  }

  /// The folder in which jgroups-raft keeps its files.
  Path log() {
    return file(".log");
  }

  /// Replaces the log, which must be closed. A power cut leaves the old log, none, or the whole new
  /// one in its place, and the next start goes on from there.
  ///
  /// @param keep the old one has content, and stays as `NODE.log.old-N`
  void replaceLog(EmptyLog next, boolean keep) throws IOException {
    LogFiles draft = emptyDraft();
    draft.create(next);
    if (keep) {
      keep(log());
    } else {
      new LogFiles(log()).delete();
    }
    Files.move(draft.folder(), log());
    FileReplacement.syncFolder(folder);
  }

  /// Repairs the log, after a copy of it is on the disk as `NODE.log.old-N`. A log that has other
  /// damage too stays as it is.
  ///
  /// @param found the present content of its files
  void repairLog(LogImage found) throws IOException {
    LogImage repaired = found.repaired();
    if (repaired.equals(found) || !opens(repaired)) {
      return;
    }
    List<Integer> kept = keptLogs();
    // A repair that fails again and again must not displace the other copies.
    if (kept.isEmpty() || !isCopy(keptLog(kept.getLast()), found)) {
      LogFiles copy = emptyDraft();
      copy.write(found);
      keep(copy.folder());
    }
    new LogFiles(log()).write(repaired);
    LOG.info(
        "directory: the log {} was repaired; its former files are in {}",
        log(),
        keptLog(keptLogs().getLast()));
  }

  private static boolean isCopy(Path kept, LogImage image) {
    try {
      return new LogFiles(kept).read().equals(image);
    } catch (IOException _) {
      return false;
    }
  }

  private boolean opens(LogImage image) throws IOException {
    LogFiles draft = emptyDraft();
    draft.write(image);
    try {
      draft.open().close();
      return true;
    } catch (IOException _) {
      return false;
    } finally {
      draft.delete();
    }
  }

  private LogFiles emptyDraft() throws IOException {
    LogFiles draft = new LogFiles(file(".log.new"));
    draft.delete();
    return draft;
  }

  private void keep(Path log) throws IOException {
    List<Integer> kept = keptLogs();
    Files.move(log, keptLog(kept.isEmpty() ? 1 : kept.getLast() + 1));
    FileReplacement.syncFolder(folder);
    if (kept.size() >= KEPT_MAX) {
      new LogFiles(keptLog(kept.getFirst())).delete();
    }
  }

  private Path keptLog(int number) {
    return file(".log.old-" + number);
  }

  /// Their numbers, oldest first.
  private List<Integer> keptLogs() throws IOException {
    Pattern name = Pattern.compile(Pattern.quote(node) + "\\.log\\.old-([0-9]{1,9})");
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(path -> name.matcher(String.valueOf(path.getFileName())))
          .filter(Matcher::matches)
          .map(match -> Integer.valueOf(match.group(1)))
          .sorted()
          .toList();
    }
  }

  private Path file(String suffix) {
    return folder.resolve(node + suffix);
  }

  private synchronized boolean lock() throws IOException {
    if (lock == null && !closed) {
      Files.createDirectories(folder);
      lock = LifeLock.hold(file(".lock"));
    }
    return lock != null;
  }

  /// Locks the folder if that is still to do, and writes a file for a test.
  void requireWritable() throws IOException {
    if (!lock()) {
      throw new IOException("another process uses it");
    }
    requireRoom(0);
    Path probe = file(".room");
    try {
      Files.write(probe, new byte[ROOM]);
    } finally {
      Files.deleteIfExists(probe);
    }
  }

  /// Fails before a write of that many bytes could be cut short. A part of the log is written
  /// through mapped memory, where a full disk would raise SIGBUS.
  void requireRoom(long bytes) throws IOException {
    if (folder.toFile().getUsableSpace() < ROOM + bytes) {
      throw new IOException("the disk is full");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (lock != null) {
      lock.close();
      lock = null;
    }
  }
}
