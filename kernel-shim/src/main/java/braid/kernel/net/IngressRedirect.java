package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import java.lang.foreign.MemorySegment;

/// Makes all that one interface receives arrive at another one instead, as
///
/// ```
/// tc qdisc add dev FROM ingress
/// tc filter add dev FROM ingress u32 match u32 0 0 action mirred ingress redirect dev TO
/// ```
/// Only `FROM` is changed, and the rule goes with it.
public final class IngressRedirect {
  // linux/rtnetlink.h and linux/pkt_sched.h.
  private static final int RTM_NEWQDISC = 36;
  private static final int RTM_NEWTFILTER = 44;
  private static final int TCA_KIND = 1;
  static final int TCA_OPTIONS = 2;
  private static final int TC_H_INGRESS = 0xffff_fff1;
  private static final int INGRESS_HANDLE = 0xffff_0000;

  // linux/pkt_cls.h.
  private static final int TCA_U32_SEL = 5;
  private static final int TCA_U32_ACT = 7;
  private static final int TC_U32_TERMINAL = 1;

  /// A `struct tc_u32_sel` and one `struct tc_u32_key`.
  private static final int SELECTOR_BYTES = 32;

  private static final int PRIORITY = 1;
  private static final int FIRST_ACTION = 1;

  private IngressRedirect() {}

  /// Adds the rule.
  ///
  /// @param from has no ingress qdisc yet
  /// @throws LinuxException when the kernel refuses; it needs `sch_ingress`, `cls_u32` and
  ///     `act_mirred`
  public static void add(Netlink netlink, Link from, Link to) {
    String tried = "redirect " + from.name() + " to " + to.name();
    netlink.request(qdisc(from, "ingress"), tried);

    NetlinkMessage filter = filter(from, INGRESS_HANDLE, PRIORITY, "u32");
    byte[] everyFrame = new byte[SELECTOR_BYTES];
    everyFrame[0] = TC_U32_TERMINAL;
    everyFrame[2] = 1; // one key, whose mask is 0
    int options = filter.open(TCA_OPTIONS);
    int actions = filter.attribute(TCA_U32_SEL, everyFrame).open(TCA_U32_ACT);
    TrafficControl.Action.receiveAt(to).write(filter, FIRST_ACTION);
    netlink.request(filter.close(actions).close(options), tried);
  }

  /// The request for a qdisc of the kind `ingress` or `clsact`.
  static NetlinkMessage qdisc(Link link, String kind) {
    return message(RTM_NEWQDISC, link, INGRESS_HANDLE, TC_H_INGRESS, 0, kind);
  }

  /// The request for a filter of all protocols; its options are to follow.
  static NetlinkMessage filter(Link link, int parent, int priority, String kind) {
    int everyProtocol = Short.reverseBytes((short) Sys.ETH_P_ALL()) & 0xffff;
    return message(RTM_NEWTFILTER, link, 0, parent, priority << 16 | everyProtocol, kind);
  }

  private static NetlinkMessage message(
      int type, Link link, int handle, int parent, int info, String kind) {
    NetlinkMessage message =
        new NetlinkMessage(type, Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL());
    // struct tcmsg: family and padding, ifindex, handle, parent, info.
    MemorySegment body = MemorySegment.ofArray(new int[] {0, link.index(), handle, parent, info});
    message.body(body.byteSize()).copyFrom(body);
    return message.attribute(TCA_KIND, kind);
  }
}
