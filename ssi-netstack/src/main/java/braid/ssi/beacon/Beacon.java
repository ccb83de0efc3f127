package braid.ssi.beacon;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.plan.BeaconPeer;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.UUID;

/// One beacon, a probe or its reply: unicast between the own addresses of two interfaces. An
/// instance is reused for every frame, so nothing is allocated.
///
/// | offset after the EtherType | bytes | field |
/// |---|---|---|
/// | 0 | 8 | `braidbc1` |
/// | 8 | 8 | [#time] |
/// | 16 | 1 | 1 in a reply |
/// | 17 | 1 | [#rank] |
/// | 18 | 2 | [#mtu] |
/// | 20 | 4 | [#segment] |
/// | 24 | 4 | [#gateway] |
/// | 28 | 4 | [#neighbour] |
/// | 32 | 4 | [#size] |
/// | 36 | 4 | [#vlan], and [#full] in the top bit, which older nodes ignore |
/// | 40 | 16 | SHA-256 of the sender's key, the receiver's key and the bytes above, truncated |
///
/// The hashed message has one fixed length, so it needs no HMAC against length extension.
final class Beacon {
  /// IEEE 802 Local Experimental EtherType 1.
  private static final int TYPE = 0x88b5;

  private static final long MAGIC = 0x6272_6169_6462_6331L;
  private static final int SIGNED = 40;
  private static final int BYTES = SIGNED + 2 * Long.BYTES;
  private static final int HASH_BYTES = 32;

  /// When the probe was sent, on its sender's clock; rises with each probe.
  long time;

  boolean reply;

  /// The sender's [Segment#rank].
  int rank;

  /// Of the sender's interface.
  int mtu;

  /// The sender's [Segment#id].
  int segment;

  /// IPv4 addresses of LAN hosts that answer the sender, 0 for none.
  int gateway;

  int neighbour;

  /// Bytes of payload that probe and reply are padded to, 0 for no padding.
  int size;

  /// The tag of probe and reply, 0 for none.
  int vlan;

  /// The sender's port is full, so its queues may have dropped probes.
  boolean full;

  private final MessageDigest sha;
  private final ByteBuffer scratch = ByteBuffer.allocate(4 * Long.BYTES + SIGNED);

  Beacon() {
    try {
      sha = MessageDigest.getInstance("SHA-256");
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /// `frame` claims to be a beacon, tagged or not.
  ///
  /// @param type its [Ethernet#innerType]
  static boolean matches(Frame frame, int type) {
    return type == TYPE
        && frame.headLength() >= VlanTag.payload(frame) + BYTES
        && frame.i64(VlanTag.payload(frame)) == MAGIC;
  }

  /// It tests a size or a VLAN ([PathChecks]).
  boolean check() {
    return size != 0 || vlan != 0;
  }

  /// Writes and signs the fields.
  void write(Frame frame, long source, UUID from, BeaconPeer to) {
    int at = Ethernet.HEADER_BYTES;
    Ethernet.write(frame, at + Math.max(BYTES, size), to.mac(), source, TYPE);
    frame.put64(at, MAGIC);
    frame.put64(at + 8, time);
    frame.put8(at + 16, reply ? 1 : 0);
    frame.put8(at + 17, rank);
    frame.put16(at + 18, mtu);
    frame.put32(at + 20, segment);
    frame.put32(at + 24, gateway);
    frame.put32(at + 28, neighbour);
    frame.put32(at + 32, size);
    frame.put32(at + 36, full ? vlan | Integer.MIN_VALUE : vlan);
    hash(frame, at, from, to.key());
    frame.put64(at + SIGNED, scratch.getLong(0));
    frame.put64(at + SIGNED + Long.BYTES, scratch.getLong(Long.BYTES));
    VlanTag.tag(frame, vlan == 0 ? -1 : vlan);
  }

  /// Reads a frame that [#matches].
  ///
  /// @return false, with the fields unchanged, unless it was signed with these keys
  boolean read(Frame frame, UUID from, UUID to) {
    int at = VlanTag.payload(frame);
    hash(frame, at, from, to);
    long difference =
        (frame.i64(at + SIGNED) ^ scratch.getLong(0))
            | (frame.i64(at + SIGNED + Long.BYTES) ^ scratch.getLong(Long.BYTES));
    if (difference != 0) {
      return false;
    }
    time = frame.i64(at + 8);
    reply = frame.u8(at + 16) == 1;
    rank = frame.u8(at + 17);
    mtu = frame.u16(at + 18);
    segment = frame.i32(at + 20);
    gateway = frame.i32(at + 24);
    neighbour = frame.i32(at + 28);
    size = Math.clamp(frame.i32(at + 32), 0, PathChecks.SIZE_MAX);
    vlan = frame.i32(at + 36) & Ethernet.VLAN_MASK;
    full = frame.i32(at + 36) < 0;
    return true;
  }

  /// Leaves the hash at the start of [#scratch].
  private void hash(Frame frame, int at, UUID from, UUID to) {
    scratch.clear();
    scratch.putLong(from.getMostSignificantBits()).putLong(from.getLeastSignificantBits());
    scratch.putLong(to.getMostSignificantBits()).putLong(to.getLeastSignificantBits());
    for (int i = 0; i < SIGNED; i += Long.BYTES) {
      scratch.putLong(frame.i64(at + i));
    }
    sha.update(scratch.array());
    try {
      sha.digest(scratch.array(), 0, HASH_BYTES);
    } catch (GeneralSecurityException e) {
      throw new AssertionError("the buffer has room for a hash", e);
    }
  }
}
