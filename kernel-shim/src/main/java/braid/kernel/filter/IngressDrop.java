package braid.kernel.filter;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.TcMessages;
import java.lang.foreign.MemorySegment;

/// Keeps all that an interface receives from the kernel's protocols, as
///
/// ```
/// tc qdisc add dev LINK clsact
/// tc filter add dev LINK ingress pref 47009 bpf direct-action bytecode '1,6 0 0 2'
/// ```
/// Packet sockets for all protocols still get every frame. Other filters stay as they are.
///
/// **Thread**: that of the [Netlink]. **Errors**: [LinuxException] when the kernel refuses; it
/// needs `sch_ingress` and `cls_bpf`.
public final class IngressDrop {
  private static final int CLSACT_INGRESS =
      (Sys.TC_H_CLSACT() & Sys.TC_H_MAJ_MASK()) | Sys.TC_H_MIN_INGRESS();
  private static final int BPF_RET_K = Sys.BPF_RET() | Sys.BPF_K();

  /// Identifies our filter; tc itself assigns priorities from 49152 down.
  private static final int PRIORITY = 47_009;

  private IngressDrop() {}

  /// Adds the filter, in place of one that an earlier process has left.
  public static void add(Netlink netlink, Link link) {
    String tried = "drop what " + link.name() + " receives";
    new TrafficControl(netlink, link).addQdisc();
    remove(netlink, link);
    NetlinkMessage filter = TcMessages.filter(link.index(), CLSACT_INGRESS, PRIORITY, "bpf");
    int options = filter.open(TcMessages.TCA_OPTIONS);
    // One struct sock_filter: the code with two jump offsets of 0, and the operand.
    filter
        .attribute(Sys.TCA_BPF_OPS_LEN(), MemorySegment.ofArray(new short[] {1}))
        .attribute(
            Sys.TCA_BPF_OPS(), MemorySegment.ofArray(new int[] {BPF_RET_K, Sys.TC_ACT_SHOT()}))
        .attribute(
            Sys.TCA_BPF_FLAGS(), MemorySegment.ofArray(new int[] {Sys.TCA_BPF_FLAG_ACT_DIRECT()}));
    NetlinkClient.of(netlink).request(filter.close(options), tried);
  }

  /// Removes the filter if it is there. The qdisc stays, and does nothing without filters.
  public static void remove(Netlink netlink, Link link) {
    NetlinkMessage message = new NetlinkMessage(Sys.RTM_DELTFILTER(), Sys.NLM_F_ACK());
    MemorySegment body =
        MemorySegment.ofArray(new int[] {0, link.index(), 0, CLSACT_INGRESS, PRIORITY << 16});
    message.body(body.byteSize()).copyFrom(body);
    try {
      NetlinkClient.of(netlink).request(message, "let " + link.name() + " receive again");
    } catch (LinuxException e) {
      // EINVAL: the interface has no such qdisc, or that has no filters.
      if (e.errno() != Sys.ENOENT() && e.errno() != Sys.EINVAL()) {
        throw e;
      }
    }
  }
}
