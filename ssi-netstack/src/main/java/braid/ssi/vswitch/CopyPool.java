package braid.ssi.vswitch;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.FrameSource;
import braid.port.Memory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The memory for a switch's copies of frames.
///
/// A copy has its first 2 KiB in its head and the rest in blocks of 8 KiB, so a jumbo frame takes
/// one block and the longest frame eight. Each block is allocated at its first use: a switch
/// without large frames has none. The pool grows with the number of ports, and never shrinks.
///
/// **Thread**: the worker's.
final class CopyPool implements FrameSource {
  private static final int PORTS_PER_STEP = 32;
  private static final int HEAD_BYTES = 2048;
  private static final int BLOCK_BYTES = 8192;
  private static final int BLOCKS_MAX = Math.ceilDiv(Frame.BYTES_MAX - HEAD_BYTES, BLOCK_BYTES);

  /// Keeps the heads and the blocks from being collected.
  private final List<MemorySegment> memory = new ArrayList<>();

  private final int headBytes;
  private final int longest;
  private final int step;
  private Frame[] frames = {};
  private long[] blocks = {};
  private int freeFrames;
  private int freeBlocks;
  private int blocksInUse;

  CopyPool(SwitchConfig config) {
    step = config.copyFrames();
    longest = config.copyBytes() + Ethernet.TAG_BYTES;
    headBytes = Math.min(config.copyBytes(), HEAD_BYTES);
    growFor(1);
  }

  /// Makes room for broadcasts to so many ports. There is only one block for each port, because a
  /// guest can make the switch allocate all blocks.
  void growFor(int ports) {
    int wanted = step * Math.ceilDiv(ports, PORTS_PER_STEP);
    int more = Math.min(wanted, SwitchConfig.COPY_FRAMES_MAX) - frames.length;
    if (more > 0) {
      int capacity = Frame.HEADER_BYTES + headBytes + Ethernet.TAG_BYTES;
      long base = allocate(FramePool.bytesFor(more, capacity));
      frames = Arrays.copyOf(frames, frames.length + more);
      for (int i = 0; i < more; i++) {
        frames[freeFrames] =
            new Frame(this, base + FramePool.bytesFor(i, capacity), capacity, BLOCKS_MAX);
        freeFrames++;
      }
    }
    if (ports > blocks.length) {
      blocks = Arrays.copyOf(blocks, Math.max(step, ports));
    }
  }

  private long allocate(long bytes) {
    memory.add(Arena.ofAuto().allocate(bytes, 64));
    return memory.getLast().address();
  }

  /// Copies that can be made now.
  int available() {
    return freeFrames;
  }

  int inUse() {
    return frames.length - freeFrames;
  }

  /// A copy of `frame` takes no block.
  boolean small(Frame frame) {
    return frame.length() <= headBytes;
  }

  /// `frame` is not too long for a copy.
  boolean fits(Frame frame) {
    return frame.length() <= longest;
  }

  /// A port at which so many frames wait may have a copy of `frame`: if they were all as long, it
  /// would leave as many blocks for others as it has.
  boolean affords(Frame frame, int waiting) {
    int needed = blocksFor(frame);
    int free = blocks.length - blocksInUse;
    return Math.min(waiting * needed, blocksInUse) <= free;
  }

  /// A long copy keeps room for a tag in its head.
  private int blocksFor(Frame frame) {
    boolean whole = longest <= headBytes + Ethernet.TAG_BYTES || small(frame);
    return whole ? 0 : Math.ceilDiv(frame.length() - headBytes, BLOCK_BYTES);
  }

  /// An empty frame with room for `original`, which [#fits]; null when there is none.
  @Nullable Frame take(Frame original) {
    int needed = blocksFor(original);
    if (freeFrames == 0 || needed > blocks.length - blocksInUse) {
      return null;
    }
    Frame copy = frames[--freeFrames].open(0);
    copy.headLength(needed == 0 ? original.length() : headBytes);
    blocksInUse += needed;
    for (int i = 0; i < needed; i++) {
      long block = freeBlocks > 0 ? blocks[--freeBlocks] : allocate(BLOCK_BYTES);
      boolean _ = copy.addPiece(block, Math.min(BLOCK_BYTES, original.length() - copy.length()));
    }
    return copy;
  }

  /// Copies header and bytes into the frame that [#take] gave for `original`.
  ///
  /// @throws InternalError when memory of `original` is gone
  static void fill(Frame copy, Frame original) {
    if (copy.pieces() == 0) {
      original.copyTo(copy.base());
      return;
    }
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
