package braid.kernel.filter;

import braid.kernel.LinuxException;
import braid.kernel.bpf.Ebpf;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Optional;

/// What other programs have attached to one interface that can decide about its frames.
///
/// @param tc    a tcx program, or a tc filter that does more than choose a class
/// @param xdp   an XDP program
/// @param group the interface's group, by which nftables can select it
public record PortPrograms(boolean tc, boolean xdp, int group) {
  /// Reads them; any thread.
  ///
  /// @param name for messages
  /// @return empty if the interface is gone
  /// @throws LinuxException when the kernel refuses
  public static Optional<PortPrograms> of(Netlink netlink, int index, String name) {
    try {
      boolean tc = new TrafficControl(netlink, index, name).hasActingFilter() || hasTcx(index);
      MemorySegment link = attributes(netlink, index, name);
      return Optional.of(
          new PortPrograms(tc, hasXdp(link), NetlinkMessage.unsigned(link, Sys.IFLA_GROUP())));
    } catch (LinuxException e) {
      if (e.errno() == Sys.ENODEV()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static boolean hasXdp(Netlink netlink, int index, String name) {
    return hasXdp(attributes(netlink, index, name));
  }

  private static boolean hasXdp(MemorySegment link) {
    MemorySegment xdp = NetlinkMessage.find(link, Sys.IFLA_XDP());
    return NetlinkMessage.unsigned(xdp, Sys.IFLA_XDP_ATTACHED()) != 0;
  }

  private static MemorySegment attributes(Netlink netlink, int index, String name) {
    return NetlinkClient.of(netlink)
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), index),
            "look for programs on " + name,
            ArrayList<MemorySegment>::new,
            (found, body) ->
                found.add(
                    MemorySegment.ofArray(
                        body.asSlice(ifinfomsg.sizeof()).toArray(ValueLayout.JAVA_BYTE))))
        .getFirst();
  }

  /// Whether an interface has a tcx program; false if it is gone. Any thread.
  ///
  /// @throws LinuxException when the kernel refuses
  public static boolean hasTcx(int index) {
    try {
      return Ebpf.hasTcxProgram(index, true) || Ebpf.hasTcxProgram(index, false);
    } catch (LinuxException e) {
      // A container's filter of system calls refuses bpf(2). If that counted, none would be
      // protected.
      if (e.errno() == Sys.EPERM() || e.errno() == Sys.ENODEV()) {
        return false;
      }
      throw e;
    }
  }
}
