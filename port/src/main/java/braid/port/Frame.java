package braid.port;

import java.util.Arrays;
import java.util.Objects;

/// One Ethernet frame (without FCS) and its virtio_net_hdr, in native memory.
///
/// A frame is laid out as **own part, then pieces**:
/// ```
///   own memory of the maker, contiguous:
///   base ─► [virtio_net_hdr_v1: 12 bytes][head: headLength bytes][tail room…]
///   memory in place (a guest's pages, further merged buffers):
///           [piece 0][piece 1]…
/// ```
/// A frame read from a TAP has everything in its head. A frame taken from a guest has the first
/// bytes (up to [#HEAD_BYTES]) copied into the head, where the guest cannot change them while we
/// look, and the rest in place: look only at the head, never at a piece.
///
/// **Header**, little-endian (VIRTIO 1.3, 5.1.6): 0 flags u8, 1 gso_type u8, 2 hdr_len u16, 4
/// gso_size u16, 6 csum_start u16, 8 csum_offset u16, 10 num_buffers u16. It travels with the frame
/// from end to end; the byte order and layout are those that a TAP with IFF_VNET_HDR and a header
/// size of 12 reads and writes.
///
/// **Bounds.** An offset, length or index that is negative, or reaches beyond the frame's capacity
/// or its pieces, throws [IndexOutOfBoundsException] and changes nothing. A read between
/// [#headLength()] and [#headCapacity] is only an assertion. The constructor, [#addPiece] and
/// [#copyTo] take native addresses, which are unchecked.
///
/// **Thread**: the worker's that holds it. **Lifetime**: until [#release]; the object is reused
/// afterwards.
public final class Frame {
  /// Bytes of the virtio_net_hdr before each frame.
  public static final int HEADER_BYTES = 12;

  /// How much of a guest's frame is copied to own memory: enough for every header that is looked
  /// at, and for a short frame as a whole, which costs less than a head and a piece.
  public static final int HEAD_BYTES = 256;

  /// Most pieces a frame may have: a 64 KiB GSO frame on 4 KiB pages needs 18.
  public static final int PIECES_MAX = 64;

  /// Longest frame: the largest IPv6 packet (40 and 65,535 bytes) behind an Ethernet header and two
  /// VLAN tags.
  public static final int BYTES_MAX = 14 + 2 * 4 + 40 + 65_535;

  /// Places for pieces that are allocated at first.
  private static final int PIECES_AT_FIRST = 4;

  /// In the first byte of the header (VIRTIO 1.3, 5.1.6).
  private static final int NEEDS_CSUM = 1;

  /// Offsets in the header.
  public static final int HDR_LEN = 2;

  static final int GSO_SIZE = 4;
  public static final int CSUM_START = 6;
  static final int CSUM_OFFSET = 8;

  private static final long[] NO_ADDRESSES = {};
  private static final int[] NO_LENGTHS = {};

  private FrameSource source;
  private final long base;
  private final int headCapacity;
  private final int piecesMax;

  // As long as the longest frame so far needed.
  private long[] pieceAddress = NO_ADDRESSES;
  private int[] pieceLength = NO_LENGTHS;
  private int headLength;
  private int pieces;
  private int piecesBytes;
  private int token;
  private int origin;
  private byte zone;
  private boolean held;

  /// Makes an empty frame over the maker's memory.
  ///
  /// @param source    who gets the frame back
  /// @param base      native address of own memory, which the maker keeps alive; unchecked
  /// @param capacity  bytes of own memory, header included; at least [#HEADER_BYTES]
  /// @param piecesMax how many pieces it can carry, 0 to [#PIECES_MAX]
  public Frame(FrameSource source, long base, int capacity, int piecesMax) {
    if (capacity < HEADER_BYTES || piecesMax < 0 || piecesMax > PIECES_MAX) {
      throw new IllegalArgumentException("capacity " + capacity + ", pieces " + piecesMax);
    }
    this.source = source;
    this.base = base;
    this.headCapacity = capacity - HEADER_BYTES;
    this.piecesMax = piecesMax;
  }

  /// The maker hands the frame out: empty, held. The header's bytes are as they were.
  ///
  /// @param token the maker's own number for it (a descriptor head, a slot)
  public Frame open(int token) {
    assert !held : "frame handed out twice";
    this.token = token;
    this.origin = 0;
    this.zone = 0;
    this.headLength = 0;
    this.pieces = 0;
    this.piecesBytes = 0;
    this.held = true;
    return this;
  }

