package braid.ssi.monitor;

import braid.port.Frame;
import braid.port.wire.VlanTag;

/// The one 802.1Q tag that a probe or its answer may have.
final class ProbeVlan {
  /// The VLAN of a frame without a tag.
  static final int NONE = 0;

  private ProbeVlan() {}

  static int vlan(Frame frame) {
    return Math.max(NONE, VlanTag.id(frame));
  }

  /// Tags a frame that was just made, unless `vlan` is [#NONE].
  static void insert(Frame frame, int vlan) {
    if (vlan != NONE) {
      VlanTag.tag(frame, vlan);
    }
  }
}
