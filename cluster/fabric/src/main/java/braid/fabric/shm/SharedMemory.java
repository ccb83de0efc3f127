package braid.fabric.shm;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.port.Memory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Memory that up to 16 nodes map, mapped by one of them. Version 1 of its bytes:
///
/// ```
/// the file    16 parts of one size, one for each node, which alone writes there
/// a part      0 u64 magic "BRAIDSHM"      8 u32 version    12 u32 length of the node's name
///            16 u64 bytes of the file    24 the name in UTF-8
///          4096 heads of its lanes, 128 bytes each
///       256 KiB lanes of 256 KiB
/// a head      0 u64 tag                   8 u64 bytes put into this lane, ever
///            16 u64 bytes taken from the peer's lane, ever
///            24 u32 what its node waits for: 1 bytes, 2 room; above that, how often it slept
///            28 u32 how often it has woken the peer
/// ```
/// A lane carries the bytes of one session in one direction. All that a lane's writer says about
/// the session is in one cache line, so an answer costs one transfer between processors.
///
/// **A part** belongs to the node whose name is in it. Its first byte is locked as long as that
/// node lives, so a second node of that name is noticed, and on memory of one host the part of a
/// dead one is used again. Where several hosts map the memory, a lock says nothing about the
/// others', and only the node of that name uses it again.
///
/// **The same memory?** Each lane has a tag, a random number that its node writes there and sends
/// to the peer by another way: a peer that finds it there maps the same bytes.
///
/// **Thread**: any for lanes that are opened and closed; [LanePair] the worker's.
public final class SharedMemory implements AutoCloseable {
  /// Length of a file that is made here: takes room only as far as it is used.
  private static final long DEFAULT_BYTES = 256L << 20;

  private static final int PARTS = 16;
  private static final long PART_MIN = 2L * LanePair.BYTES;
  private static final long PAGE = 4096;

  private static final long MAGIC = 0x4d48_5344_4941_5242L; // "BRAIDSHM" in memory order
  private static final int VERSION = 1;
  private static final long VERSION_AT = 8;
  private static final long NAME_LENGTH = 12;
  private static final long FILE_BYTES = 16;
  private static final long NAME = 24;
  private static final int NAME_MAX = 256;

  /// Locked while a node chooses its part.
  private static final long SETUP_LOCK = Long.MAX_VALUE - 1;

  /// Some seconds of attempts.
  private static final int TRIES = 5_000_000;

  private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

  private final Path path;
  private final Fd file;
  private final long bytes;
  private final Mapping mapping;
  private final RandomGenerator random;
  private final int part;
  private final BitSet used = new BitSet();
  private boolean closed;

  private SharedMemory(
      Path path, Fd file, long bytes, Mapping mapping, String node, RandomGenerator random) {
    this.path = path;
    this.file = file;
    this.bytes = bytes;
    this.mapping = mapping;
    this.random = new SplittableRandom(random.nextLong());
    this.part = claim(node);
  }

