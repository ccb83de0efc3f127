package braid.kernel.net;

import braid.kernel.jextract.Sys;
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
  private static final int TCMSG_BYTES = Sys.SIZEOF_tcmsg();
  private static final int TCM_IFINDEX = Sys.OFFSETOF_tcmsg_tcm_ifindex();
  private static final int TCM_PARENT = Sys.OFFSETOF_tcmsg_tcm_parent();
  private static final int STATS_BACKLOG = Sys.OFFSETOF_tc_stats_backlog();
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

  /// The sums for the root qdiscs of some interfaces; any thread.
  ///
  /// @param links their indexes; one that is gone counts as 0
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public static QdiscCounts of(Netlink netlink, Set<Integer> links) {
    List<QdiscCounts> roots =
        netlink.list(
            NetlinkMessage.all(Sys.RTM_GETQDISC(), TCMSG_BYTES, 0),
            "list queueing disciplines",
            ArrayList<QdiscCounts>::new,
            (found, body) -> {
              if (body.get(INT, TCM_PARENT) == Sys.TC_H_ROOT()
                  && links.contains(body.get(INT, TCM_IFINDEX))) {
                found.add(parse(NetlinkMessage.find(body.asSlice(TCMSG_BYTES), Sys.TCA_STATS())));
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
