package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// A network interface as rtnetlink describes it.
///
/// @param index   the kernel's number, unique in its network namespace
/// @param name    for instance `eth0`
/// @param flags   IFF_* bits
/// @param mac     hardware address in the low 48 bits, 0 when it has none
/// @param mtu     bytes of payload
/// @param master  index of the bridge or bond it belongs to, 0 for none
/// @param kind    `bridge`, `veth`, `tun`…, empty for hardware
/// @param carrier the interface is up and has a link
/// @param lower    index of the interface below it (of a VLAN or macvlan), 0 for none; a veth's is
///                 its peer's, perhaps in another network namespace
/// @param altnames its other names, as `ip link property add` gives them
/// @param permanentMac the address that its hardware came with, 0 when it has none
public record Link(
    int index,
    String name,
    int flags,
    long mac,
    int mtu,
    int master,
    String kind,
    boolean carrier,
    int lower,
    List<String> altnames,
    long permanentMac) {
  /// An interface without a permanent address.
  public Link(
      int index,
      String name,
      int flags,
      long mac,
      int mtu,
      int master,
      String kind,
      boolean carrier,
      int lower,
      List<String> altnames) {
    this(index, name, flags, mac, mtu, master, kind, carrier, lower, altnames, 0);
  }

  /// An interface without a lower one and with one name.
  public Link(
      int index,
      String name,
      int flags,
      long mac,
      int mtu,
      int master,
      String kind,
      boolean carrier) {
    this(index, name, flags, mac, mtu, master, kind, carrier, 0, List.of());
  }

  /// It has an Ethernet address; loopback, layer-3 tunnels and InfiniBand have none.
  public boolean ethernet() {
    return mac != 0;
  }

  /// It is set up (`ip link set up`).
  public boolean up() {
    return (flags & Sys.IFF_UP()) != 0;
  }

  /// Asks the kernel whether generic receive offload is on (`ethtool -K NAME gro`), in the network
  /// namespace of the calling thread. The answer is false if the interface is gone.
  public boolean groEnabled() {
    try {
      return DriverSettings.gro(name);
    } catch (LinuxException _) {
      return false;
    }
  }

  /// Reads an RTM_NEWLINK or RTM_DELLINK.
  ///
  /// @param body what follows the netlink header
  static Link parse(MemorySegment body) {
    MemorySegment attributes = body.asSlice(ifinfomsg.sizeof());
    int flags = ifinfomsg.ifi_flags(body);
    MemorySegment info = NetlinkMessage.find(attributes, Sys.IFLA_LINKINFO());
    return new Link(
        ifinfomsg.ifi_index(body),
        NetlinkMessage.string(NetlinkMessage.find(attributes, Sys.IFLA_IFNAME())),
        flags,
        NetlinkMessage.mac(NetlinkMessage.find(attributes, Sys.IFLA_ADDRESS())),
        NetlinkMessage.number(NetlinkMessage.find(attributes, Sys.IFLA_MTU()), 0),
        NetlinkMessage.number(NetlinkMessage.find(attributes, Sys.IFLA_MASTER()), 0),
        NetlinkMessage.string(NetlinkMessage.find(info, Sys.IFLA_INFO_KIND())),
        (flags & Sys.IFF_LOWER_UP()) != 0,
        NetlinkMessage.number(NetlinkMessage.find(attributes, Sys.IFLA_LINK()), 0),
        parseAltnames(NetlinkMessage.find(attributes, Sys.IFLA_PROP_LIST())),
        NetlinkMessage.mac(NetlinkMessage.find(attributes, Sys.IFLA_PERM_ADDRESS())));
  }

  private static List<String> parseAltnames(MemorySegment properties) {
    if (properties.byteSize() == 0) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    NetlinkMessage.each(
        properties,
        (type, value) -> {
          if (type == Sys.IFLA_ALT_IFNAME()) {
            names.add(NetlinkMessage.string(value));
          }
        });
    return List.copyOf(names);
  }
}
