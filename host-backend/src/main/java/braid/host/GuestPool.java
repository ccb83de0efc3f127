package braid.host;

import braid.host.memory.Iotlb;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.hold.CopyPool;
import braid.port.offload.SegmentMemory;
import braid.virtio.ring.Burst;
import braid.virtio.ring.Chain;
import braid.virtio.ring.IndirectScratch;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Shared by the guests of one worker, so that a guest costs only what it uses: frames, memory to
/// read chains with, and how much heap all of them may take.
///
/// **Budget.** Guests may use half of the heap: a quarter for frames, a quarter for sessions and
/// rings. Each session and ring reserves its heap first ([#reserve]) and is refused when it does
/// not fit, so the heap cannot run out later. The pools of several workers share that quarter
/// ([#forWorkers]). Memory outside the heap has the same bounds:
/// [GuestFrame#BYTES] a frame, and three [GatherStock]s.
///
/// **Thread**: the worker's.
public final class GuestPool {
  /// Chains taken at a time: more than a processor fetches at once, few enough for its cache.
  static final int CHAINS = 16;

  /// Chains taken together when each is one piece.
  private static final int BURST = 64;

  /// Heap of a session without its rings, measured and rounded up.
  static final int SESSION_BYTES = 48 << 10;

  /// Heap of the table of a guest's IOMMU.
  static final int IOTLB_BYTES = 26 * Iotlb.ENTRIES_MAX;

  /// Bytes of a chain that a frame can have use for.
  private static final int CHAIN_BYTES = Frame.HEADER_BYTES + Frame.BYTES_MAX;

  /// Bytes of the longest command of a control queue: a table of 10,000 addresses.
  private static final int COMMAND_BYTES = 1 << 16;

  private static final int PIECES = 20;

  private static final int ANNOUNCEMENTS = 8;

  private static final int FRAMES_MAX = 1 << 17;

  private final long heapMax;
  private final FrameStock frames;
  private final Chain[] transmitted = new Chain[CHAINS];
  private final Burst burst = new Burst(BURST);
  private final Burst released = new Burst(BURST);
  private final Chain first = new Chain(PIECES, CHAIN_BYTES);
  private final Chain more = new Chain(PIECES, CHAIN_BYTES);
  private final Chain preview = new Chain(PIECES, CHAIN_BYTES);
  private final byte[] command = new byte[COMMAND_BYTES];
  private final IndirectScratch scratch = new IndirectScratch();
  private final SegmentMemory segment = new SegmentMemory();
  private final CopyPool copies = CopyPool.reserve();
  private final GatherStock mtu = new GatherStock(2048);
  private final GatherStock jumbo = new GatherStock(9216);
  private final GatherStock longest = new GatherStock(Frame.BYTES_MAX);
  private @Nullable FramePool announcements;
  private int[] heads = new int[PIECES];
  private int[] written = new int[PIECES];
  private final AtomicLong reserved;

  /// A pool for guests of one worker, sized by the heap of this process.
  public GuestPool() {
    this(Runtime.getRuntime().maxMemory());
  }

  /// A pool for a process with that heap.
  ///
  /// @param heapBytes as [Runtime#maxMemory]
  GuestPool(long heapBytes) {
    this(heapBytes, 1, new AtomicLong());
  }

  /// Pools for the workers that have guests: one budget for all sessions and rings, and an equal
  /// share of the frames each.
  ///
  /// @param heapBytes as [Runtime#maxMemory]
  public static List<GuestPool> forWorkers(int count, long heapBytes) {
    AtomicLong reserved = new AtomicLong();
    return Stream.generate(() -> new GuestPool(heapBytes, count, reserved)).limit(count).toList();
  }

  private GuestPool(long heapBytes, int workers, AtomicLong reserved) {
    this.reserved = reserved;
    heapMax = heapBytes / 4;
    frames = new FrameStock((int) Math.min(FRAMES_MAX, heapMax / workers / GuestFrame.HEAP_BYTES));
    for (int i = 0; i < CHAINS; i++) {
      transmitted[i] = new Chain(PIECES, CHAIN_BYTES);
    }
  }

  /// The memory for frames that have waited too long for a guest's buffers.
  CopyPool copies() {
    return copies;
  }

  /// Takes heap for a session or a ring out of the budget.
  ///
  /// @throws NoMemoryException when it does not fit
  void reserve(long bytes, String what) {
    long before = reserved.getAndUpdate(now -> bytes > heapMax - now ? now : now + bytes);
    if (bytes > heapMax - before) {
      throw refused(what);
    }
  }

  /// Gives back what [#reserve] took.
  void free(long bytes) {
    reserved.addAndGet(-bytes);
  }

  NoMemoryException refused(String what) {
    return new NoMemoryException(
        what
            + " does not fit into this node's memory, of which guests have "
            + reserved.get() / 1024
            + " of "
            + heapMax / 1024
            + " KiB and "
            + frames.out()
            + " frames: give the node more with BRAID_JAVA_OPTIONS=-Xmx256m, or serve fewer guests"
            + " or smaller rings");
  }

  /// Heap reserved by sessions and rings.
  long reserved() {
    return reserved.get();
  }

  FrameStock frames() {
    return frames;
  }

  /// For frames in which guests are announced; few are needed, and rarely.
  FramePool announcements() {
    FramePool made = announcements;
    if (made == null) {
      int bytes = Frame.HEADER_BYTES + Frame.HEAD_BYTES;
      long all = FramePool.bytesFor(ANNOUNCEMENTS, bytes);
      made = new FramePool(Arena.ofAuto().allocate(all, 64), bytes, 0);
      announcements = made;
    }
    return made;
  }

  /// For the chains of a transmit queue; used within one call.
  Chain[] transmitted() {
    return transmitted;
  }

  /// For the receive chain with a frame's header; used within one call.
  Chain first() {
    return first;
  }

  /// For the receive chains that follow it.
  Chain more() {
    return more;
  }

  /// For the command of a control queue; used within one call.
  byte[] command() {
    return command;
  }

  /// For chains that are only looked at.
  public Chain preview() {
    return preview;
  }

  /// For chains that are taken together; used within one call.
  Burst burst() {
    return burst;
  }

  /// For chains of frames that are released together; used within one call.
  Burst released() {
    return released;
  }

  IndirectScratch scratch() {
    return scratch;
  }

  SegmentMemory segment() {
    return segment;
  }

  /// Heads of the receive chains that one frame took, with place for `count`; used within one call.
  int[] heads(int count) {
    if (count > heads.length) {
      heads = Arrays.copyOf(heads, 2 * count);
    }
    return heads;
  }

  /// Bytes written into each of them.
  int[] written(int count) {
    if (count > written.length) {
      written = Arrays.copyOf(written, 2 * count);
    }
    return written;
  }

  /// Memory for copies of frames of which `bytes` do not fit into a [GuestFrame].
  GatherStock gather(int bytes) {
    return bytes <= mtu.bytes() ? mtu : bytes <= jumbo.bytes() ? jumbo : longest;
  }
}
