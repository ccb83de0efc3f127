package braid.kernel.netlink;

import braid.kernel.jextract.Sys;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

/// An action of a tc filter: `mirred`, or `vlan`.
///
/// @param kind       the kernel's name for it
/// @param parameters appends its attributes
public record TcAction(String kind, Consumer<NetlinkMessage> parameters) {

  /// The frame leaves by `target` instead.
  public static TcAction sendOn(int target) {
    return mirred(1, Sys.TC_ACT_STOLEN(), target);
  }

  /// A copy leaves by `target`, and the frame goes on to the next filter.
  public static TcAction copyTo(int target) {
    return mirred(2, Sys.TC_ACT_UNSPEC(), target);
  }

  /// A copy leaves by `target`, and the frame goes on to the next action.
  public static TcAction alsoCopyTo(int target) {
    return mirred(2, Sys.TC_ACT_PIPE(), target);
  }

  /// The frame arrives at `target` instead.
  public static TcAction receiveAt(int target) {
    return mirred(3, Sys.TC_ACT_STOLEN(), target);
  }

  private static TcAction mirred(int direction, int verdict, int target) {
    // struct tc_mirred: index, capab, action, refcnt, bindcnt, eaction, ifindex.
    int[] mirred = {0, 0, verdict, 0, 0, direction, target};
    return new TcAction(
        "mirred", out -> out.attribute(Sys.TCA_MIRRED_PARMS(), MemorySegment.ofArray(mirred)));
  }

  /// The frame gets an 802.1Q tag, and goes on to the next action.
  public static TcAction pushTag(int vlan) {
    MemorySegment id = MemorySegment.ofArray(new short[] {(short) vlan});
    return new TcAction(
        "vlan",
        out -> vlan(out, Sys.TCA_VLAN_ACT_PUSH()).attribute(Sys.TCA_VLAN_PUSH_VLAN_ID(), id));
  }

  /// The frame loses its outer tag, and goes on to the next action.
  public static TcAction popTag() {
    return new TcAction("vlan", out -> vlan(out, Sys.TCA_VLAN_ACT_POP()));
  }

  private static NetlinkMessage vlan(NetlinkMessage out, int edit) {
    // struct tc_vlan: index, capab, action, refcnt, bindcnt, v_action.
    int[] vlan = {0, 0, Sys.TC_ACT_PIPE(), 0, 0, edit};
    return out.attribute(Sys.TCA_VLAN_PARMS(), MemorySegment.ofArray(vlan));
  }

  /// Appends it to an open list of actions.
  ///
  /// @param position in that list, from 1
  public void write(NetlinkMessage out, int position) {
    int action = out.open(position);
    out.attribute(TcMessages.TCA_KIND, kind)
        .nested(Sys.TCA_ACT_OPTIONS(), () -> parameters.accept(out))
        .close(action);
  }
}
