package braid.fabric.shm;

import braid.port.Memory;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// Two rings of bytes in shared memory: a lane that this node writes, and one that the peer writes.
///
/// **Theory of operation.** As in `ByteRing`, counters that only grow say how much was put and how
/// much was taken; here each lives in the head of the lane that its writer owns ([SharedMemory]).
/// The writer of a lane publishes with release order after its bytes, the reader takes with release
/// order after its copy, so neither sees a place too early.
///
/// **The peer's numbers** are read once and must lie between what we know and what is possible;
/// otherwise [#fault] says so and nothing moves any more. Whoever uses the bytes copies them first
/// and then asks whether the lane still was the peer's ([#intact]).
///
/// **Sleep.** An end that is about to sleep says what for ([#sleep]) and then looks once more; the
/// other end publishes and then looks whether somebody sleeps ([#sleeper]). Both have a full fence
/// in between, so one of the two sees the other.
///
/// **Thread**: the worker's. An access may throw [InternalError] when the file was made shorter, at
/// the latest in [Memory#settle].
public final class LanePair {
  /// Of one lane, a power of two.
  static final int BYTES = 256 << 10;

  /// Of a lane's head.
  static final int HEAD = 128;

  /// The peer sleeps until bytes come.
  public static final int FOR_BYTES = 1;

  /// The peer sleeps until there is room.
  public static final int FOR_ROOM = 2;

  private static final int SLEEPS = 4;

  private static final long TAG = 0;
  private static final long PUBLISHED = 8;
  private static final long TAKEN = 16;
  private static final long WAITS = 24;
  private static final long NEWS = 28;

  private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();
  private static final VarHandle INT = ValueLayout.JAVA_INT.varHandle();

  /// A lane in the memory.
  ///
  /// @param head offset of its head
  /// @param data offset of its bytes
  record End(long head, long data) {}

  private final MemorySegment memory;
  private final long own;
  private final long ownData;
  private final long far;
  private final long farData;
  private final long farTag;

  private long written;
  private long published;
  private long takenSeen;
  private long read;
  private long freed;
  private int sleeps;
  private int woken;
  private int news;
  private @Nullable String fault;

  LanePair(MemorySegment memory, End own, End far, long farTag) {
    this.memory = memory;
    this.own = own.head;
    this.ownData = memory.address() + own.data;
    this.far = far.head;
    this.farData = memory.address() + far.data;
    this.farTag = farTag;
  }

  // Ours

  /// Bytes that can be put now.
  public int room() {
    int room = BYTES - (int) (written - takenSeen);
    if (room < BYTES / 2) {
      long taken = (long) LONG.getAcquire(memory, far + TAKEN);
      if (taken < takenSeen || taken > published) {
        fault = "it has taken " + taken + " bytes of " + published;
        return 0;
      }
      takenSeen = taken;
      room = BYTES - (int) (written - taken);
    }
    return fault == null ? room : 0;
  }

  /// Puts bytes from native memory, for which there is [#room].
  public void put(long from, int bytes) {
    int at = (int) written & (BYTES - 1);
    int first = Math.min(bytes, BYTES - at);
    Memory.copy(from, ownData + at, first);
    if (first < bytes) {
      Memory.copy(from + first, ownData, bytes - first);
    }
    written += bytes;
  }

  /// Shows the peer what was put so far.
  public void publish() {
    published = written;
    LONG.setRelease(memory, own + PUBLISHED, written);
  }

  /// The peer has taken all that was published.
  public boolean allTaken() {
    return (long) LONG.getAcquire(memory, far + TAKEN) == published;
  }

  // The peer's

  /// Bytes that can be taken now.
  public int readable() {
    long now = (long) LONG.getAcquire(memory, far + PUBLISHED);
    long bytes = now - read;
    if (bytes < 0 || bytes > BYTES) {
      fault = "it has put " + now + " bytes, of which " + read + " are taken, into " + BYTES;
    }
    return fault == null ? (int) bytes : 0;
  }

  /// Takes bytes, which are [#readable], into native memory.
  public void take(long to, int bytes) {
    int at = (int) read & (BYTES - 1);
    int first = Math.min(bytes, BYTES - at);
    Memory.copy(farData + at, to, first);
    if (first < bytes) {
      Memory.copy(farData, to + first, bytes - first);
    }
    read += bytes;
  }

  /// What was taken came from this peer: its lane was not given to another session meanwhile.
  public boolean intact() {
    VarHandle.acquireFence(); // the tag is read after the bytes
    if ((long) LONG.getOpaque(memory, far + TAG) != farTag) {
      fault = "it uses the session's memory for another one";
    }
    return fault == null;
  }

  /// Gives the peer the room back of all that was taken.
  public void free() {
    if (freed != read) {
      freed = read;
      LONG.setRelease(memory, own + TAKEN, read);
    }
  }

  /// How the peer broke the rules of the memory, null while it has not.
  public @Nullable String fault() {
    return fault;
  }

  // Sleep

  /// From now on the peer wakes us. Look at the rings once more after this.
  ///
  /// @param reasons [#FOR_BYTES], [#FOR_ROOM] or both
  public void sleep(int reasons) {
    sleeps += SLEEPS;
    INT.setVolatile(memory, own + WAITS, sleeps | reasons);
    VarHandle.fullFence();
  }

  /// Awake: the peer need not wake us.
  public void awake() {
    INT.setRelease(memory, own + WAITS, sleeps);
  }

  /// After [#publish] or [#free]: the peer sleeps for one of `reasons` and has to be woken. Says so
  /// once for each sleep.
  public boolean sleeper(int reasons) {
    VarHandle.fullFence();
    int waits = (int) INT.getOpaque(memory, far + WAITS);
    if ((waits & reasons) == 0 || waits == woken) {
      return false;
    }
    woken = waits;
    INT.setVolatile(memory, own + NEWS, ++news);
    return true;
  }

  /// Address of the number that changes when we wake the peer ([#sleeper]).
  public long newsAddress() {
    return memory.address() + own + NEWS;
  }

  /// Address of the number that changes when the peer wakes us.
  public long farNewsAddress() {
    return memory.address() + far + NEWS;
  }

  /// That number.
  public int farNews() {
    return (int) INT.getVolatile(memory, far + NEWS);
  }
}
