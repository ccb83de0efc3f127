package braid.directory;

import braid.directory.storage.LogImage;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jgroups.Address;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/// A Raft log whose writes are on the disk when they return, or throw. [FileBasedLog] only prints
/// most errors, and its node would acknowledge entries that it has not stored.
///
/// It is unusable until [#reopen] succeeds, and again after any write has failed. Then it refuses
/// all writes, except that it remembers the term, which a node needs to know the leader.
///
/// **Thread**: any.
final class DurableLog implements Log {
  private interface Write {
    void to(FileBasedLog file) throws IOException;
  }

  private final LogFolder folder;
  private final LogFiles files;
  private final Consumer<String> failed;
  private @Nullable FileBasedLog file;
  private volatile boolean usable;
  private volatile boolean unreadable;
  private @Nullable ByteBuffer pendingSnapshot;
  private boolean closed;
  private long term;
  private @Nullable Address vote;

  /// @param failed gets the fault and the remedy whenever the log turns out to be unusable
  DurableLog(LogFolder folder, Consumer<String> failed) {
    this.folder = folder;
    this.files = new LogFiles(folder.log());
    this.failed = failed;
  }

  boolean usable() {
    return usable;
  }

  /// It is unusable only because of its files, so a new generation makes it usable.
  boolean unreadable() {
    return unreadable;
  }

  /// Reads the files again, as a new process would.
  ///
  /// @param least replaces them if they are of an earlier generation, or if its generation has
  ///     begun since they were found unreadable
  /// @return whether the log is usable now
  synchronized boolean reopen(EmptyLog least) {
    if (closed) {
      return false;
    }
    boolean obsolete = unreadable && term < least.term();
    if (term < least.term()) {
      term = least.term();
      vote = null;
      Util.close(file);
      file = null;
    }
    FileBasedLog opened;
    try {
      folder.requireWritable();
      opened = obsolete ? null : read();
      if (obsolete || (opened != null && opened.currentTerm() < least.term())) {
        boolean used = opened == null ? Files.exists(files.folder()) : opened.currentTerm() > 0;
        Util.close(opened);
        folder.replaceLog(least, used);
        opened = files.open();
      }
    } catch (IOException | RuntimeException | InternalError e) {
      unwritable(e);
      return false;
    }
    if (opened == null) {
      return false;
    }
    use(opened);
    unreadable = false;
    usable = true;
    if (term <= opened.currentTerm()) {
      term = opened.currentTerm();
      vote = opened.votedFor();
      return true;
    }
    try {
      currentTerm(term).votedFor(null);
    } catch (IllegalStateException _) {
      // It is unusable again, and has reported why.
    }
    return usable;
  }

  /// Opens the files, after a repair if they need one.
  ///
  /// @return null when they cannot be read, which it has reported
  /// @throws IOException when the repair cannot be written
  private @Nullable FileBasedLog read() throws IOException {
    LogImage found;
    try {
      found = files.read();
    } catch (IOException e) {
      cannotRead(e);
      return null;
    }
    folder.repairLog(found);
    try {
      return files.open();
    } catch (IOException | InternalError e) {
      cannotRead(e);
      return null;
    }
  }

  private void use(FileBasedLog opened) {
    Util.close(file);
    file = opened;
    opened.useFsync(false); // it would hide the errors of fsync too
  }

  private void cannotRead(Throwable why) {
    unreadable = true;
    fail("read", why, "Check its owner, or move that folder away to begin an empty log");
  }

  private void unwritable(Throwable why) {
    unreadable = false;
    fail("written", why, "Make room on that disk, or make it writable");
  }

  private void fail(String verb, Throwable why, String remedy) {
    usable = false;
    String words = Failures.words(why.getCause() instanceof IOException cause ? cause : why);
    failed.accept("the log %s cannot be %s: %s. %s".formatted(files.folder(), verb, words, remedy));
  }

  private void write(Write write) {
    FileBasedLog open = file;
    if (!usable || open == null) {
      throw new IllegalStateException("the log of this node cannot be written");
    }
    try {
      write.to(open);
    } catch (IOException | RuntimeException | InternalError e) { // the last is a SIGBUS
      unwritable(e);
      throw new IllegalStateException("the log of this node cannot be written", e);
    }
  }

  /// Stores a change of the entries, which may have raised the term.
  private void syncEntries(FileBasedLog open) throws IOException {
    term = Math.max(term, open.currentTerm());
    files.sync(LogImage.ENTRIES);
    files.sync(LogImage.METADATA);
  }

