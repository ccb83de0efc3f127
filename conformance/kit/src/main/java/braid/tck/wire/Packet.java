package braid.tck.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// What a virtio-net driver and its device exchange: a header and an Ethernet frame.
///
/// ```
///  header: 0 flags u8 | 1 gso_type u8 | 2 hdr_len u16 | 4 gso_size u16 | 6 csum_start u16 |
///          8 csum_offset u16 | 10 num_buffers u16, little-endian (VIRTIO 5.1.6)
/// ```
///
/// @param header 12 bytes, not copied
/// @param frame  from the destination address on, without FCS, not copied
@SuppressWarnings("ArrayRecordComponent") // made for its bytes, never compared
public record Packet(byte[] header, byte[] frame) {
  /// Bytes of the header.
  public static final int HEADER = 12;

  /// In flags: the checksum has to be completed.
  public static final int NEEDS_CSUM = 1;

  /// In flags: the checksum was found right.
  public static final int DATA_VALID = 2;

  /// In flags: the checksum's fields tell of coalesced segments.
  public static final int RSC_INFO = 4;

  /// In gso_type: TCP over IPv4.
  public static final int TCPV4 = 1;

  /// In gso_type: congestion was met.
  public static final int ECN = 0x80;

  /// What the kit puts into a receive buffer to see which fields the device writes.
  public static final byte FILLER = (byte) 0xee;

  /// A field of 16 bits that still holds the [#FILLER].
  public static final int UNWRITTEN = 0xeeee;

  private static final int GROUP = 0x01;

  /// A frame that needs nothing.
  public static Packet of(byte[] frame) {
    return new Packet(new byte[HEADER], frame);
  }

  /// Reads both from one piece of memory.
  public static Packet read(byte[] bytes) {
    return new Packet(
        Arrays.copyOf(bytes, HEADER),
        Arrays.copyOfRange(bytes, HEADER, Math.max(HEADER, bytes.length)));
  }

  /// Header and frame in one piece.
  public byte[] bytes() {
    byte[] all = Arrays.copyOf(header, HEADER + frame.length);
    System.arraycopy(frame, 0, all, HEADER, frame.length);
    return all;
  }

  private ByteBuffer fields() {
    return ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Field flags.
  public int flags() {
    return header[0] & 0xff;
  }

  /// Field gso_type.
  public int gsoType() {
    return header[1] & 0xff;
  }

  /// The 16-bit field at `at`.
  public int u16(int at) {
    return Short.toUnsignedInt(fields().getShort(at));
  }

  /// Field hdr_len.
  public int headerLength() {
    return u16(2);
  }

  /// Field gso_size.
  public int gsoSize() {
    return u16(4);
  }

  /// Field csum_start.
  public int checksumStart() {
    return u16(6);
  }

  /// Field csum_offset.
  public int checksumOffset() {
    return u16(8);
  }

  /// Field num_buffers.
  public int buffers() {
    return u16(10);
  }

  /// The same frame with flags and a checksum's place.
  public Packet sum(int flags, int start, int offset) {
    return set(flags, gsoType(), headerLength(), gsoSize(), start, offset);
  }

  /// The same frame with another header.
  public Packet set(int flags, int type, int headers, int size, int start, int offset) {
    byte[] next = new byte[HEADER];
    ByteBuffer.wrap(next)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put((byte) flags)
        .put((byte) type)
        .putShort((short) headers)
        .putShort((short) size)
        .putShort((short) start)
        .putShort((short) offset);
    return new Packet(next, frame);
  }

  /// The address in the frame's first 6 bytes, as a number whose highest byte comes first.
  public long destination() {
    return mac(0);
  }

  /// The address it comes from.
  public long source() {
    return mac(6);
  }

  private long mac(int at) {
    if (frame.length < at + 6) {
      return -1;
    }
    ByteBuffer bytes = ByteBuffer.wrap(frame);
    return Short.toUnsignedLong(bytes.getShort(at)) << 32
        | Integer.toUnsignedLong(bytes.getInt(at + 2));
  }

  /// An address of a group of stations, or of all.
  public static boolean group(long mac) {
    return (mac >>> 40 & GROUP) != 0;
  }

  @Override
  public String toString() {
    return ("a header with flags %s, gso_type %s, hdr_len %s, gso_size %s, csum_start %s,"
            + " csum_offset %s and num_buffers %s, before a frame of %d bytes: %s")
        .formatted(
            field(flags(), FILLER & 0xff),
            field(gsoType(), FILLER & 0xff),
            field(headerLength(), UNWRITTEN),
            field(gsoSize(), UNWRITTEN),
            field(checksumStart(), UNWRITTEN),
            field(checksumOffset(), UNWRITTEN),
            field(buffers(), UNWRITTEN),
            frame.length,
            Hex.of(frame, 64));
  }

  private static String field(int value, int filler) {
    return value == filler
        ? "0x%x (the kit's filler, so not written)".formatted(value)
        : Integer.toString(value);
  }
}
