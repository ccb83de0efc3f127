package braid.ssi.vswitch;

import static braid.ssi.vswitch.SourceGuard.IPV6_BYTES;
import static braid.ssi.vswitch.SourceGuard.IPV6_NEXT;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.wire.VlanTag;

/// Finds *runs*: consecutive frames for which a [Switch] would decide as for the first.
///
/// They are IPv4, or TCP or UDP directly in IPv6, and have at most one 802.1Q tag. They agree in
/// their zone, their Ethernet header, the tag and IPv6's next header, and no offload writes into
/// those headers. Of such a frame neither [IngressFilter] nor [SourceGuard] uses anything else.
final class FrameRuns {
  private static final int TCP = 6;
  private static final int UDP = 17;

  private FrameRuns() {}

  /// Returns the index behind the run that begins at `from`, which is at least `from + 1`.
  ///
  /// @param to the index behind the last frame
  static int end(Frame[] frames, int from, int to) {
    Frame first = frames[from];
    int vlan = VlanTag.id(first);
    int ip = Ethernet.HEADER_BYTES + (vlan == VlanTag.NONE ? 0 : Ethernet.TAG_BYTES);
    int type = VlanTag.typeInVlan(first);
    boolean ipv6 = type == Ethernet.TYPE_IPV6;
    int headers = ipv6 ? ip + IPV6_BYTES : ip;
    // The filter writes into each tag that has only a priority.
    if (vlan == 0 || !fixed(first, headers)) {
      return from + 1;
    }
    int next = ipv6 ? first.u8(ip + IPV6_NEXT) : 0;
    if (type != Ethernet.TYPE_IPV4 && next != TCP && next != UDP) {
      return from + 1;
    }
    long destination = Memory.getLong(first.head());
    long sourceAndType = Memory.getLong(first.head() + Ethernet.SOURCE);
    boolean tagged = vlan != VlanTag.NONE;
    int tagAndType = tagged ? Memory.getInt(first.head() + Ethernet.HEADER_BYTES) : 0;
    for (int i = from + 1; i < to; i++) {
      Frame frame = frames[i];
      long head = frame.head();
      if (!fixed(frame, headers)
          || frame.zone() != first.zone()
          || Memory.getLong(head) != destination
          || Memory.getLong(head + Ethernet.SOURCE) != sourceAndType
          || (tagged && Memory.getInt(head + Ethernet.HEADER_BYTES) != tagAndType)
          || (ipv6 && Memory.getByte(head + ip + IPV6_NEXT) != (byte) next)) {
        return i;
      }
    }
    return to;
  }

  /// Whether the first `bytes` lie in the frame's head, and no offload changes them.
  private static boolean fixed(Frame frame, int bytes) {
    return frame.headLength() >= bytes
        && (Memory.getShort(frame.base()) == 0 || frame.checksumStart() >= bytes);
  }
}
