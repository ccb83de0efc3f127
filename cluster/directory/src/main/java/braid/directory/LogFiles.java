package braid.directory;

import static braid.directory.storage.LogImage.ENTRIES;
import static braid.directory.storage.LogImage.HEADER_BYTES;
import static braid.directory.storage.LogImage.METADATA;
import static braid.directory.storage.LogImage.SNAPSHOT;
import static braid.directory.storage.LogImage.VOTE_AT;

import braid.directory.storage.FileSet;
import braid.directory.storage.LogImage;
import braid.port.file.FileReplacement;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.Util;

/// The files of a [FileBasedLog]. That class takes a damaged file for a shorter log and writes over
/// the rest, so the files are checked here first.
///
/// @param folder which has them; it may be missing
record LogFiles(Path folder) {
  private static final int METADATA_BYTES_MAX = 4096;

  /// [FileBasedLog] sets the term to that of its last entry, and cuts it to 32 bits in an append.
  private static final class MonotonicTermLog extends FileBasedLog {
    @Override
    public Log currentTerm(long term) {
      return super.currentTerm(Math.max(term, currentTerm()));
    }
  }

  /// Reads the files unchecked, after it has completed or discarded an interrupted [#write].
  LogImage read() throws IOException {
    FileSet files = new FileSet(folder, LogImage.NAMES);
    files.recover();
    return new LogImage(files.read());
  }

  /// Replaces all files at once. A log that is open does not see the new ones.
  void write(LogImage image) throws IOException {
    new FileSet(folder, LogImage.NAMES).replace(image.files());
  }

  /// Opens the log, or begins an empty one where there are no files.
  ///
  /// @throws IOException when they cannot be read or contradict each other; none is changed
  FileBasedLog open() throws IOException {
    boolean begun = !Arrays.equals(firstHeader(), new byte[HEADER_BYTES]);
    checkMetadata(begun);
    FileBasedLog log = new MonotonicTermLog();
    try {
      log.init(folder.toString(), Map.of());
      checkEntries(log, begun, checkSnapshot(log));
      return log;
    } catch (Exception e) {
      Util.close(log);
      throw e instanceof IOException failure ? failure : new IOException("a file is damaged", e);
    }
  }

  private byte[] firstHeader() throws IOException {
    return Arrays.copyOf(head(ENTRIES, HEADER_BYTES), HEADER_BYTES);
  }

  private byte[] head(String name, int bytes) throws IOException {
    try (InputStream in = Files.newInputStream(folder.resolve(name))) {
      return in.readNBytes(bytes);
    } catch (NoSuchFileException _) {
      return new byte[0];
    }
  }

  private void checkMetadata(boolean begun) throws IOException {
    ByteBuffer data = ByteBuffer.wrap(head(METADATA, METADATA_BYTES_MAX));
    if (!data.hasRemaining() && !begun) {
      return;
    }
    if (data.limit() < VOTE_AT || data.getLong() < 0 || data.getLong() < 0) {
      throw damaged(METADATA);
    }
    if (data.remaining() >= Integer.BYTES
        && Integer.toUnsignedLong(data.getInt()) > data.remaining()) {
      throw damaged(METADATA);
    }
    if (data.getLong(0) > 0 && !Files.exists(folder.resolve(ENTRIES))) {
      throw new IOException(ENTRIES + " is missing");
    }
  }

  /// @return whether there is a snapshot
  private static boolean checkSnapshot(FileBasedLog log) throws IOException {
    try {
      ByteBuffer snapshot = log.getSnapshot();
      if (snapshot != null) {
        ByteArrayDataInputStream in = new ByteArrayDataInputStream(snapshot);
        new PersistentState().readFrom(in);
        new OwnershipTable().readFrom(in);
      }
      return snapshot != null;
    } catch (IOException | RuntimeException _) {
      throw damaged(SNAPSHOT);
    }
  }

  private static void checkEntries(FileBasedLog log, boolean begun, boolean snapshot)
      throws IOException {
    long last = log.lastAppended();
    if (log.commitIndex() > last || (begun && last == 0)) {
      throw damaged(ENTRIES);
    }
    if (log.firstAppended() > 1 && !snapshot) {
      throw new IOException(SNAPSHOT + " is missing");
    }
    for (long index = Math.max(1, log.firstAppended()); index <= last; index++) {
      if (log.get(index) == null) {
        throw damaged(ENTRIES);
      }
    }
  }

  private static IOException damaged(String name) {
    return new IOException(name + " is damaged");
  }

  /// Returns when one of the files is on the disk. Unlike a channel, a stream is not closed by an
  /// interrupt, with which the election ends its thread.
  void sync(String name) throws IOException {
    try (FileInputStream file = new FileInputStream(folder.resolve(name).toFile())) {
      file.getFD().sync();
    }
  }

  /// Writes a log where there is none, and returns when it is on the disk.
  void create(EmptyLog content) throws IOException {
    try (FileBasedLog log = open()) {
      content.writeTo(log);
    }
    // FileBasedLog hides most errors of its writes.
    try (FileBasedLog log = open()) {
      if (log.currentTerm() != content.term()
          || log.commitIndex() != 1
          || log.getSnapshot() == null) {
        throw new IOException("a new log was not stored");
      }
    }
    for (String name : LogImage.NAMES) {
      sync(name);
    }
    FileReplacement.syncFolder(folder);
  }

  /// Deletes the files and their folder, if that exists.
  void delete() throws IOException {
    if (Files.exists(folder)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
      Files.delete(folder);
    }
  }
}
