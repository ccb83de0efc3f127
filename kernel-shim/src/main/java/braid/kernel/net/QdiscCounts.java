package braid.kernel.net;

import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The counters of queueing disciplines, as `tc -s qdisc` shows them.
///
/// @param sent    bytes that have left so far, with the headers of each segment
/// @param backlog bytes that wait
public record QdiscCounts(long sent, long backlog) {
  // linux/rtnetlink.h: struct tcmsg; linux/pkt_sched.h: struct tc_stats
  private static final int RTM_GETQDISC = 38;
  private static final int TCMSG_BYTES = 20;
  private static final int TCM_IFINDEX = 4;
  private static final int TCM_PARENT = 12;
  private static final int TC_H_ROOT = -1;
  private static final int TCA_STATS = 3;
  private static final int STATS_BACKLOG = 32;
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

  /// The sums for the root qdiscs of some interfaces; any thread.
  ///
  /// @param links their indexes; one that is gone counts as 0
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public static QdiscCounts of(Netlink netlink, Set<Integer> links) {
    List<QdiscCounts> roots =
        netlink.list(
            NetlinkMessage.all(RTM_GETQDISC, TCMSG_BYTES, 0),
            "list queueing disciplines",
            ArrayList<QdiscCounts>::new,
            (found, body) -> {
              if (body.get(INT, TCM_PARENT) == TC_H_ROOT
                  && links.contains(body.get(INT, TCM_IFINDEX))) {
                found.add(parse(NetlinkMessage.find(body.asSlice(TCMSG_BYTES), TCA_STATS)));
              }
            });
    return new QdiscCounts(
        roots.stream().mapToLong(QdiscCounts::sent).sum(),
        roots.stream().mapToLong(QdiscCounts::backlog).sum());
  }

  private static QdiscCounts parse(MemorySegment stats) {
    return new QdiscCounts(
        stats.get(ValueLayout.JAVA_LONG_UNALIGNED, 0),
        Integer.toUnsignedLong(stats.get(INT, STATS_BACKLOG)));
  }
}
