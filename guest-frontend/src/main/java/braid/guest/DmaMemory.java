package braid.guest;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// The only memory that devices may access: it holds rings, receive buffers and frames that are
/// sent in place.
///
/// It is mapped once for devices, at [#IOVA] and the following addresses, so that turning a native
/// address into a device's is one addition. VFIO pins memory of our own ([#pinned]); a vhost-user
/// back-end maps a memory file ([#shared]).
///
/// Parts are cut off with [#take] and never given back: everything is laid out once at start.
///
/// **Thread**: set-up on one control thread; the checks by address on any.
public final class DmaMemory implements AutoCloseable {
  /// Where devices see the first byte. Not 0, which a device may read as "not set"; below 4 GiB and
  /// away from the interrupt range at 0xfee00000.
  public static final long IOVA = 0x4000_0000L;

  /// Enough for the frames of a TAP and for two members.
  public static final long BYTES_DEFAULT = 32L << 20;

  private static final int HUGE_PAGE = 2 << 20;

  private final @Nullable MemFd file;
  private final Mapping mapping;
  private final MemorySegment memory;
  private final long start;
  private final long bytes;
  private final long limit;
  private long taken;

  private DmaMemory(@Nullable MemFd file, Mapping mapping) {
    this.file = file;
    this.mapping = mapping;
    this.memory = mapping.segment();
    this.start = memory.address();
    this.bytes = memory.byteSize();
    this.limit = bytes;
    // Touched now, so that a lack of memory shows here and not during a device's access.
    memory.fill((byte) 0);
  }

  private DmaMemory(DmaMemory whole, MemorySegment part) {
    this.file = whole.file;
    this.mapping = whole.mapping;
    this.memory = whole.memory;
    this.start = whole.start;
    this.bytes = whole.bytes;
    this.taken = part.address() - start;
    this.limit = taken + part.byteSize();
    part.fill((byte) 0);
  }

  /// Memory for VFIO: huge pages from the pool, or those that the kernel finds by itself, or small
  /// ones. A huge page needs one entry of the IOMMU and one IOTLB miss of a vhost-user back-end,
  /// where small pages need 512.
  ///
  /// @param bytes rounded up to a multiple of 2 MiB
  public static DmaMemory pinned(long bytes) {
    long size = roundUp(bytes);
    try {
      return new DmaMemory(null, Mapping.huge(size));
    } catch (LinuxException noHugePages) {
      return new DmaMemory(null, Mapping.transparentHuge(size));
    }
  }

  /// Memory for a vhost-user back-end: a file that it maps too.
  ///
  /// @param bytes rounded up to a multiple of 2 MiB
  public static DmaMemory shared(long bytes) {
    MemFd file = MemFd.create("braid-dma", roundUp(bytes));
    return new DmaMemory(file, file.map());
  }

  private static long roundUp(long bytes) {
    return (bytes + HUGE_PAGE - 1) & -HUGE_PAGE;
  }

  /// Cuts off the next part.
  ///
  /// @param length    bytes
  /// @param alignment a power of two up to the page size
  /// @throws IllegalStateException when the area is full
  public MemorySegment take(long length, long alignment) {
    if (alignment < 1) {
      throw new IllegalArgumentException("an alignment of " + alignment + " is not positive");
    }
    long at = (taken + alignment - 1) & -alignment;
    if (length < 0 || length > limit - at) {
      throw new IllegalStateException(
          "DMA memory of " + bytes + " bytes is full: " + left() + " left, " + length + " wanted");
    }
    taken = at + length;
    return memory.asSlice(at, length);
  }

  /// Clears a part that was taken, and returns a view of this area whose [#take] cuts from that
  /// part. So one driver can have the memory of another that is closed. Close only the area itself.
  ///
  /// @throws IllegalArgumentException when the part does not lie in this area
  public DmaMemory within(MemorySegment part) {
    if (!contains(part.address(), Math.toIntExact(part.byteSize()))) {
      throw new IllegalArgumentException("this part was not taken from this DMA memory");
    }
    return new DmaMemory(this, part);
  }

  /// Bytes not taken yet.
  public long left() {
    return limit - taken;
  }

  /// All of `address` to `address + length` lies in this area.
  public boolean contains(long address, int length) {
    long offset = address - start;
    return offset >= 0 && length >= 0 && offset <= bytes - length;
  }

  /// The whole area.
  public MemorySegment memory() {
    return memory;
  }

  /// What to add to a native address to get the address that devices use.
  public long iovaDelta() {
    return IOVA - start;
  }

  /// The memory file, for a vhost-user back-end.
  ///
  /// @throws IllegalStateException for memory that is not [#shared]
  public Fd file() {
    if (file == null) {
      throw new IllegalStateException("this DMA memory is no file: use DmaMemory.shared");
    }
    return file.fd();
  }

  /// Unmaps it; no device may use it any more.
  @Override
  public void close() {
    mapping.close();
    if (file != null) {
      file.close();
    }
  }
}