  /// Maps the memory and takes a part of it. A file that does not exist is made, readable and
  /// writable for this user only.
  ///
  /// @param node     this node's name
  /// @param coherent the operator says that all hosts see each other's writes at once; needed for
  ///                 anything but a file in this host's own memory
  /// @param random   makes the tags
  /// @throws ShmException when it cannot be used
  public static SharedMemory open(
      Path path, String node, boolean coherent, RandomGenerator random) {
    make(path);
    Fd file = opened(path);
    try {
      long bytes = length(path, file);
      if (!file.isInMemory() && !coherent) {
        throw new ShmException(
            path
                + " is not in this host's own memory (tmpfs or hugetlbfs), so Braid cannot see"
                + " whether all who map it see each other's writes at once. Say 'coherent: on' if"
                + " the hardware keeps caches coherent (CXL 3 with back-invalidation, ivshmem);"
                + " memory that does not loses frames: use TCP there",
            null);
      }
      if (bytes / PARTS < PART_MIN) {
        throw new ShmException(
            path
                + " has "
                + bytes
                + " bytes: shared memory for nodes needs "
                + ((PARTS * PART_MIN) >> 20)
                + " MiB at least. Remove it, and it is made anew, or make it longer",
            null);
      }
      Mapping mapping = Mapping.shared(file, 0, bytes);
      try {
        return new SharedMemory(path, file, bytes, mapping, node, random);
      } catch (RuntimeException | InternalError e) {
        mapping.close();
        throw e;
      }
    } catch (LinuxException e) {
      file.close();
      throw new ShmException(path + " cannot be shared: " + e.getMessage(), e);
    } catch (InternalError e) {
      file.close();
      throw new ShmException(path + " has no memory behind it: are there free (huge) pages?", e);
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private static void make(Path path) {
    if (Files.exists(path)) {
      return;
    }
    try {
      Files.createFile(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      try (RandomAccessFile made = new RandomAccessFile(path.toFile(), "rw")) {
        made.setLength(DEFAULT_BYTES);
      }
    } catch (FileAlreadyExistsException _) {
      // Another node was faster.
    } catch (IOException e) {
      throw new ShmException(
          path + " cannot be made: " + e + ". Name a file in /dev/shm, for instance", e);
    }
  }

  private static Fd opened(Path path) {
    try {
      return Fd.open(path);
    } catch (LinuxException e) {
      throw new ShmException(
          path + " cannot be opened for reading and writing: " + e.getMessage(), e);
    }
  }

  /// A device has no length of its own; the kernel shows that of a DAX device elsewhere.
  private static long length(Path path, Fd file) {
    if (file.isRegularFile()) {
      return file.size();
    }
    Path size = Path.of("/sys/bus/dax/devices", String.valueOf(path.getFileName()), "size");
    try {
      return Long.parseLong(Files.readString(size).strip());
    } catch (IOException | NumberFormatException e) {
      throw new ShmException(path + " is neither a file nor a DAX device", e);
    }
  }

  // Parts

  private long at(int index) {
    return index * partBytes();
  }

  private long partBytes() {
    return Long.highestOneBit(bytes / PARTS);
  }

  private MemorySegment memory() {
    return mapping.segment();
  }

  /// Chooses a part: that with our name, otherwise a free one, otherwise a dead node's.
  private int claim(String node) {
    for (int i = 0; !file.lock(SETUP_LOCK); i++) {
      if (i == TRIES) {
        throw new ShmException(path + " is locked by another process, which should not", null);
      }
      Thread.onSpinWait(); // another node chooses its part: microseconds
    }
    try {
      int best = -1;
      int rank = 0;
      for (int i = 0; i < PARTS; i++) {
        String owner = owner(i);
        boolean alive = !file.lock(at(i));
        if (alive && owner.equals(node)) {
          throw new ShmException(
              "another node named "
                  + node
                  + " uses "
                  + path
                  + ": names are unique. End one of them, or give it another name ('node')",
              null);
        }
        int now = alive ? 0 : rank(owner, node);
        if (now > rank) {
          best = i;
          rank = now;
        }
      }
      for (int i = 0; i < PARTS; i++) {
        if (i != best) {
          file.unlock(at(i));
        }
      }
      if (best < 0) {
        throw new ShmException(
            path + " has room for " + PARTS + " nodes, and all of it is taken", null);
      }
      sign(best, node);
      return best;
    } finally {
      file.unlock(SETUP_LOCK);
    }
  }

  private int rank(String owner, String node) {
    if (owner.equals(node)) {
      return 3;
    }
    return owner.isEmpty() ? 2 : file.isInMemory() ? 1 : 0;
  }

  /// The name in a part, empty for a free one.
  private String owner(int index) {
    long at = at(index);
    long magic = (long) LONG.getAcquire(memory(), at);
    if (magic == 0) {
      return "";
    }
    int version = memory().get(ValueLayout.JAVA_INT, at + VERSION_AT);
    if (magic != MAGIC) {
      throw new ShmException(
          path
              + " has other data in it, and is left as it is. Choose another file, or remove this"
              + " one if nobody needs it",
          null);
    }
    if (version != VERSION || memory().get(ValueLayout.JAVA_LONG, at + FILE_BYTES) != bytes) {
      throw new ShmException(
          path
              + " was begun by a node of another version ("
              + version
              + ", this is "
              + VERSION
              + "), or had another length then. Remove it while no node uses it",
          null);
    }
    int length = memory().get(ValueLayout.JAVA_INT, at + NAME_LENGTH);
    byte[] name = new byte[Math.clamp(length, 0, NAME_MAX)];
    MemorySegment.copy(memory(), ValueLayout.JAVA_BYTE, at + NAME, name, 0, name.length);
    return new String(name, StandardCharsets.UTF_8);
  }

  private void sign(int index, String node) {
    long at = at(index);
    byte[] name = node.getBytes(StandardCharsets.UTF_8);
    memory().set(ValueLayout.JAVA_INT, at + VERSION_AT, VERSION);
    memory().set(ValueLayout.JAVA_INT, at + NAME_LENGTH, name.length);
    memory().set(ValueLayout.JAVA_LONG, at + FILE_BYTES, bytes);
    MemorySegment.copy(name, 0, memory(), ValueLayout.JAVA_BYTE, at + NAME, name.length);
    LONG.setRelease(memory(), at, MAGIC);
    Memory.settle();
  }

  // Lanes

  /// Where a lane is, and how to recognise it.
  ///
  /// @param part of the file
  /// @param lane of the part
  /// @param tag  what its head contains; never 0
  public record Place(int part, int lane, long tag) {}

  private int lanes() {
    return (int)
        Math.min(partBytes() / LanePair.BYTES - 1, (LanePair.BYTES - PAGE) / LanePair.HEAD);
  }

  /// Opens an empty lane of our part, and brings its pages in.
  ///
  /// @return null when all are in use, or the memory is gone
  public synchronized @Nullable Place open() {
    int lane = used.nextClearBit(0);
    if (closed || lane >= lanes() || shorter()) {
      return null;
    }
    long tag = random.nextLong() | 1;
    long head = head(part, lane);
    try {
      // A former peer that still looks sees that the lane is no longer its own.
      LONG.setVolatile(memory(), head, 0L);
      memory().asSlice(head + Long.BYTES, LanePair.HEAD - Long.BYTES).fill((byte) 0);
      memory().asSlice(data(part, lane), LanePair.BYTES).fill((byte) 0);
      LONG.setVolatile(memory(), head, tag);
      Memory.settle();
    } catch (InternalError _) {
      return null; // no page left for it
    }
    used.set(lane);
    return new Place(part, lane, tag);
  }

  /// Gives a lane of our part back.
  public synchronized void close(Place own) {
    used.clear(own.lane);
  }

  /// Joins a lane of ours with the one in which the peer answers.
  ///
  /// @param own from [#open]
  /// @param far as the peer says
  /// @return null when the peer's lane is not in this memory
  public synchronized @Nullable LanePair join(Place own, Place far) {
    if (closed
        || far.part < 0
        || far.part >= PARTS
        || far.part == part
        || far.lane < 0
        || far.lane >= lanes()
        || far.tag == 0
        || shorter()) {
      return null;
    }
    try {
      boolean same = (long) LONG.getVolatile(memory(), head(far.part, far.lane)) == far.tag;
      Memory.settle();
      return same ? new LanePair(memory(), end(own), end(far), far.tag) : null;
    } catch (InternalError _) {
      return null;
    }
  }

  private long head(int index, int lane) {
    return at(index) + PAGE + (long) lane * LanePair.HEAD;
  }

  private LanePair.End end(Place place) {
    return new LanePair.End(head(place.part, place.lane), data(place.part, place.lane));
  }

  private long data(int index, int lane) {
    return at(index) + (lane + 1L) * LanePair.BYTES;
  }

  private boolean shorter() {
    return file.isRegularFile() && file.size() < bytes;
  }

  /// After an access that failed: why the memory cannot be accessed any more.
  public synchronized String gone() {
    return closed || !shorter()
        ? path + " has no memory behind it any more: is its file system full?"
        : "somebody made "
            + path
            + " shorter while it was in use: sessions begin again over TCP. Restart the nodes to"
            + " share memory again";
  }

  /// Where it is.
  public Path path() {
    return path;
  }

  /// Unmaps it and frees our part. No lane may be in use any more.
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      try {
        LONG.setRelease(memory(), at(part), 0L);
        Memory.settle();
      } catch (InternalError _) {
        // The file is shorter now: nothing is left to be freed.
      }
      mapping.close();
      file.close();
    }
  }

  @Override
  public String toString() {
    return "SharedMemory[" + path + ", part " + part + "]";
  }
}
