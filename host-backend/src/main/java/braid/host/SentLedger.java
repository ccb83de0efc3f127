package braid.host;

import braid.port.Memory;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.RingFormat;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which of a guest's frames were passed on, in a file that outlives the process.
///
/// **Theory of operation.** A chain is shown as used when its frame has left. If the process dies
/// in between, the next one finds the chain offered and would send the frame again. So where the
/// device stands in the ring is noted before the frames of a batch go anywhere, and the next
/// process gives the chains up to there back unsent. A frame that was noted and had not left is
/// lost.
///
/// A driver that began anew meanwhile stands elsewhere, outside of what is noted.
///
/// Layout: 64 bytes for each pair of queues, of which 0 to 7 tell the ring, 8 to 11 the
/// position of the chains shown as used, 12 to 15 that of the chains taken, as
/// [DeviceQueue#base] has them. 16 to 23 of the first tell who opened it last: when a node takes
/// over from another one, the file is the new one's.
///
/// **Thread**: that of the worker that has the pair.
public final class SentLedger implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SentLedger.class);
  private static final int RECORD_BYTES = 64;
  private static final int SHOWN = 8;
  private static final int TAKEN = 12;
  private static final int OPENER = 16;

  private final @Nullable Path file;
  private final MemorySegment memory;
  private final long opener = ThreadLocalRandom.current().nextLong();

  private SentLedger(@Nullable Path file, MemorySegment memory) {
    this.file = file;
    this.memory = memory;
    memory.set(ValueLayout.JAVA_LONG, OPENER, opener);
  }

  /// Opens the ledger of a guest, or makes it, in a file named after its socket. If that fails, a
  /// line in the log says what it costs.
  ///
  /// @param pairs of queues
  public static Optional<SentLedger> beside(Path socket, int pairs) {
    Path file = socket.resolveSibling(socket.getFileName() + ".sent");
    try {
      return Optional.of(open(file, pairs));
    } catch (IOException e) {
      LOG.warn("if this node is killed, some frames are sent twice: cannot write {}: {}", file, e);
      return Optional.empty();
    }
  }

  /// Opens the ledger of a guest, or makes it.
  ///
  /// @param pairs of queues
  static SentLedger open(Path file, int pairs) throws IOException {
    // Not through another user's link.
    Set<OpenOption> options =
        Set.of(
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            LinkOption.NOFOLLOW_LINKS);
    Set<PosixFilePermission> ours = PosixFilePermissions.fromString("rw-------");
    try (FileChannel channel =
        FileChannel.open(file, options, PosixFilePermissions.asFileAttribute(ours))) {
      long bytes = (long) pairs * RECORD_BYTES;
      // Written, not only mapped: on a full disk a store into a hole of the file raises SIGBUS.
      for (long size = channel.size(); size < bytes; size = channel.size()) {
        channel.write(ByteBuffer.allocate((int) (bytes - size)), size);
      }
      return new SentLedger(file, channel.map(MapMode.READ_WRITE, 0, bytes, Arena.ofAuto()));
    }
  }

  /// The ledger of a guest in memory that somebody else keeps, and that stays mapped while queues
  /// have entries of it.
  public static SentLedger within(MemorySegment memory) {
    return new SentLedger(null, memory);
  }

  /// Forgets all queues.
  void clear() {
    for (long at = 0; at < memory.byteSize(); at += RECORD_BYTES) {
      memory.set(ValueLayout.JAVA_LONG, at, 0);
    }
  }

  /// The entry of a pair of queues.
  Entry of(int pair) {
    return new Entry(memory.asSlice((long) pair * RECORD_BYTES, RECORD_BYTES));
  }

  /// What is noted of one transmit queue.
  static final class Entry {
    /// Keeps the memory.
    private final MemorySegment memory;

    private final long at;

    private Entry(MemorySegment memory) {
      this.memory = memory;
      this.at = memory.address();
    }

    /// A queue starts: gives the chains back whose frames were passed on before. Those that wait
    /// for a translation are taken again, and their frames sent again.
    ///
    /// @param ring    tells it from others, also in another process; not 0
    /// @param scratch void afterwards
    void start(long ring, RingFormat format, DeviceQueue queue, Chain scratch) {
      int size = queue.size();
      int base = queue.base();
      int shown = Memory.getInt(at + SHOWN);
      int taken = Memory.getInt(at + TAKEN);
      int out = format.distance(size, shown, taken);
      if (Memory.getLong(at) == ring && out <= size && format.distance(size, shown, base) < out) {
        while (queue.position() != taken && queue.next(scratch) == DeviceQueue.TAKEN) {
          queue.complete(scratch.head(), 0);
        }
      }
      Memory.putLong(at, 0);
      shown(base);
      taken(queue.position());
      Memory.putLong(at, ring);
    }

    /// Chains up to there are shown as used.
    void shown(int position) {
      Memory.putInt(at + SHOWN, position);
    }

    /// Chains up to there are taken, and none of their frames has gone anywhere yet.
    void taken(int position) {
      Memory.putInt(at + TAKEN, position);
    }

    @Override
    public String toString() {
      return "entry at " + memory;
    }
  }

  /// Nothing is on its way any more: the next process needs none of it.
  @Override
  public void close() throws IOException {
    if (file != null && memory.get(ValueLayout.JAVA_LONG, OPENER) == opener) {
      Files.deleteIfExists(file);
    }
  }
}
