package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.rtmsg;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.stream.Stream;

/// A route through an interface.
///
/// @param link   index of the interface
/// @param prefix length of the destination's network part in bits, 0 for the default route
/// @param beyond it leads through a gateway, to hosts that the interface does not reach itself
public record IpRoute(int link, int prefix, boolean beyond) {
  /// Of a `struct rtnexthop`: length and index.
  private static final int HOP_INDEX = Sys.OFFSETOF_rtnexthop_rtnh_ifindex();

  private static final int HOP_FLAGS = Sys.OFFSETOF_rtnexthop_rtnh_flags();
  private static final int HOP_BYTES = Sys.SIZEOF_rtnexthop();
  private static final int ON_LINK = Sys.RTNH_F_ONLINK();

  /// Link-local IPv6 networks, which every interface has: fe80::/10.
  private static final int LINK_LOCAL = 0xfe80;

  private static final ValueLayout.OfShort FIRST =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  private static final int LINK_LOCAL_MASK = 0xffc0;

  /// A route to other hosts that is not link-local.
  ///
  /// @param body of an RTM_NEWROUTE
  static boolean leadsOut(MemorySegment body) {
    MemorySegment to = NetlinkMessage.find(body.asSlice(rtmsg.sizeof()), Sys.RTA_DST());
    boolean cable = to.byteSize() == 16 && (to.get(FIRST, 0) & LINK_LOCAL_MASK) == LINK_LOCAL;
    return !cable
        && (rtmsg.rtm_table(body) & 0xff) != Sys.RT_TABLE_LOCAL()
        && rtmsg.rtm_type(body) == Sys.RTN_UNICAST();
  }

  /// Reads an RTM_NEWROUTE: one for each interface that it names.
  static Stream<IpRoute> parse(MemorySegment body) {
    MemorySegment attributes = body.asSlice(rtmsg.sizeof());
    int prefix = rtmsg.rtm_dst_len(body) & 0xff;
    MemorySegment out = NetlinkMessage.find(attributes, Sys.RTA_OIF());
    if (out.byteSize() > 0) {
      boolean gateway = NetlinkMessage.find(attributes, Sys.RTA_GATEWAY()).byteSize() > 0;
      return Stream.of(new IpRoute(NetlinkMessage.number(out, 0), prefix, gateway || prefix == 0));
    }
    MemorySegment hops = NetlinkMessage.find(attributes, Sys.RTA_MULTIPATH());
    Stream.Builder<IpRoute> all = Stream.builder();
    for (long at = 0; at + HOP_BYTES <= hops.byteSize(); at = next(hops, at)) {
      all.add(new IpRoute(hops.get(ValueLayout.JAVA_INT_UNALIGNED, at + HOP_INDEX), prefix, true));
    }
    return all.build();
  }

  private static long next(MemorySegment hops, long at) {
    int bytes = hops.get(ValueLayout.JAVA_SHORT_UNALIGNED, at) & 0xffff;
    return at + Math.max(HOP_BYTES, NetlinkMessage.align(bytes));
  }

  /// The same hops with one interface in place of another.
  static MemorySegment through(MemorySegment hops, int from, int to) {
    MemorySegment copy = MemorySegment.ofArray(hops.toArray(ValueLayout.JAVA_BYTE));
    for (long at = 0; at + HOP_BYTES <= copy.byteSize(); at = next(copy, at)) {
      // The kernel refuses the flags by which it reports a hop as dead or without carrier.
      byte flags = copy.get(ValueLayout.JAVA_BYTE, at + HOP_FLAGS);
      copy.set(ValueLayout.JAVA_BYTE, at + HOP_FLAGS, (byte) (flags & ON_LINK));
      if (copy.get(ValueLayout.JAVA_INT_UNALIGNED, at + HOP_INDEX) == from) {
        copy.set(ValueLayout.JAVA_INT_UNALIGNED, at + HOP_INDEX, to);
      }
    }
    return copy;
  }
}
