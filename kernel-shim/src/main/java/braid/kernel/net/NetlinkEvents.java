package braid.kernel.net;

import static braid.kernel.netlink.NeighbourMessages.NDA_DST;
import static braid.kernel.netlink.NeighbourMessages.NDA_LLADDR;
import static braid.kernel.netlink.NeighbourMessages.NDA_MASTER;
import static braid.kernel.netlink.NeighbourMessages.NDA_VLAN;
import static braid.kernel.netlink.NeighbourMessages.NDMSG_BYTES;
import static braid.kernel.netlink.NeighbourMessages.NDM_IFINDEX_AT;
import static braid.kernel.netlink.NeighbourMessages.RTM_DELNEIGH;
import static braid.kernel.netlink.NeighbourMessages.RTM_GETNEIGH;
import static braid.kernel.netlink.NeighbourMessages.RTM_NEWNEIGH;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Receives rtnetlink's notifications about interfaces, addresses, default routes, ARP entries,
/// traffic control and the databases of bridges, in the network namespace of the thread that opened
/// it.
///
/// The kernel queues a notification before the call that caused it returns. So a caller that
/// changes an interface and then calls [#drain] sees its own change. There are three exceptions: a
/// change of carrier may be reported a second late, an altname of an interface that is down is not
/// reported, and neither are the IPv4 routes that go with an address or an interface.
///
/// One thread at a time; errors are [braid.kernel.LinuxException].
public final class NetlinkEvents implements AutoCloseable {
  /// Takes the notifications, in the order of the changes.
  public interface Listener {
    /// An interface appeared, may have changed, or is gone.
    void link(Link link, LinkDetails details, boolean present);

    /// A setting of a bridge port has changed, such as its VLANs.
    ///
    /// @param settings those that the kernel has told; a NIC's own switch tells only a few
    void bridgePort(int index, PortSettings settings);

    /// Some qdisc was added or removed, or some tc filter was removed or added before a node's.
    void trafficControl();

    /// An IP address was added, changed or removed.
    void address(IpAddress address, boolean present);

    /// Some default route was added, changed or removed.
    void defaultRoute();

    /// An ARP entry has changed.
    ///
    /// @param link    the index of its interface
    /// @param address the IPv4 address, with its first byte in the highest bits
    /// @param mac     0 if the entry is gone or unresolved
    void neighbour(int link, int address, long mac);

    /// A bridge has learned, moved or removed an FDB entry that is not permanent.
    ///
    /// @param bridge its interface index
    void station(int bridge, BridgeDatabase.FdbEntry entry, boolean present);

    /// A bridge has added or removed an MDB entry.
    void group(BridgeDatabase.MdbEntry entry, boolean present);
  }

  static final int RTM_NEWTFILTER = Sys.RTM_NEWTFILTER();

  /// `RTNLGRP_` LINK, NEIGH, TC, IPV4_IFADDR, IPV4_ROUTE, IPV6_IFADDR, IPV6_ROUTE and MDB.
  private static final List<Integer> GROUPS = List.of(1, 3, 4, 5, 7, 9, 11, 26);

  /// More than the socket's queue holds, so a drain ends even while notifications keep coming.
  private static final int DATAGRAMS_MAX = 16_384;

  private final NetlinkSocket socket =
      new NetlinkSocket(GROUPS.stream().mapToInt(group -> 1 << (group - 1)).sum());

