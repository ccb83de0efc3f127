package braid.kernel.filter;

import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.kernel.bpf.Ebpf;
import braid.kernel.bpf.RedirectPrograms;
import braid.kernel.filter.TrafficControl.Hook;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;

/// Passes the frames of a NIC through a TAP for as long as a deadline is renewed. The kernel checks
/// the deadline for each frame, so the NIC sends by itself again whatever happens to this process.
/// What is written to the TAP always arrives at the NIC, and the TAP sends nothing of its own.
///
/// **Thread**: that of the [Netlink]; [#renew] any. **Errors**: [braid.kernel.LinuxException] when
/// the kernel refuses; it needs `sch_ingress`, `cls_bpf`, CAP_NET_ADMIN and CAP_BPF.
public final class LeasedRedirect implements AutoCloseable {
  /// Identifies the filters, also in braid-guest-transparent.service. tc puts others before it.
  private static final int PRIORITY = 65_073;

  // linux/bpf.h and linux/if_link.h
  private static final int MAP_TYPE_ARRAY = 2;
  private static final int MAP_MMAPABLE = 1 << 10;
  private static final int PROGRAM_TYPE_CLASSIFIER = 3;
  private static final int IFLA_XDP = 43;
  private static final int IFLA_XDP_ATTACHED = 2;
  private static final VarHandle DEADLINE = ValueLayout.JAVA_LONG.varHandle();

  private final Netlink netlink;
  private final Link nic;
  private final Link tap;
  private final Mapping deadline;

  /// Adds the filters, in place of those of an earlier process. The deadline has passed at first.
  ///
  /// @param netlink stays the caller's, and outlives this
  public LeasedRedirect(Netlink netlink, Link nic, Link tap) {
    this.netlink = netlink;
    this.nic = nic;
    this.tap = tap;
    try (Fd map = Ebpf.map(MAP_TYPE_ARRAY, Long.BYTES, 1, MAP_MMAPABLE, "make an eBPF map")) {
      put(tap, Hook.EGRESS, RedirectPrograms.dropFrom(tap.mac()));
      put(tap, Hook.INGRESS, RedirectPrograms.receiveAt(nic.index()));
      put(nic, Hook.EGRESS, RedirectPrograms.sendOnUntil(tap.index(), map));
      this.deadline = Mapping.shared(map, 0, Long.BYTES);
    }
  }

  private void put(Link link, Hook hook, long[] instructions) {
    try (Fd program = Ebpf.load(PROGRAM_TYPE_CLASSIFIER, instructions, "load an eBPF program")) {
      TrafficControl control = new TrafficControl(netlink, link);
      control.addQdisc();
      control.put(hook, PRIORITY, program);
    }
  }

  /// What on a NIC rules the redirect out, with the remedy; empty if nothing does.
  public static String obstacle(Netlink netlink, Link nic) {
    TrafficControl control = new TrafficControl(netlink, nic);
    if (control.hasOwnRootQdisc()) {
      return nic.name()
          + " has a root qdisc, which the redirect would skip. Remove it to use Braid's driver";
    }
    if (control.qdisc().equals("ingress")) {
      return nic.name() + " has an 'ingress' qdisc. Use 'clsact' in its place";
    }
    if (control.priorities(Hook.EGRESS).stream().anyMatch(priority -> priority != PRIORITY)) {
      return nic.name()
          + " has another program's tc filter at its egress. Remove it to use Braid's driver";
    }
    return hasXdp(netlink, nic)
        ? nic.name()
            + " has an XDP program, which the redirect would skip. Remove it to use Braid's driver"
        : "";
  }

  private static boolean hasXdp(Netlink netlink, Link link) {
    return NetlinkClient.of(netlink)
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), link.index()),
            "look for an XDP program on " + link.name(),
            ArrayList<Boolean>::new,
            (found, body) -> {
              MemorySegment xdp = NetlinkMessage.find(body.asSlice(ifinfomsg.sizeof()), IFLA_XDP);
              found.add(NetlinkMessage.unsigned(xdp, IFLA_XDP_ATTACHED) != 0);
            })
        .contains(true);
  }

  /// Whether it was made for these interfaces, and no other program has removed a filter.
  public boolean connects(Link presentNic, Link presentTap) {
    return presentNic.index() == nic.index()
        && presentTap.index() == tap.index()
        && presentTap.mac() == tap.mac()
        && new TrafficControl(netlink, nic).has(Hook.EGRESS, PRIORITY)
        && new TrafficControl(netlink, tap).has(Hook.INGRESS, PRIORITY);
  }

  /// Sets the deadline, without a system call. It must not be called after [#close].
  ///
  /// @param nanos of `CLOCK_MONOTONIC`, which is Java's monotonic clock
  public void renew(long nanos) {
    DEADLINE.setVolatile(deadline.segment(), 0L, nanos);
  }

  /// Removes the filter from a NIC, whichever process added it, and then an unused `clsact` qdisc.
  public static void remove(Netlink netlink, Link nic) {
    TrafficControl control = new TrafficControl(netlink, nic);
    if (control.has(Hook.EGRESS, PRIORITY)) {
      control.remove(Hook.EGRESS, PRIORITY);
      control.removeUnusedQdisc();
    }
  }

  /// Leaves the NIC as it was. The TAP keeps its filters, for the frames that are under way.
  @Override
  public void close() {
    renew(0);
    deadline.close();
    remove(netlink, nic);
  }
}
