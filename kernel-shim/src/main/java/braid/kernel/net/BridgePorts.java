package braid.kernel.net;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.netlink.NetlinkMessage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads and changes the settings of Linux bridge ports. Ports are interface indexes.
///
/// Any thread; errors are [braid.kernel.LinuxException].
///
/// @param netlink stays the caller's
public record BridgePorts(Netlink netlink) {
  private static final int VLANS_COMPRESSED = Sys.RTEXT_FILTER_BRVLAN_COMPRESSED();
  private static final int VLAN_INFO = Sys.IFLA_BRIDGE_VLAN_INFO();
  private static final int PVID = Sys.BRIDGE_VLAN_INFO_PVID();
  private static final int UNTAGGED = Sys.BRIDGE_VLAN_INFO_UNTAGGED();
  private static final int RANGE_BEGIN = Sys.BRIDGE_VLAN_INFO_RANGE_BEGIN();
  private static final int RANGE_END = Sys.BRIDGE_VLAN_INFO_RANGE_END();
  private static final int FLUSH = Sys.IFLA_BRPORT_FLUSH();
  private static final int MULTICAST_ROUTER = Sys.IFLA_BRPORT_MULTICAST_ROUTER();
  private static final byte ROUTER_BY_QUERY = (byte) Sys.MDB_RTR_TYPE_TEMP_QUERY();
  private static final byte TEMPORARY_ROUTER = (byte) Sys.MDB_RTR_TYPE_TEMP();

  /// A range of VLANs that a port is a member of.
  ///
  /// @param pvid     untagged frames that arrive belong to it
  /// @param untagged its frames leave without a tag
  public record Vlans(int first, int last, boolean pvid, boolean untagged) {
    /// Whether `vlan` is in the range.
    public boolean contains(int vlan) {
      return first <= vlan && vlan <= last;
    }
  }

  /// Removes the addresses that the bridge has learned at a port.
  public void flush(int port) {
    NetlinkMessage out = NetlinkMessage.bridgePort(Sys.RTM_SETLINK(), Sys.NLM_F_ACK(), port);
    netlink.request(
        out.nested(Sys.IFLA_PROTINFO(), () -> out.attribute(FLUSH, new byte[0])),
        "flush bridge port " + port);
  }

  /// The settings of a port; [PortSettings#UNKNOWN] if it is in no bridge.
  public PortSettings settings(int port) {
    return netlink
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), port),
            "look at bridge port " + port,
            ArrayList<PortSettings>::new,
            (found, body) -> found.add(PortSettings.ofLink(body.asSlice(ifinfomsg.sizeof()))))
        .getFirst();
  }

  /// Changes those settings of a port that are known.
  public void set(int port, PortSettings settings) {
    NetlinkMessage out = NetlinkMessage.bridgePort(Sys.RTM_SETLINK(), Sys.NLM_F_ACK(), port);
    netlink.request(
        out.nested(Sys.IFLA_PROTINFO(), () -> settings.write(out)), "change bridge port " + port);
  }

  /// Makes a port a multicast router port as if a query had just arrived there. The kernel ends
  /// that by itself after the bridge's querier interval, 255 s by default. A port that is
  /// configured as always or never a router port stays so.
  public void expectMulticastRouter(int port) {
    int mode = settings(port).values().getOrDefault(MULTICAST_ROUTER, 0);
    if (mode == ROUTER_BY_QUERY || mode == TEMPORARY_ROUTER) {
      NetlinkMessage out = NetlinkMessage.bridgePort(Sys.RTM_SETLINK(), Sys.NLM_F_ACK(), port);
      netlink.request(
          out.nested(
              Sys.IFLA_PROTINFO(),
              () -> out.attribute(MULTICAST_ROUTER, new byte[] {TEMPORARY_ROUTER})),
          "make bridge port " + port + " a multicast router port");
    }
  }

  /// The VLANs of all ports and bridges that have any, in ascending order.
  public Map<Integer, List<Vlans>> vlans() {
    return netlink.list(
        NetlinkMessage.bridgePort(Sys.RTM_GETLINK(), Sys.NLM_F_DUMP(), 0)
            .attribute(Sys.IFLA_EXT_MASK(), VLANS_COMPRESSED),
        "list VLANs of bridges",
        HashMap<Integer, List<Vlans>>::new,
        (all, body) ->
            NetlinkMessage.each(
                NetlinkMessage.find(body.asSlice(ifinfomsg.sizeof()), Sys.IFLA_AF_SPEC()),
                (type, value) -> {
                  if (type == VLAN_INFO) {
                    add(
                        all.computeIfAbsent(ifinfomsg.ifi_index(body), _ -> new ArrayList<>()),
                        NetlinkMessage.number(value, 0));
                  }
                }));
  }

  /// @param info a `struct bridge_vlan_info`: 16 bits of flags, then the VLAN
  private static void add(List<Vlans> ranges, int info) {
    int vlan = info >>> 16;
    int first = (info & RANGE_END) != 0 ? ranges.removeLast().first : vlan;
    ranges.add(new Vlans(first, vlan, (info & PVID) != 0, (info & UNTAGGED) != 0));
  }

  /// Gives each of `ports` exactly the VLANs of the port `model`. Those that stay are not
  /// interrupted.
  ///
  /// @return whether a port lacked one
  public boolean copyVlans(int model, List<Integer> ports) {
    Map<Integer, List<Vlans>> all = vlans();
    List<Vlans> wanted = all.get(model);
    if (wanted == null) {
      return false; // it has just left the bridge, and the others carry its traffic now
    }
    return setVlans(wanted, ports, all);
  }

  /// As [#copyVlans], with these VLANs.
  public boolean setVlans(List<Vlans> wanted, List<Integer> ports) {
    return setVlans(wanted, ports, vlans());
  }

  private boolean setVlans(List<Vlans> wanted, List<Integer> ports, Map<Integer, List<Vlans>> all) {
    for (int port : ports) {
      List<Vlans> present = all.getOrDefault(port, List.of());
      wanted.stream()
          .filter(range -> !present.contains(range))
          .forEach(range -> change(Sys.RTM_SETLINK(), port, range));
      BitSet surplus = new BitSet();
      present.forEach(range -> surplus.set(range.first, range.last + 1));
      wanted.forEach(range -> surplus.clear(range.first, range.last + 1));
      surplus.stream()
          .forEach(vlan -> change(Sys.RTM_DELLINK(), port, new Vlans(vlan, vlan, false, false)));
    }
    return ports.stream().anyMatch(port -> !all.getOrDefault(port, List.of()).containsAll(wanted));
  }

  private void change(int type, int port, Vlans range) {
    NetlinkMessage out = NetlinkMessage.bridgePort(type, Sys.NLM_F_ACK(), port);
    int flags = (range.pvid ? PVID : 0) | (range.untagged ? UNTAGGED : 0);
    int list = out.open(Sys.IFLA_AF_SPEC());
    if (range.first == range.last) {
      out.attribute(VLAN_INFO, range.first << 16 | flags);
    } else {
      out.attribute(VLAN_INFO, range.first << 16 | flags | RANGE_BEGIN);
      out.attribute(VLAN_INFO, range.last << 16 | flags | RANGE_END);
    }
    netlink.request(out.close(list), "set VLANs of bridge port " + port);
  }
}
