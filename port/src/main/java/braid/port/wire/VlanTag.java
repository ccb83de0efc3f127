package braid.port.wire;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;

/// Reads the VLAN tags in the head of a frame, inserts one, or strips one. Reading accepts a frame
/// of any length, and allocates nothing.
///
/// The head begins at a fixed place, so the bytes behind the two addresses move by four: at most
/// 128 bytes of a guest's frame, but all of a frame that was read from a TAP. Only own memory is
/// moved, pieces stay where they are.
///
/// The virtio_net_hdr counts from the first byte of the frame, so `csum_start`, and of a GSO frame
/// `hdr_len`, move along. The sum itself does not change: the tag lies before it.
public final class VlanTag {
  /// The result.
  public enum Edit {
    /// Done.
    DONE,
    /// Unchanged: the head has no room for four bytes more.
    NO_ROOM,
    /// Unchanged: `csum_start` points into the addresses or the tag, or nowhere.
    BAD_HEADER
  }

  /// The [#id] of a frame without an 802.1Q tag.
  public static final int NONE = -1;

  /// Where a tag is: behind the addresses.
  private static final int AT = 12;

  private static final int U16_MAX = 0xffff;

  /// Most bytes of tags that [#bytes] counts: two.
  private static final int BYTES_MAX = 2 * Ethernet.TAG_BYTES;

  private VlanTag() {}

  /// Whether an EtherType begins a tag for any receiver: 802.1Q, 802.1ad, and the three that
  /// switches used for Q-in-Q before 802.1ad.
  public static boolean isTag(int type) {
    return type >= Ethernet.TYPE_VLAN
        && (Ethernet.tag(type) || type == 0x9100 || type == 0x9200 || type == 0x9300);
  }

  /// The VLAN identifier in the outermost tag, if that is 802.1Q's; otherwise [#NONE]. A tag with
  /// only a priority has 0.
  public static int id(Frame frame) {
    boolean tagged =
        frame.headLength() >= Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES
            && frame.u16(AT) == Ethernet.TYPE_VLAN;
    return tagged ? frame.u16(AT + 2) & Ethernet.VLAN_MASK : NONE;
  }

  /// Offset of what follows the Ethernet header and all tags that lie in the head.
  public static int payload(Frame frame) {
    return payload(frame, Ethernet.HEADER_BYTES);
  }

  /// The same behind any EtherType.
  ///
  /// @param from offset of what follows that type
  public static int payload(Frame frame, int from) {
    int at = from;
    while (at + Ethernet.TAG_BYTES <= frame.headLength() && isTag(frame.u16(at - 2))) {
      at += Ethernet.TAG_BYTES;
    }
    return at;
  }

  /// The EtherType of the [#payload]: a tag's when the head ends inside one, 0 when it ends before.
  public static int type(Frame frame) {
    return frame.headLength() < Ethernet.HEADER_BYTES ? 0 : frame.u16(payload(frame) - 2);
  }

  /// As [#type], for those who answer in the VLAN of [#id]: any other tag hides the payload, and
  /// its own type is returned.
  public static int typeInVlan(Frame frame) {
    return id(frame) == NONE ? Ethernet.type(frame) : frame.u16(AT + Ethernet.TAG_BYTES);
  }

  /// Bytes of the tags before a frame's type, of which at most two are looked at.
  public static int bytes(Frame frame) {
    return Math.min(BYTES_MAX, payload(frame) - Ethernet.HEADER_BYTES);
  }

  /// Tags a frame that was just made, and so has room.
  ///
  /// @param vlan identifier, -1 for none: the frame stays as it is
  public static void tag(Frame frame, int vlan) {
    if (vlan >= 0) {
      Edit edit = insert(frame, vlan);
      assert edit == Edit.DONE : "a control frame has no room for a tag: " + edit;
    }
  }

  /// Puts a tag of type 0x8100 in.
  ///
  /// @param frame at least an Ethernet header in its head
  /// @param tci   priority and VLAN identifier, 16 bits
  public static Edit insert(Frame frame, int tci) {
    return insert(frame, Ethernet.TYPE_VLAN, tci);
  }

  /// As [#insert(Frame, int)], of another type.
  public static Edit insert(Frame frame, int type, int tci) {
    int length = frame.headLength();
    if (length + Ethernet.TAG_BYTES > frame.headCapacity()) {
      return Edit.NO_ROOM;
    }
    if (!moveHeader(frame, Ethernet.TAG_BYTES, Ethernet.HEADER_BYTES)) {
      return Edit.BAD_HEADER;
    }
    long at = frame.head() + AT;
    Memory.copy(at, at + Ethernet.TAG_BYTES, length - AT);
    frame.headLength(length + Ethernet.TAG_BYTES);
    frame.put16(AT, type);
    frame.put16(AT + 2, tci);
    return Edit.DONE;
  }

  /// Takes the tag out.
  ///
  /// @param frame with a tag and the EtherType behind it in its head
  public static Edit strip(Frame frame) {
    int length = frame.headLength();
    if (!moveHeader(frame, -Ethernet.TAG_BYTES, Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES)) {
      return Edit.BAD_HEADER;
    }
    long at = frame.head() + AT;
    Memory.copy(at + Ethernet.TAG_BYTES, at, length - AT - Ethernet.TAG_BYTES);
    frame.headLength(length - Ethernet.TAG_BYTES);
    return Edit.DONE;
  }

  /// Moves the offsets that count from the first byte of the frame.
  ///
  /// @param least where a checksum can begin before the move
  private static boolean moveHeader(Frame frame, int by, int least) {
    long at = frame.base();
    if (frame.needsChecksum()) {
      int start = frame.checksumStart();
      if (start < least || start + by > U16_MAX) {
        return false;
      }
      Memory.putShort(at + Frame.CSUM_START, (short) (start + by));
    }
    if (frame.gsoType() != 0) {
      // Only a hint; 0 means "not given".
      int headers = Memory.getShort(at + Frame.HDR_LEN) & U16_MAX;
      if (headers >= least) {
        Memory.putShort(at + Frame.HDR_LEN, (short) Math.min(U16_MAX, headers + by));
      }
    }
    return true;
  }
}