  @Override
  public synchronized Log currentTerm(long next) {
    term = Math.max(term, next); // an election of the previous generation may still run
    if (usable) {
      write(open -> {
        open.currentTerm(term);
        files.sync(LogImage.METADATA);
      });
    }
    return this;
  }

  @Override
  public synchronized long currentTerm() {
    return term;
  }

  @Override
  public synchronized Log votedFor(@Nullable Address member) {
    if (usable || member != null) {
      write(open -> {
        folder.requireRoom(0);
        open.votedFor(member);
        files.sync(LogImage.METADATA);
      });
    }
    vote = member;
    return this;
  }

  @Override
  public synchronized @Nullable Address votedFor() {
    return vote;
  }

  @Override
  public synchronized Log commitIndex(long index) {
    write(open -> {
      if (index != open.commitIndex()) {
        // The voters change at a commit, so a power cut must not take one back.
        open.commitIndex(index);
        files.sync(LogImage.METADATA);
      }
    });
    return this;
  }

  @Override
  public synchronized long commitIndex() {
    return file == null ? 0 : file.commitIndex();
  }

  @Override
  public synchronized long append(long index, LogEntries entries) {
    write(open -> {
      folder.requireRoom(entries.totalSize());
      open.append(index, entries);
      long at = index;
      for (LogEntry entry : entries) {
        LogEntry stored = open.get(at++);
        if (stored == null || !Arrays.equals(command(stored), command(entry))) {
          throw new IOException("an entry was not stored");
        }
      }
      syncEntries(open);
    });
    return lastAppended();
  }

  private static byte[] command(LogEntry entry) {
    return entry.length() == 0
        ? new byte[0]
        : Arrays.copyOfRange(entry.command(), entry.offset(), entry.offset() + entry.length());
  }

  /// Only remembers it for the [#truncate] or [#reinitializeTo] that Raft calls next. The first
  /// entry says how far a snapshot reaches, so the two must be stored at once.
  @Override
  public synchronized void setSnapshot(ByteBuffer snapshot) {
    pendingSnapshot = snapshot;
  }

  @Override
  public synchronized void truncate(long index) {
    storeSnapshot((image, snapshot) -> image.compacted(snapshot, index));
  }

  @Override
  public synchronized void reinitializeTo(long index, LogEntry entry) {
    storeSnapshot((image, snapshot) -> image.installed(snapshot, index, entry.term()));
    term = Math.max(term, entry.term());
  }

  private void storeSnapshot(BiFunction<LogImage, ByteBuffer, LogImage> change) {
    ByteBuffer snapshot = Objects.requireNonNull(pendingSnapshot);
    pendingSnapshot = null;
    write(open -> {
      folder.requireRoom(snapshot.remaining() + open.sizeInBytes());
      files.write(change.apply(files.read(), snapshot));
      use(files.open());
    });
  }

  @Override
  public synchronized void deleteAllEntriesStartingFrom(long index) {
    write(open -> {
      open.deleteAllEntriesStartingFrom(index);
      if (open.lastAppended() >= index) {
        throw new IOException("the entries were not deleted");
      }
      syncEntries(open);
    });
  }

  @Override
  public synchronized long firstAppended() {
    return file == null ? 0 : file.firstAppended();
  }

  @Override
  public synchronized long lastAppended() {
    return file == null ? 0 : file.lastAppended();
  }

  @Override
  public synchronized @Nullable ByteBuffer getSnapshot() {
    return file == null ? null : file.getSnapshot();
  }

  @Override
  public synchronized @Nullable LogEntry get(long index) {
    return file == null ? null : file.get(index);
  }

  @Override
  public synchronized void forEach(ObjLongConsumer<LogEntry> action, long first, long last) {
    if (file != null) {
      file.forEach(action, first, last);
    }
  }

  @Override
  public void forEach(ObjLongConsumer<LogEntry> action) {
    forEach(action, firstAppended(), lastAppended());
  }

  @Override
  public synchronized long sizeInBytes() {
    return file == null ? 0 : file.sizeInBytes();
  }

  /// Does nothing: every write is synchronous.
  @Override
  public Log useFsync(boolean wanted) {
    return this;
  }

  @Override
  public boolean useFsync() {
    return true;
  }

  @Override
  public void init(String name, Map<String, String> arguments) {
    throw new UnsupportedOperationException("it is opened by reopen()");
  }

  @Override
  public void delete() {
    throw new UnsupportedOperationException("only the operator deletes a log");
  }

  @Override
  public synchronized void close() {
    closed = true;
    usable = false;
    Util.close(file);
    file = null;
  }
}
