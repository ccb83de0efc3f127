package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;

/// The one 802.1Q tag that a probe or its answer may have.
final class VlanTag {
  /// The VLAN of a frame without a tag.
  static final int NONE = 0;

  private VlanTag() {}

  /// Offset of what follows the Ethernet header and the tag.
  static int payload(Frame frame) {
    return Ethernet.HEADER_BYTES + (tagged(frame) ? Ethernet.TAG_BYTES : 0);
  }

  /// The EtherType at [#payload], 0 when the frame has none.
  static int type(Frame frame) {
    return tagged(frame) ? Ethernet.innerType(frame) : Ethernet.type(frame);
  }

  static int vlan(Frame frame) {
    return tagged(frame) ? frame.u16(Ethernet.HEADER_BYTES) & Ethernet.VLAN_MASK : NONE;
  }

  private static boolean tagged(Frame frame) {
    return frame.headLength() >= Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES
        && frame.u16(Ethernet.TYPE) == Ethernet.TYPE_VLAN;
  }

  /// Tags a frame that lies in its head, unless `vlan` is [#NONE].
  static void insert(Frame frame, int vlan) {
    if (vlan == NONE) {
      return;
    }
    int bytes = frame.headLength();
    for (int i = bytes - 1; i >= Ethernet.TYPE; i--) {
      frame.put8(i + Ethernet.TAG_BYTES, frame.u8(i));
    }
    frame.headLength(bytes + Ethernet.TAG_BYTES);
    frame.put16(Ethernet.TYPE, Ethernet.TYPE_VLAN);
    frame.put16(Ethernet.HEADER_BYTES, vlan);
  }
}
