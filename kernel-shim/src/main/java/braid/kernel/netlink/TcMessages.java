package braid.kernel.netlink;

import braid.kernel.jextract.Sys;
import java.lang.foreign.MemorySegment;

/// The requests that create a qdisc or a tc filter for received frames. Interfaces are given by
/// their index.
public final class TcMessages {
  /// The first priority of a node's filters on a shared interface. It is below 32768, so that the
  /// kernel puts a filter without a priority behind them.
  public static final int FIRST_PRIORITY = 7_001;

  /// The attribute that holds the options of a filter.
  public static final int TCA_OPTIONS = Sys.TCA_OPTIONS();

  /// The handle of the qdisc that [#qdisc] creates.
  public static final int INGRESS_HANDLE = Sys.TC_H_INGRESS() & Sys.TC_H_MAJ_MASK();

  static final int TCA_KIND = Sys.TCA_KIND();

  private TcMessages() {}

  /// The request for a qdisc of the kind `ingress` or `clsact`.
  public static NetlinkMessage qdisc(int link, String kind) {
    return message(Sys.RTM_NEWQDISC(), link, INGRESS_HANDLE, Sys.TC_H_INGRESS(), 0, kind);
  }

  /// The request for a filter of all protocols; its options are to follow.
  public static NetlinkMessage filter(int link, int parent, int priority, String kind) {
    int everyProtocol = Short.reverseBytes((short) Sys.ETH_P_ALL()) & 0xffff;
    return message(Sys.RTM_NEWTFILTER(), link, 0, parent, priority << 16 | everyProtocol, kind);
  }

  private static NetlinkMessage message(
      int type, int link, int handle, int parent, int info, String kind) {
    NetlinkMessage message =
        new NetlinkMessage(type, Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL());
    // struct tcmsg: family and padding, ifindex, handle, parent, info.
    MemorySegment body = MemorySegment.ofArray(new int[] {0, link, handle, parent, info});
    message.body(body.byteSize()).copyFrom(body);
    return message.attribute(TCA_KIND, kind);
  }
}
