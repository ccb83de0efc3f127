package braid.port.hold;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.FrameSource;
import braid.port.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The memory for copies of frames.
///
/// A copy has its first 2 KiB in its head and the rest in blocks of 8 KiB, so a jumbo frame takes
/// one block and the longest frame eight. Memory is allocated at its first use, and is freed when
/// neither the pool nor any of its frames is reachable.
///
/// **Thread**: the worker's.
public final class CopyPool implements FrameSource {
  private static final int FRAMES_PER_STEP = 32;
  private static final int HEAD_BYTES = 2048;
  private static final int BLOCK_BYTES = 8192;
  private static final int BLOCKS_MAX = Math.ceilDiv(Frame.BYTES_MAX - HEAD_BYTES, BLOCK_BYTES);

  private static final int RESERVE_FRAMES = 8192;
  private static final int RESERVE_BLOCKS = 4096;

  private final int headBytes;
  private final int longest;
  private @Nullable Allocator allocator;
  private Frame[] frames = {};
  private long[] blocks = {};
  private int framesMax;
  private int blocksMax;
  private int freeFrames;
  private int freeBlocks;
  private int blocksInUse;

  /// Native memory that lives as long as this object. An automatic arena alone would count against
  /// the JVM's limit for direct memory, and reaching that would stop the worker.
  private record Allocator(Arena memory, Arena lifetime) {
    @SuppressWarnings({"restricted", "MustBeClosedChecker"}) // the cleanup closes it
    static Allocator open() {
      Arena memory = Arena.ofShared();
      Arena lifetime = Arena.ofAuto();
      MemorySegment.NULL.reinterpret(lifetime, _ -> memory.close());
      return new Allocator(memory, lifetime);
    }
  }

  /// A pool for frames of up to so many bytes and a VLAN tag. It gives none before [#growTo].
  public CopyPool(int frameBytes) {
    longest = frameBytes + Ethernet.TAG_BYTES;
    headBytes = Math.min(frameBytes, HEAD_BYTES);
  }

  /// A pool for [HoldLimit]s, of 49 MiB at most. The half that one consumer may use holds a
  /// session's default window, or a switch port's default queue of the longest frames.
  public static CopyPool reserve() {
    CopyPool pool = new CopyPool(Frame.BYTES_MAX);
    pool.growTo(RESERVE_FRAMES, RESERVE_BLOCKS);
    return pool;
  }

  /// Allows at least so many copies and blocks at a time.
  public void growTo(int copies, int blockCount) {
    framesMax = Math.max(framesMax, copies);
    blocksMax = Math.max(blocksMax, blockCount);
  }

  private void addFrames() {
    int more = Math.min(FRAMES_PER_STEP + frames.length / 8, framesMax - frames.length);
    int capacity = Frame.HEADER_BYTES + headBytes + Ethernet.TAG_BYTES;
    long base = allocate(FramePool.bytesFor(more, capacity));
    frames = Arrays.copyOf(frames, frames.length + more);
    for (int i = 0; i < more; i++) {
      frames[freeFrames++] =
          new Frame(this, base + FramePool.bytesFor(i, capacity), capacity, BLOCKS_MAX);
    }
  }

  private long newBlock() {
    if (blocks.length < blocksMax) {
      blocks = Arrays.copyOf(blocks, blocksMax);
    }
    return allocate(BLOCK_BYTES);
  }

  private long allocate(long bytes) {
    if (allocator == null) {
      allocator = Allocator.open();
    }
    return allocator.memory().allocate(bytes, 64).address();
  }

  /// Copies that can be made now.
  public int available() {
    return framesMax - inUse();
  }

  /// Copies that have not been released.
  public int inUse() {
    return frames.length - freeFrames;
  }

  /// A copy of `frame` takes no block.
  public boolean small(Frame frame) {
    return frame.length() <= headBytes;
  }

  /// `frame` is not too long for a copy.
  public boolean fits(Frame frame) {
    return frame.length() <= longest;
  }

  /// A port at which so many frames wait may have a copy of `frame`: if they were all as long, it
  /// would leave as many blocks for others as it has.
  public boolean affords(Frame frame, int waiting) {
    int needed = blocksFor(frame);
    int free = blocksMax - blocksInUse;
    return Math.min(waiting * needed, blocksInUse) <= free;
  }

  /// A long copy keeps room for a tag in its head.
  private int blocksFor(Frame frame) {
    boolean whole = longest <= headBytes + Ethernet.TAG_BYTES || small(frame);
    return whole ? 0 : Math.ceilDiv(frame.length() - headBytes, BLOCK_BYTES);
  }

  /// An empty frame with room for `original`, which [#fits]; null when there is none.
  public @Nullable Frame take(Frame original) {
    int needed = blocksFor(original);
    if (available() == 0 || needed > blocksMax - blocksInUse) {
      return null;
    }
    if (freeFrames == 0) {
      addFrames();
    }
    Frame copy = frames[--freeFrames].open(0);
    copy.headLength(needed == 0 ? original.length() : headBytes);
    blocksInUse += needed;
    for (int i = 0; i < needed; i++) {
      long block = freeBlocks > 0 ? blocks[--freeBlocks] : newBlock();
      copy.addPiece(block, Math.min(BLOCK_BYTES, original.length() - copy.length()));
    }
    return copy;
  }

  /// Copies header and bytes into the frame that [#take] gave for `original`.
  ///
  /// @throws InternalError when memory of `original` is gone
  public static void fill(Frame copy, Frame original) {
    if (copy.pieces() == 0) {
      original.copyTo(copy.base());
    } else {
      fillBlocks(copy, original);
    }
    Memory.settle();
  }

  private static void fillBlocks(Frame copy, Frame original) {
    Memory.copy(original.base(), copy.base(), Frame.HEADER_BYTES);
    int to = -1;
    int filled = 0;
    for (int from = -1; from < original.pieces(); from++) {
      int done = 0;
      while (done < length(original, from)) {
        if (filled == length(copy, to)) {
          to++;
          filled = 0;
        }
        int bytes = Math.min(length(original, from) - done, length(copy, to) - filled);
        Memory.copy(address(original, from) + done, address(copy, to) + filled, bytes);
        done += bytes;
        filled += bytes;
      }
    }
  }

  /// Of a piece; -1 stands for the head.
  private static int length(Frame frame, int piece) {
    return piece < 0 ? frame.headLength() : frame.pieceLength(piece);
  }

  private static long address(Frame frame, int piece) {
    return piece < 0 ? frame.head() : frame.pieceAddress(piece);
  }

  @Override
  public void reclaim(Frame frame) {
    for (int i = 0; i < frame.pieces(); i++) {
      blocks[freeBlocks++] = frame.pieceAddress(i);
    }
    blocksInUse -= frame.pieces();
    frames[freeFrames++] = frame;
  }
}