  /// The holder is done: memory goes back to the maker.
  ///
  /// @throws IllegalStateException when the frame is not held
  public void release() {
    if (!held) {
      throw notHeld();
    }
    held = false;
    source.reclaim(this);
  }

  /// Releases `frames[from..to)`, in order. Makers take back their frames by runs, which costs less
  /// than one by one.
  ///
  /// @throws IllegalStateException when one is not held or is there twice; then none is released
  public static void release(Frame[] frames, int from, int to) {
    for (int i = from; i < to; i++) {
      if (!frames[i].held) {
        throw holdAgain(frames, from, i);
      }
      frames[i].held = false;
    }
    int i = from;
    while (i < to) {
      i += frames[i].source.reclaim(frames, i, to);
    }
  }

  private static IllegalStateException holdAgain(Frame[] frames, int from, int to) {
    for (int i = from; i < to; i++) {
      frames[i].held = true;
    }
    return notHeld();
  }

  private static IllegalStateException notHeld() {
    return new IllegalStateException("the frame is not held: it was released or never opened");
  }

  /// Who gets the frame back.
  public FrameSource source() {
    return source;
  }

  /// It is held, and its release goes to `next`; for a `FrameChannel`.
  public void returnTo(FrameSource next) {
    source = next;
    held = true;
  }

  /// The frame is held.
  public boolean held() {
    return held;
  }

  /// It goes back to `maker` when it is released.
  @SuppressWarnings("ReferenceEquality") // with several makers, equals is a virtual call per frame
  public boolean madeBy(FrameSource maker) {
    return source == maker;
  }

  /// The number given at [#open].
  public int token() {
    return token;
  }

  /// The holder's own number for it, as long as it holds it.
  public void token(int number) {
    token = number;
  }

  /// The number of the switch port by which it entered this node's first switch; 0 before that.
  public int origin() {
    return origin;
  }

  /// Sets that number.
  public void origin(int port) {
    origin = port;
  }

  /// At the uplink of a switch that is divided into zones: the zone that it comes from or is for.
  /// It is 0 at first, which stands for all zones.
  public byte zone() {
    return zone;
  }

  /// Sets that zone.
  public void zone(byte number) {
    zone = number;
  }

  /// Native address of the virtio_net_hdr; the head follows at `+HEADER_BYTES`.
  public long base() {
    return base;
  }

  /// Native address of the first byte of the Ethernet header.
  public long head() {
    return base + HEADER_BYTES;
  }

  /// Bytes of the frame that lie in the head.
  public int headLength() {
    return headLength;
  }

  /// Most bytes the head can hold.
  public int headCapacity() {
    return headCapacity;
  }

  /// Sets how many bytes of the frame lie in the head, after they were written there.
  public void headLength(int bytes) {
    if (bytes < 0 || bytes > headCapacity) {
      throw outside(0, bytes);
    }
    headLength = bytes;
  }

  /// How many pieces follow the head.
  public int pieces() {
    return pieces;
  }

  /// Native address of piece `i`.
  public long pieceAddress(int i) {
    return pieceAddress[Objects.checkIndex(i, pieces)];
  }

  /// Bytes of piece `i`.
  public int pieceLength(int i) {
    return pieceLength[Objects.checkIndex(i, pieces)];
  }

  /// Appends memory in place. It stays the maker's until release.
  ///
  /// @param address native and unchecked
  /// @param length  bytes, not negative
  /// @return false when the frame has no place for another piece
  public boolean addPiece(long address, int length) {
    // The second limit keeps length() from overflowing.
    if (length < 0 || length > Integer.MAX_VALUE - headCapacity - piecesBytes) {
      throw new IndexOutOfBoundsException("a piece cannot have " + length + " bytes");
    }
    if (pieces == pieceAddress.length && !morePieces()) {
      return false;
    }
    pieceAddress[pieces] = address;
    pieceLength[pieces] = length;
    pieces++;
    piecesBytes += length;
    return true;
  }

  private boolean morePieces() {
    int more = Math.min(piecesMax, Math.max(PIECES_AT_FIRST, 2 * pieces));
    pieceAddress = Arrays.copyOf(pieceAddress, more);
    pieceLength = Arrays.copyOf(pieceLength, more);
    return more > pieces;
  }

