package braid.ssi.announce;

import braid.port.Ethernet;
import braid.port.Frame;

/// What the hosts' own frames show about them, for announcements after a change of member.
///
/// @deprecated a bond announces from its table of stations and does not use this class
@Deprecated
public final class KnownHosts {

  /// Addresses remembered for announcements.
  public static final int ADDRESSES = 64;

  /// Multicast groups remembered, to be joined again.
  public static final int GROUPS = 32;

  final HostTable hosts = new HostTable();
  public final AddressTable addresses = new AddressTable(KnownHosts.ADDRESSES);
  public final GroupTable groups = new GroupTable(KnownHosts.GROUPS);

  public KnownHosts() {}

  /// Reads a frame that a host sends; `type` is its EtherType, 0 when it has none.
  public void from(Frame frame, int type) {
    switch (type) {
      case 0 -> {
        return;
      }
      case Ethernet.TYPE_ARP -> addresses.learn(frame, type);
      case Ethernet.TYPE_IPV4 -> groups.learn(frame, type);
      case Ethernet.TYPE_IPV6, Ethernet.TYPE_VLAN -> {
        addresses.learn(frame, type);
        groups.learn(frame, type);
      }
      default -> {}
    }
    hosts.seen(frame.mac(Ethernet.SOURCE));
  }
}
