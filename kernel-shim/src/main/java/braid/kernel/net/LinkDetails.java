package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.netlink.NetlinkMessage;
import braid.port.Ethernet;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;

/// What rtnetlink tells of one interface beyond a [Link].
///
/// @param spanningTree of a bridge: it runs STP, in the kernel or by a daemon
/// @param vlanType     of a bridge that filters VLANs: the EtherType of their tags; otherwise 0
/// @param vlanId       of a VLAN device; otherwise 0
/// @param packets      sent and received so far
/// @param tapQueues    of a multi-queue TAP: those that a process reads; otherwise 0
/// @param vlanProtocol of a VLAN device: the EtherType of its tags; otherwise 0
/// @param isolated     of a bridge port: it exchanges no frame with another isolated port
public record LinkDetails(
    boolean spanningTree,
    int vlanType,
    int vlanId,
    long packets,
    int tapQueues,
    int vlanProtocol,
    boolean isolated) {

  private static final int IFLA_BR_AGEING_TIME = 4;

  /// With the protocol 802.1Q if it is a VLAN device.
  public LinkDetails(boolean spanningTree, int vlanType, int vlanId, long packets, int tapQueues) {
    this(
        spanningTree,
        vlanType,
        vlanId,
        packets,
        tapQueues,
        vlanId == 0 ? 0 : Ethernet.TYPE_VLAN,
        false);
  }

  /// The same without its count of packets, and with this isolation.
  public LinkDetails settings(boolean isolatedNow) {
    return new LinkDetails(spanningTree, vlanType, vlanId, 0, tapQueues, vlanProtocol, isolatedNow);
  }

  /// Asks the kernel; any thread.
  ///
  /// @throws braid.kernel.LinuxException ENODEV when the interface is gone
  public static LinkDetails of(Netlink netlink, Link link) {
    return netlink
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), link.index()),
            "look at interface " + link.name(),
            ArrayList<LinkDetails>::new,
            (found, body) -> found.add(parse(link.kind(), body.asSlice(ifinfomsg.sizeof()))))
        .getFirst();
  }

  /// The VLAN that a bridge gives to a new port; 0 for none. Any thread.
  public static int defaultPvid(Netlink netlink, Link bridge) {
    return bridgeSetting(netlink, bridge, Sys.IFLA_BR_VLAN_DEFAULT_PVID());
  }

  /// Whether a bridge has no ageing time, and so floods all frames like a hub. Any thread.
  public static boolean isHub(Netlink netlink, Link bridge) {
    return bridgeSetting(netlink, bridge, IFLA_BR_AGEING_TIME) == 0;
  }

  private static int bridgeSetting(Netlink netlink, Link bridge, int attribute) {
    return netlink
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), bridge.index()),
            "look at bridge " + bridge.name(),
            ArrayList<Integer>::new,
            (found, body) ->
                found.add(
                    NetlinkMessage.unsigned(data(body.asSlice(ifinfomsg.sizeof())), attribute)))
        .getFirst();
  }

  private static MemorySegment data(MemorySegment attributes) {
    return NetlinkMessage.find(
        NetlinkMessage.find(attributes, Sys.IFLA_LINKINFO()), Sys.IFLA_INFO_DATA());
  }

  static LinkDetails parse(String kind, MemorySegment attributes) {
    MemorySegment data = data(attributes);
    MemorySegment counts = NetlinkMessage.find(attributes, Sys.IFLA_STATS64());
    boolean bridge = kind.equals("bridge");
    boolean filters = bridge && NetlinkMessage.unsigned(data, Sys.IFLA_BR_VLAN_FILTERING()) != 0;
    return new LinkDetails(
        bridge && NetlinkMessage.unsigned(data, Sys.IFLA_BR_STP_STATE()) != 0,
        filters
            ? Integer.reverseBytes(NetlinkMessage.unsigned(data, Sys.IFLA_BR_VLAN_PROTOCOL()))
                >>> 16
            : 0,
        kind.equals("vlan") ? NetlinkMessage.unsigned(data, Sys.IFLA_VLAN_ID()) : 0,
        counts.get(ValueLayout.JAVA_LONG_UNALIGNED, 0)
            + counts.get(ValueLayout.JAVA_LONG_UNALIGNED, Long.BYTES),
        kind.equals("tun") ? NetlinkMessage.unsigned(data, Sys.IFLA_TUN_NUM_QUEUES()) : 0,
        kind.equals("vlan")
            ? Integer.reverseBytes(NetlinkMessage.unsigned(data, Sys.IFLA_VLAN_PROTOCOL())) >>> 16
            : 0,
        PortSettings.ofLink(attributes).isolated(false));
  }
}
