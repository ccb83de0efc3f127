package braid.ssi.station;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;

/// Numbers the broadcast domains in which MAC addresses are learned separately.
///
/// | segment | outermost tag |
/// |---|---|
/// | 0 | none, or only a priority |
/// | 1 to 4095 | 802.1Q, with this VLAN identifier |
/// | 4096 + identifier | service tag 0x88a8 |
/// | 8192 + identifier | service tag 0x9100 |
public final class Segments {
  /// All segments are below this.
  static final int COUNT = 3 * 4096;

  private static final int ID_BITS = 12;
  private static final int[] TAG_TYPES = {Ethernet.TYPE_VLAN, Ethernet.TYPE_SERVICE_VLAN, 0x9100};

  private Segments() {}

  /// The segment of a frame that is tagged as on the LAN.
  public static int of(Frame frame) {
    if (frame.headLength() >= Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES) {
      int type = frame.u16(Ethernet.TYPE);
      for (int kind = 0; kind < TAG_TYPES.length; kind++) {
        if (type == TAG_TYPES[kind]) {
          return kind << ID_BITS | (frame.u16(Ethernet.HEADER_BYTES) & Ethernet.VLAN_MASK);
        }
      }
    }
    return 0;
  }

  /// Tags a frame that was just made, and so has room.
  static void tag(Frame frame, int segment) {
    if (segment != 0) {
      VlanTag.Edit edit =
          VlanTag.insert(frame, TAG_TYPES[segment >> ID_BITS], segment & Ethernet.VLAN_MASK);
      assert edit == VlanTag.Edit.DONE : edit;
    }
  }
}
