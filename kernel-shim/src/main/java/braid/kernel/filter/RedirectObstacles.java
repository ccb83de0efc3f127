package braid.kernel.filter;

import braid.kernel.bpf.Ebpf;
import braid.kernel.filter.TrafficControl.Hook;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.util.Locale;

/// Checks that no other program uses a kernel hook that a [LeasedRedirect] skips, adds or shares.
/// What such a program does is irrelevant, because it may treat each frame differently.
///
/// The NIC's ingress filters and netfilter hooks run on both paths. The TAP's netfilter hooks run
/// on neither, because the kernel skips them for frames that tc redirects.
///
/// **Thread**: that of the [Netlink]. **Errors**: [braid.kernel.LinuxException].
public final class RedirectObstacles {

  private RedirectObstacles() {}

  /// What rules the redirect out, with the remedy; empty if nothing does.
  public static String find(Netlink netlink, Link nic, Link tap) {
    String onNic = findOn(netlink, nic, Hook.EGRESS);
    return onNic.isEmpty() ? findOn(netlink, tap, Hook.INGRESS, Hook.EGRESS) : onNic;
  }

  private static String findOn(Netlink netlink, Link link, Hook... hooks) {
    TrafficControl control = new TrafficControl(netlink, link);
    if ((control.hasOwnRootQdisc() && !control.hasNoQueue()) || control.hasRootFilter()) {
      return describe(link, "a configured root qdisc");
    }
    if (control.qdisc().equals("ingress")) {
      return link.name() + " has an 'ingress' qdisc. Use 'clsact' in its place";
    }
    for (Hook hook : hooks) {
      String place = " at its " + hook.name().toLowerCase(Locale.ROOT);
      if (control.hasOtherFilter(hook, LeasedRedirect.PRIORITY)) {
        return describe(link, "another program's tc filter" + place);
      }
      if (Ebpf.hasTcxProgram(link.index(), hook == Hook.INGRESS)) {
        return describe(link, "a tcx program" + place);
      }
    }
    return PortPrograms.hasXdp(netlink, link.index(), link.name())
        ? describe(link, "an XDP program")
        : "";
  }

  private static String describe(Link link, String obstacle) {
    return link.name() + " has " + obstacle + ". Remove it to use Braid's driver";
  }
}
