package braid.kernel.netlink;

import java.lang.foreign.MemorySegment;

/// A `mirred` action.
///
/// @param kind    the kernel's `eaction`
/// @param verdict what happens to the frame afterwards
/// @param target  the index of an interface
public record TcAction(int kind, int verdict, int target) {
  // linux/pkt_cls.h and linux/tc_act/tc_mirred.h
  private static final int TCA_ACT_OPTIONS = 2;
  private static final int TCA_MIRRED_PARMS = 2;
  private static final int TC_ACT_UNSPEC = -1;
  private static final int TC_ACT_PIPE = 3;
  private static final int TC_ACT_STOLEN = 4;

  /// The frame leaves by `target` instead.
  public static TcAction sendOn(int target) {
    return new TcAction(1, TC_ACT_STOLEN, target);
  }

  /// A copy leaves by `target`, and the frame goes on to the next filter.
  public static TcAction copyTo(int target) {
    return new TcAction(2, TC_ACT_UNSPEC, target);
  }

  /// A copy leaves by `target`, and the frame goes on to the next action.
  public static TcAction alsoCopyTo(int target) {
    return new TcAction(2, TC_ACT_PIPE, target);
  }

  /// The frame arrives at `target` instead.
  public static TcAction receiveAt(int target) {
    return new TcAction(3, TC_ACT_STOLEN, target);
  }

  /// Appends it to an open list of actions.
  ///
  /// @param position in that list, from 1
  public void write(NetlinkMessage out, int position) {
    // struct tc_mirred: index, capab, action, refcnt, bindcnt, eaction, ifindex.
    int[] mirred = {0, 0, verdict, 0, 0, kind, target};
    int action = out.open(position);
    out.attribute(TcMessages.TCA_KIND, "mirred")
        .nested(
            TCA_ACT_OPTIONS, () -> out.attribute(TCA_MIRRED_PARMS, MemorySegment.ofArray(mirred)))
        .close(action);
  }
}
