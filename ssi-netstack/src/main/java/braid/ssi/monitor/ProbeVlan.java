package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.VlanTag;

/// The one 802.1Q tag that a probe or its answer may have.
final class ProbeVlan {
  /// The VLAN of a frame without a tag.
  static final int NONE = 0;

  private ProbeVlan() {}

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

  /// Tags a frame that was just made, unless `vlan` is [#NONE].
  static void insert(Frame frame, int vlan) {
    if (vlan != NONE) {
      VlanTag.tag(frame, vlan);
    }
  }
}
