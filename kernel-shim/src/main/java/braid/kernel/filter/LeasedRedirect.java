package braid.kernel.filter;

import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.kernel.bpf.Ebpf;
import braid.kernel.bpf.RedirectPrograms;
import braid.kernel.filter.TrafficControl.Hook;
import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.sys.Linux;
import braid.port.Frame;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/// Passes the frames of a NIC through a TAP for as long as a deadline is renewed. The kernel checks
/// the deadline for each frame, so the NIC sends by itself again whatever happens to this process.
/// What is written to the TAP always arrives at the NIC, and the TAP sends nothing of its own.
///
/// **Thread**: that of the [Netlink]; [#renew] any. **Errors**: [braid.kernel.LinuxException] when
/// the kernel refuses; it needs `sch_ingress`, `cls_bpf`, CAP_NET_ADMIN and CAP_BPF.
public final class LeasedRedirect implements AutoCloseable {
  /// Identifies the filters, also in braid-guest-transparent.service. tc puts others before it.
  static final int PRIORITY = 65_073;

  private static final int MAP_TYPE_ARRAY = Sys.BPF_MAP_TYPE_ARRAY();
  private static final int MAP_MMAPABLE = Sys.BPF_F_MMAPABLE();
  private static final int PROGRAM_TYPE_CLASSIFIER = Sys.BPF_PROG_TYPE_SCHED_CLS();
  private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

  private final Netlink netlink;
  private final Link nic;
  private final Link tap;
  private final Mapping state;

  /// Adds the filters, in place of those of an earlier process. The deadline has passed at first.
  ///
  /// @param netlink stays the caller's, and outlives this
  public LeasedRedirect(Netlink netlink, Link nic, Link tap) {
    this.netlink = netlink;
    this.nic = nic;
    this.tap = tap;
    new TrafficControl(netlink, tap).setNoQueue();
    try (Fd map =
        Ebpf.map(
            MAP_TYPE_ARRAY, RedirectPrograms.VALUE_BYTES, 1, MAP_MMAPABLE, "make an eBPF map")) {
      put(tap, Hook.EGRESS, RedirectPrograms.dropFrom(tap.mac()));
      put(tap, Hook.INGRESS, RedirectPrograms.receiveAt(nic.index(), map));
      put(nic, Hook.EGRESS, RedirectPrograms.sendOnUntil(tap.index(), map));
      this.state = Mapping.shared(map, 0, RedirectPrograms.VALUE_BYTES);
    }
  }

  private void put(Link link, Hook hook, long[] instructions) {
    try (Fd program = Ebpf.load(PROGRAM_TYPE_CLASSIFIER, instructions, "load an eBPF program")) {
      TrafficControl control = new TrafficControl(netlink, link);
      control.addQdisc();
      control.put(hook, PRIORITY, program);
    }
  }

  /// Writes a probe to the TAP. A failure shows only in [#takeProbe].
  ///
  /// @param probe is marked with [RedirectPrograms#PROBE], has no pieces, and stays the caller's
  public static void writeProbe(Tap file, Frame probe) {
    Linux.write(file.writeFd(), probe.base(), Frame.HEADER_BYTES + (long) probe.headLength());
  }

  /// Whether a probe from the TAP has reached the redirect to the NIC since the last call.
  public boolean takeProbe() {
    return (long) LONG.getAndSet(state.segment(), (long) RedirectPrograms.PROBE_RECEIVED, 0L) != 0;
  }

  /// Whether it was made for these interfaces, and no other program has removed a part of it.
  public boolean connects(Link presentNic, Link presentTap) {
    return presentNic.index() == nic.index()
        && presentTap.index() == tap.index()
        && presentTap.mac() == tap.mac()
        && new TrafficControl(netlink, tap).hasNoQueue()
        && new TrafficControl(netlink, nic).has(Hook.EGRESS, PRIORITY)
        && new TrafficControl(netlink, tap).has(Hook.EGRESS, PRIORITY)
        && new TrafficControl(netlink, tap).has(Hook.INGRESS, PRIORITY);
  }

  /// Sets whether the NIC sends the frames for which the TAP has no room, which slows their sender
  /// down. Otherwise, and at first, the TAP drops them.
  public void overflowToNic(boolean on) {
    LONG.setVolatile(state.segment(), (long) RedirectPrograms.OVERFLOW, on ? 1L : 0L);
  }

  /// Sets the deadline, without a system call. It must not be called after [#close].
  ///
  /// @param nanos of `CLOCK_MONOTONIC`, which is Java's monotonic clock
  public void renew(long nanos) {
    LONG.setVolatile(state.segment(), (long) RedirectPrograms.DEADLINE, nanos);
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
    state.close();
    remove(netlink, nic);
  }
}
