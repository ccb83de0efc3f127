package braid.kernel.net;

import braid.kernel.jextract.Sys;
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
    List<String> altnames) {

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
}