  /// Bytes of the whole frame, without the virtio_net_hdr.
  public int length() {
    return headLength + piecesBytes;
  }

  /// Bytes that it takes in a queue of the kernel at most, which rounds its buffers up.
  public int footprint() {
    int length = length();
    return length + Math.min(length, 4096) + 1024;
  }

  /// The native address of `bytes` bytes of the head that are to be read. The head's length never
  /// exceeds its capacity, so an ordinary read needs only the comparison with the length.
  private long toRead(int offset, int bytes) {
    if (offset < 0 || offset > headLength - bytes) {
      checkReadBeyondHead(offset, bytes);
    }
    return base + HEADER_BYTES + offset;
  }

  private void checkReadBeyondHead(int offset, int bytes) {
    toWrite(offset, bytes);
    assert false : "a read at " + offset + " ends beyond the head of " + headLength + " bytes";
  }

  /// The native address of `bytes` bytes of the head that are to be written.
  private long toWrite(int offset, int bytes) {
    if (offset < 0 || offset > headCapacity - bytes) {
      throw outside(offset, bytes);
    }
    return base + HEADER_BYTES + offset;
  }

  private IndexOutOfBoundsException outside(int offset, int bytes) {
    return new IndexOutOfBoundsException(
        bytes + " bytes at offset " + offset + " are outside a head of capacity " + headCapacity);
  }

  /// Unsigned byte `offset` of the head.
  public int u8(int offset) {
    return Memory.getByte(toRead(offset, 1)) & 0xff;
  }

  /// Unsigned 16-bit number at `offset` of the head, network order.
  public int u16(int offset) {
    return Short.reverseBytes(Memory.getShort(toRead(offset, 2))) & 0xffff;
  }

  /// 32-bit number at `offset` of the head, network order.
  public int i32(int offset) {
    return Integer.reverseBytes(Memory.getInt(toRead(offset, 4)));
  }

  /// 64-bit number at `offset` of the head, network order.
  public long i64(int offset) {
    return Long.reverseBytes(Memory.getLong(toRead(offset, 8)));
  }

  /// 48-bit MAC address at `offset` of the head, as the low bits of a long.
  public long mac(int offset) {
    // One load. The two bytes before the address are own memory too, at least the header's.
    return Long.reverseBytes(Memory.getLong(toRead(offset, 6) - 2)) & Ethernet.BROADCAST;
  }

  /// Writes a byte at `offset` of the head.
  public void put8(int offset, int value) {
    Memory.putByte(toWrite(offset, 1), (byte) value);
  }

  /// Writes 16 bits at `offset` of the head, network order.
  public void put16(int offset, int value) {
    Memory.putShort(toWrite(offset, 2), Short.reverseBytes((short) value));
  }

  /// 32 bits.
  public void put32(int offset, int value) {
    Memory.putInt(toWrite(offset, 4), Integer.reverseBytes(value));
  }

  /// 64 bits.
  public void put64(int offset, long value) {
    Memory.putLong(toWrite(offset, 8), Long.reverseBytes(value));
  }

  /// A MAC address.
  public void putMac(int offset, long mac) {
    long at = toWrite(offset, 6);
    Memory.putShort(at, Short.reverseBytes((short) (mac >>> 32)));
    Memory.putInt(at + 2, Integer.reverseBytes((int) mac));
  }

  /// Sets the header to "nothing special": no checksum to finish, no GSO, one buffer.
  public void plainHeader() {
    Memory.putLong(base, 0);
    Memory.putInt(base + 8, 1 << 16);
  }

  /// The header is what [#plainHeader] makes it.
  public boolean hasPlainHeader() {
    return Memory.getLong(base) == 0 && Memory.getInt(base + 8) == 1 << 16;
  }

  /// A checksum is still to be finished: its field holds only the sum of the pseudo-header.
  public boolean needsChecksum() {
    return (Memory.getByte(base) & NEEDS_CSUM) != 0;
  }

  /// gso_type of the header: 0 for a frame that is not to be cut.
  public int gsoType() {
    return Memory.getByte(base + 1) & 0xff;
  }

  /// gso_size of the header: bytes of payload in each segment, if there is a [#gsoType].
  public int gsoSize() {
    return Memory.getShort(base + GSO_SIZE) & 0xffff;
  }

