package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.TcAction;
import braid.kernel.netlink.TcMessages;

/// Makes all that one interface receives arrive at another one instead, as
///
/// ```
/// tc qdisc add dev FROM ingress
/// tc filter add dev FROM ingress u32 match u32 0 0 action mirred ingress redirect dev TO
/// ```
/// Only `FROM` is changed, and the rule goes with it.
public final class IngressRedirect {

  /// A `struct tc_u32_sel` and one `struct tc_u32_key`.
  private static final int SELECTOR_BYTES = Sys.SIZEOF_tc_u32_sel() + Sys.SIZEOF_tc_u32_key();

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
    netlink.request(TcMessages.qdisc(from.index(), "ingress"), tried);

    NetlinkMessage filter =
        TcMessages.filter(from.index(), TcMessages.INGRESS_HANDLE, PRIORITY, "u32");
    byte[] everyFrame = new byte[SELECTOR_BYTES];
    everyFrame[0] = (byte) Sys.TC_U32_TERMINAL();
    everyFrame[2] = 1; // one key, whose mask is 0
    int options = filter.open(TcMessages.TCA_OPTIONS);
    int actions = filter.attribute(Sys.TCA_U32_SEL(), everyFrame).open(Sys.TCA_U32_ACT());
    TcAction.receiveAt(to.index()).write(filter, FIRST_ACTION);
    netlink.request(filter.close(actions).close(options), tried);
  }
}
