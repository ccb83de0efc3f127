package braid.virtio.ring;

import braid.virtio.SpecLimits;
import java.util.Arrays;
import java.util.Objects;

/// One descriptor chain as native memory: first the pieces the device reads, then those it writes.
///
/// A driver may cut a buffer into as many descriptors as its queue has and offer up to 4 GiB in one
/// chain. A device can use only part of that, so a chain keeps the totals, and the places of the
/// first `bytesMax` bytes of each part.
///
/// The object is reused: [DeviceQueue#next] refills it each time. Its addresses stay valid until
/// its head is completed, so a caller that needs them beyond the next refill copies them out.
///
/// **Thread**: the one that owns the queue.
public final class Chain {
  private final int bytesMax;
  private long[] address;
  private int[] length;
  private int pieces;
  private int readablePieces;
  private int kept;
  private long bytes;
  private long readableBytes;
  private int descriptors;
  private int head;
  private long missAddress;

  /// Makes an empty chain that keeps all places.
  ///
  /// @param pieces of memory that it has place for at first; it grows when it meets a chain of more
  public Chain(int pieces) {
    this(pieces, Integer.MAX_VALUE);
  }

  /// Makes an empty chain.
  ///
  /// @param pieces   of memory that it has place for at first. A descriptor is one piece, or more
  ///                 where its range crosses a border of regions or of IOTLB entries
  /// @param bytesMax of each part, readable and writable, of which the places are kept
  public Chain(int pieces, int bytesMax) {
    if (pieces < 1 || bytesMax < 1) {
      throw new IllegalArgumentException(pieces + " pieces, " + bytesMax + " bytes");
    }
    this.bytesMax = bytesMax;
    this.address = new long[pieces];
    this.length = new int[pieces];
  }

  /// Empties it for the chain that starts at descriptor `head`.
  void open(int head) {
    this.head = head;
    pieces = 0;
    kept = 0;
    bytes = 0;
    descriptors = 0;
    readablePieces = 0;
    readableBytes = 0;
  }

  /// Counts a descriptor.
  ///
  /// @return false when the chain has more bytes than any may have
  boolean count(long descriptorBytes) {
    descriptors++;
    bytes += descriptorBytes;
    return bytes <= SpecLimits.CHAIN_BYTES_MAX;
  }

  /// How many bytes of a descriptor are to be kept.
  int wanted(long descriptorBytes) {
    return (int) Math.min(descriptorBytes, bytesMax - kept);
  }

  /// From here on the pieces are writable.
  ///
  /// @param descriptorBytes of the first writable descriptor, counted already
  void beginWritable(long descriptorBytes) {
    readablePieces = pieces;
    readableBytes = bytes - descriptorBytes;
    kept = 0;
  }

  /// No writable piece came.
  void allReadable() {
    readablePieces = pieces;
    readableBytes = bytes;
  }

  /// Appends a piece of native memory; for implementations of [AddressSpace].
  ///
  /// @param nativeAddress where it starts; unchecked
  /// @param count         bytes, at least 1
  /// @throws IndexOutOfBoundsException when `count` is negative
  public void append(long nativeAddress, int count) {
    Lengths.check(count);
    int i = pieces;
    if (i == address.length) {
      address = Arrays.copyOf(address, 2 * i);
      length = Arrays.copyOf(length, 2 * i);
    }
    address[i] = nativeAddress;
    length[i] = count;
    pieces = i + 1;
    kept += count;
  }

  /// Notes the first address that is not known yet; for implementations of [AddressSpace].
  ///
  /// @return [AddressSpace#MISS], to be returned from there
  public int miss(long unknown) {
    missAddress = unknown;
    return AddressSpace.MISS;
  }

  /// The address noted last by [#miss].
  long missAddress() {
    return missAddress;
  }

  /// Index of the first descriptor, by which the chain is completed. 0 to queue size - 1.
  public int head() {
    return head;
  }

  /// How many descriptors the driver made it of, those of no bytes too: what it cost to read.
  public int descriptors() {
    return descriptors;
  }

  /// How many pieces are kept, readable and writable.
  public int pieces() {
    return pieces;
  }

  /// How many of them, the first ones, are for the device to read; the rest is for it to write.
  public int readablePieces() {
    return readablePieces;
  }

  /// Native address of piece `i`.
  ///
  /// @throws IndexOutOfBoundsException unless `i` is one of the [#pieces]
  public long address(int i) {
    return address[Objects.checkIndex(i, pieces)];
  }

  /// Bytes of piece `i`, at least 1.
  ///
  /// @throws IndexOutOfBoundsException unless `i` is one of the [#pieces]
  public int length(int i) {
    return length[Objects.checkIndex(i, pieces)];
  }

  /// Bytes the device may read, also those whose places are not kept. 0 to
  /// [SpecLimits#CHAIN_BYTES_MAX].
  public long readableBytes() {
    return readableBytes;
  }

  /// Bytes the device may write, also those whose places are not kept.
  public long writableBytes() {
    return bytes - readableBytes;
  }

  @Override
  public String toString() {
    return "Chain[head "
        + head
        + ", "
        + bytes
        + " bytes, lengths "
        + Arrays.toString(Arrays.copyOf(length, pieces))
        + ", readable "
        + readablePieces
        + "]";
  }
}