  /// csum_start of the header: the offset of the first byte that is summed, if it [#needsChecksum].
  public int checksumStart() {
    return Memory.getShort(base + CSUM_START) & 0xffff;
  }

  /// csum_offset of the header: where the sum is written, in bytes from [#checksumStart].
  public int checksumOffset() {
    return Memory.getShort(base + CSUM_OFFSET) & 0xffff;
  }

  /// Sets num_buffers to 1: only frames in a ring have more.
  public void oneBuffer() {
    Memory.putShort(base + 10, (short) 1);
  }

  /// Copies header and bytes of `from` into the head of this frame.
  ///
  /// @return false, and nothing done, when it does not fit
  public boolean copyOf(Frame from) {
    if (from.length() > headCapacity()) {
      return false;
    }
    from.copyTo(base);
    headLength = from.length();
    return true;
  }

  /// Copies header and bytes to native memory, one behind the other.
  ///
  /// @param to an unchecked native address with room for [#HEADER_BYTES] and [#length]
  public void copyTo(long to) {
    Memory.copy(base, to, HEADER_BYTES + headLength);
    long at = to + HEADER_BYTES + headLength;
    for (int i = 0; i < pieces; i++) {
      Memory.copy(pieceAddress[i], at, pieceLength[i]);
      at += pieceLength[i];
    }
  }

  /// Makes this frame one that shares the bytes of `from`: header and the first `own` bytes are
  /// copied, the rest stays where it is and is this frame's pieces. `from` must outlive this use.
  ///
  /// @param own at most [#headCapacity] and the head's length in `from`; what is looked at is
  ///     copied
  public void share(Frame from, int own) {
    Objects.checkFromIndexSize(0, own, Math.min(from.headLength, headCapacity));
    Memory.copy(from.base, base, HEADER_BYTES + own);
    headLength = own;
    boolean room = own == from.headLength || addPiece(from.head() + own, from.headLength - own);
    for (int i = 0; i < from.pieces; i++) {
      room &= addPiece(from.pieceAddress[i], from.pieceLength[i]);
    }
    assert room : "more pieces than fit";
  }

  /// Copies `length` bytes of the frame from `offset` on into an array, across head and pieces. A
  /// guest can change its pieces at any time, so judge the copy and do not read them twice.
  ///
  /// @throws IndexOutOfBoundsException beyond [#length] or the array; nothing is copied then
  public void read(int offset, byte[] into, int at, int length) {
    Objects.checkFromIndexSize(offset, length, length());
    Objects.checkFromIndexSize(at, length, into.length);
    int skip = offset;
    int done = 0;
    for (int i = -1; done < length; i++) {
      int part = i < 0 ? headLength : pieceLength[i];
      int bytes = Math.min(part - skip, length - done);
      if (bytes > 0) {
        Memory.read((i < 0 ? head() : pieceAddress[i]) + skip, into, at + done, bytes);
        done += bytes;
      }
      skip = Math.max(0, skip - part);
    }
  }

  /// Copies `length` bytes of an array into the head at `offset`. Like the `put` methods it leaves
  /// [#headLength()] as it is.
  ///
  /// @throws IndexOutOfBoundsException beyond [#headCapacity] or the array; nothing is copied then
  public void put(int offset, byte[] from, int at, int length) {
    Objects.checkFromIndexSize(at, length, from.length);
    Memory.write(from, at, toWrite(offset, length), length);
  }

  /// A copy of the frame's bytes for tests, captures and logs; allocates.
  public byte[] toBytes() {
    byte[] out = new byte[length()];
    read(0, out, 0, out.length);
    return out;
  }

  /// Fills the head with `bytes` and sets a plain header; for control frames and tests.
  public void write(byte[] bytes) {
    if (bytes.length > headCapacity()) {
      throw new IllegalArgumentException(bytes.length + " bytes into " + headCapacity());
    }
    plainHeader();
    Memory.write(bytes, 0, head(), bytes.length);
    headLength = bytes.length;
    pieces = 0;
    piecesBytes = 0;
  }

  @Override
  public String toString() {
    return "Frame["
        + length()
        + " bytes, token "
        + token
        + ", pieces "
        + Arrays.toString(Arrays.copyOf(pieceLength, pieces))
        + "]";
  }
}
