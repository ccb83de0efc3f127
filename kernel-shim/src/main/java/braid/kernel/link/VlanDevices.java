package braid.kernel.link;

import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;

/// Makes VLAN devices of IEEE 802.1Q.
///
/// Any thread; errors are [braid.kernel.LinuxException].
///
/// @param netlink stays the caller's
public record VlanDevices(Netlink netlink) {

  /// Makes a VLAN device on `lower`, down. The kernel deletes it together with `lower`.
  public void create(String name, Link lower, int vlan) {
    NetlinkMessage out =
        NetlinkMessage.link(
                Sys.RTM_NEWLINK(), Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL(), 0)
            .attribute(Sys.IFLA_IFNAME(), name)
            .attribute(Sys.IFLA_LINK(), lower.index());
    byte[] id = {(byte) vlan, (byte) (vlan >> 8)};
    out.nested(
        Sys.IFLA_LINKINFO(),
        () ->
            out.attribute(Sys.IFLA_INFO_KIND(), "vlan")
                .nested(Sys.IFLA_INFO_DATA(), () -> out.attribute(Sys.IFLA_VLAN_ID(), id)));
    NetlinkClient.of(netlink).request(out, "make VLAN device " + name + " on " + lower.name());
  }
}
