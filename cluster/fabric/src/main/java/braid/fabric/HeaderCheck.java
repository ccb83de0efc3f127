package braid.fabric;

import braid.port.Memory;
import braid.virtio.net.NetHeader;

/// Checks the virtio_net_hdr of a frame that another node sent, so that its receiver can rely on
/// every field (VIRTIO 1.3, 5.1.6). The other node has checked it too, but this node does not trust
/// that.
final class HeaderCheck {
  private static final int FLAGS = NetHeader.F_NEEDS_CSUM | NetHeader.F_DATA_VALID;

  private HeaderCheck() {}

  /// Checks the header and clears fields without meaning.
  ///
  /// @param at     native address of the header, in our own memory
  /// @param length of the frame
  /// @return false when it is invalid: the frame is to be dropped
  static boolean clean(long at, int length) {
    long first = Memory.getLong(at);
    int flags = NetHeader.flags(first) & FLAGS;
    int gso = NetHeader.gsoType(first);
    if ((flags | gso) == 0) {
      Memory.putLong(at, 0);
      Memory.putInt(at + 8, NetHeader.last(0, 1));
      return true;
    }
    // hdr_len is only a hint.
    int headers = Math.min(NetHeader.hdrLen(first), length);
    long clean =
        NetHeader.first(flags, gso, headers, NetHeader.gsoSize(first), NetHeader.csumStart(first));
    int last = NetHeader.last(NetHeader.csumOffset(Memory.getInt(at + 8)), 1);
    if (NetHeader.checkCarried(clean, last, length) != NetHeader.Fault.NONE) {
      return false;
    }
    Memory.putLong(at, clean);
    Memory.putInt(at + 8, last);
    return true;
  }
}