  /// Starts to collect notifications.
  public NetlinkEvents() {
    try {
      NetlinkEventFilter.attach(socket.fd());
    } catch (RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /// A descriptor that is readable while notifications wait. It stays owned by this object.
  public Fd fd() {
    return socket.fd();
  }

  /// Passes on the notifications that wait, without blocking.
  ///
  /// @return false if the kernel has dropped some, so that the state must be read again
  public boolean drain(Listener listener) {
    NetlinkSocket.Receiver receiver = (header, body) -> dispatch(listener, header, body);
    boolean complete = true;
    for (int i = 0; i < DATAGRAMS_MAX; i++) {
      long result = socket.receive(receiver, Sys.MSG_DONTWAIT());
      if (result == -Sys.EAGAIN()) {
        break;
      }
      complete &= result != -Sys.ENOBUFS();
    }
    return complete;
  }

  /// Reports all present interfaces, addresses and MDB entries as if they had just appeared. An FDB
  /// can take seconds to read, so that is left to [BridgeDatabase#stations].
  public static void dump(Netlink netlink, Listener listener) {
    netlink
        .list(
            NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_DUMP(), 0),
            "list interfaces",
            ArrayList<Map.Entry<Link, LinkDetails>>::new,
            (all, body) -> all.add(parseLink(body)))
        .forEach(link -> listener.link(link.getKey(), link.getValue(), true));
    netlink.addresses().forEach(address -> listener.address(address, true));
    BridgeDatabase.groups(netlink, BridgeDatabase::parseGroups)
        .forEach(entry -> listener.group(entry, true));
  }

  /// Reports all present ARP entries.
  public static void dumpNeighbours(Netlink netlink, Listener listener) {
    netlink.read(
        NetlinkMessage.all(RTM_GETNEIGH, NDMSG_BYTES, Sys.AF_INET()),
        "list ARP entries",
        Integer.MAX_VALUE,
        body -> neighbour(listener, body, true));
  }

  private static void dispatch(Listener listener, MemorySegment header, MemorySegment body) {
    int type = nlmsghdr.nlmsg_type(header) & 0xffff;
    if (type == Sys.RTM_NEWLINK() || type == Sys.RTM_DELLINK()) {
      if (ifinfomsg.ifi_family(body) == NetlinkMessage.AF_BRIDGE) {
        MemorySegment port =
            NetlinkMessage.find(body.asSlice(ifinfomsg.sizeof()), Sys.IFLA_PROTINFO());
        listener.bridgePort(ifinfomsg.ifi_index(body), PortSettings.parse(port));
      } else if (ifinfomsg.ifi_family(body) == 0) {
        Map.Entry<Link, LinkDetails> link = parseLink(body);
        listener.link(link.getKey(), link.getValue(), type == Sys.RTM_NEWLINK());
      }
    } else if (type == Sys.RTM_NEWADDR() || type == Sys.RTM_DELADDR()) {
      listener.address(IpAddress.parse(body), type == Sys.RTM_NEWADDR());
    } else if (type == Sys.RTM_NEWROUTE() || type == Sys.RTM_DELROUTE()) {
      listener.defaultRoute();
    } else if (type == RTM_NEWNEIGH || type == RTM_DELNEIGH) {
      neighbour(listener, body, type == RTM_NEWNEIGH);
    } else if (type == Sys.RTM_NEWQDISC()
        || type == Sys.RTM_DELQDISC()
        || type == RTM_NEWTFILTER
        || type == Sys.RTM_DELTFILTER()) {
      listener.trafficControl();
    } else if (type == Sys.RTM_NEWMDB() || type == Sys.RTM_DELMDB()) {
      List<BridgeDatabase.MdbEntry> entries = new ArrayList<>();
      BridgeDatabase.parseGroups(entries, body);
      entries.forEach(entry -> listener.group(entry, type == Sys.RTM_NEWMDB()));
    }
  }

  private static Map.Entry<Link, LinkDetails> parseLink(MemorySegment body) {
    Link link = Link.parse(body);
    return Map.entry(link, LinkDetails.parse(link.kind(), body.asSlice(ifinfomsg.sizeof())));
  }

  private static void neighbour(Listener listener, MemorySegment body, boolean present) {
    MemorySegment attributes = body.asSlice(NDMSG_BYTES);
    int link = body.get(ValueLayout.JAVA_INT, NDM_IFINDEX_AT);
    long mac = NetlinkMessage.mac(NetlinkMessage.find(attributes, NDA_LLADDR));
    if (body.get(ValueLayout.JAVA_BYTE, 0) == Sys.AF_INET()) {
      int address = Integer.reverseBytes(NetlinkMessage.unsigned(attributes, NDA_DST));
      listener.neighbour(link, address, present ? mac : 0);
      return;
    }
    // Entries without a master belong to a device's own table, such as that of a VXLAN.
    int bridge = NetlinkMessage.unsigned(attributes, NDA_MASTER);
    if (bridge != 0) {
      int vlan = NetlinkMessage.unsigned(attributes, NDA_VLAN);
      listener.station(bridge, new BridgeDatabase.FdbEntry(mac, vlan, link), present);
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
