package braid.kernel.net;

import braid.kernel.LinuxException;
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
  /// @throws LinuxException when the kernel refuses
  public static QdiscCounts of(Netlink netlink, Set<Integer> links) {
    List<QdiscCounts> roots = new ArrayList<>();
    links.forEach(link -> addRoot(netlink, link, roots));
    return new QdiscCounts(
        roots.stream().mapToLong(QdiscCounts::sent).sum(),
        roots.stream().mapToLong(QdiscCounts::backlog).sum());
  }

  /// A dump would list each queue of each interface, and hold the kernel's configuration lock
  /// meanwhile.
  private static void addRoot(Netlink netlink, int link, List<QdiscCounts> roots) {
    NetlinkMessage request =
        new NetlinkMessage(Sys.RTM_GETQDISC(), Sys.NLM_F_ACK() | Sys.NLM_F_ECHO());
    MemorySegment body = request.body(TCMSG_BYTES);
    body.set(INT, TCM_IFINDEX, link);
    body.set(INT, TCM_PARENT, Sys.TC_H_ROOT());
    try {
      netlink.read(
          request,
          "read the queueing discipline of interface " + link,
          Integer.MAX_VALUE,
          qdisc ->
              roots.add(parse(NetlinkMessage.find(qdisc.asSlice(TCMSG_BYTES), Sys.TCA_STATS()))));
    } catch (LinuxException e) {
      // EINVAL: the interface has never been up, and so has only the kernel's built-in qdisc.
      if (e.errno() != Sys.ENODEV() && e.errno() != Sys.ENOENT() && e.errno() != Sys.EINVAL()) {
        throw e;
      }
    }
  }

  private static QdiscCounts parse(MemorySegment stats) {
    return new QdiscCounts(
        stats.get(ValueLayout.JAVA_LONG_UNALIGNED, 0),
        Integer.toUnsignedLong(stats.get(INT, STATS_BACKLOG)));
  }
}
