package braid.port;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// A fixed number of equal frames over one memory area, for ports that make frames of their own (a
/// TAP's reads, a driver's receive buffers, control frames).
///
/// The memory comes from the caller, so that it can be memory a device may reach. Own parts are
/// 64-byte aligned when the memory is. One thread.
public final class FramePool implements FrameSource {
  /// Keeps the memory from being collected while frames lie in it.
  @SuppressWarnings({"unused", "FieldCanBeLocal"})
  private final MemorySegment memory;

  private final Frame[] all;
  private final Frame[] free;
  private int freeCount;
  private @Nullable Worker owner;

  /// Cuts `memory` into frames.
  ///
  /// @param memory     native memory; not closed before the last frame is back
  /// @param frameBytes own memory per frame, header included; rounded up to a multiple of 64
  /// @param piecesMax  how many pieces each frame can carry
  public FramePool(MemorySegment memory, int frameBytes, int piecesMax) {
    if (!memory.isNative()) {
      throw new IllegalArgumentException("frames need native memory, and this is on the heap");
    }
    this.memory = memory;
    int stride = strideOf(frameBytes);
    int count = Math.toIntExact(memory.byteSize() / stride);
    if (count == 0) {
      throw new IllegalArgumentException(
          memory.byteSize() + " bytes hold no frame of " + frameBytes + " bytes");
    }
    all = new Frame[count];
    free = new Frame[count];
    for (int i = 0; i < count; i++) {
      all[i] = new Frame(this, memory.address() + (long) i * stride, frameBytes, piecesMax);
      free[count - 1 - i] = all[i];
    }
    freeCount = count;
  }

  /// From now on [#take] and a frame's release throw [IllegalStateException] on other threads.
  public FramePool confine(Worker worker) {
    owner = worker;
    return this;
  }

  private void checkThread() {
    if (owner != null) {
      owner.checkThread("this pool and its frames");
    }
  }

  /// Bytes of memory that `count` frames of `frameBytes` need.
  public static long bytesFor(int count, int frameBytes) {
    return (long) count * strideOf(frameBytes);
  }

  /// Bytes from one frame to the next, for frames of `frameBytes` that lie side by side: an odd
  /// number of cache lines, so that the first lines of all, where short frames are, spread over all
  /// sets of the cache.
  public static int strideOf(int frameBytes) {
    return ((frameBytes + 63) / 64 | 1) * 64;
  }

  /// Takes an empty frame, or null when all are out. Its token is 0; the holder gives it another by
  /// [Frame#token(int)].
  public @Nullable Frame take() {
    checkThread();
    if (freeCount == 0) {
      return null;
    }
    Frame frame = free[--freeCount];
    return frame.open(0);
  }

  @Override
  public void reclaim(Frame frame) {
    checkThread();
    free[freeCount++] = frame;
  }

  /// Frames that can be taken now.
  public int available() {
    return freeCount;
  }

  /// Frames in all.
  public int size() {
    return all.length;
  }

  /// Every frame is back: what each test asserts at its end.
  public boolean balanced() {
    return freeCount == all.length;
  }
}
