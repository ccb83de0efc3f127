package braid.kernel.net;

import static braid.kernel.netlink.NeighbourMessages.NDA_LLADDR;
import static braid.kernel.netlink.NeighbourMessages.NDA_MASTER;
import static braid.kernel.netlink.NeighbourMessages.NDA_VLAN;
import static braid.kernel.netlink.NeighbourMessages.NDMSG_BYTES;
import static braid.kernel.netlink.NeighbourMessages.NDM_IFINDEX_AT;
import static braid.kernel.netlink.NeighbourMessages.NDM_STATE_AT;
import static braid.kernel.netlink.NeighbourMessages.NUD_PERMANENT;
import static braid.kernel.netlink.NeighbourMessages.NUD_REACHABLE;
import static braid.kernel.netlink.NeighbourMessages.RTM_GETNEIGH;
import static braid.kernel.netlink.NeighbourMessages.RTM_NEWNEIGH;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.netlink.NetlinkMessage;
import braid.port.Ethernet;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The forwarding (FDB) and multicast (MDB) databases of a Linux bridge. Ports are interface
/// indexes; the VLAN is 0 on a bridge that does not filter VLANs.
///
/// Any thread; errors are [braid.kernel.LinuxException].
///
/// @param netlink stays the caller's
/// @param bridge  its interface index
public record BridgeDatabase(Netlink netlink, int bridge) {
  private static final int PORT_MESSAGE_BYTES = Sys.SIZEOF_br_port_msg();
  private static final int MDB_SOURCE = Sys.MDBA_MDB_EATTR_SOURCE();

  private static final int STATIONS_MAX = 65_536;
  private static final int PORT_STATIONS_MAX = 16_384;
  private static final int PORT_STATIONS_LEAST = 256;

  /// A port's own address has an entry in each VLAN.
  private static final int OWN_ENTRIES_MAX = 4096;

  // struct br_mdb_entry
  private static final int VLAN_AT = Sys.OFFSETOF_br_mdb_entry_vid();
  private static final int GROUP_AT = Sys.OFFSETOF_br_mdb_entry_addr();
  private static final int PROTOCOL_AT = Sys.OFFSETOF_br_mdb_entry_addr_proto();
  private static final int ENTRY_BYTES = Sys.SIZEOF_br_mdb_entry();

  /// An address behind a port, in the low 48 bits.
  public record FdbEntry(long mac, int vlan, int port) {}

  /// A multicast group with a listener behind a port, or on the host if that is the bridge itself.
  ///
  /// @param source null for any
  public record MdbEntry(InetAddress group, @Nullable InetAddress source, int vlan, int port) {}

  /// The learned and static entries of some ports. Guests can fill the FDB without limit, so about
  /// 16,384 of each port are read, and 256 of each further one once there are 65,536.
  public List<FdbEntry> stations(Collection<Integer> ports) {
    List<FdbEntry> all = new ArrayList<>();
    Iterator<Integer> left = ports.iterator();
    while (left.hasNext()) {
      // A socket takes no other dump after one that was cut short.
      try (Netlink reader = new Netlink()) {
        boolean whole = true;
        while (whole && left.hasNext()) {
          whole = read(reader, left.next(), all);
        }
      }
    }
    return all;
  }

  private boolean read(Netlink reader, int port, List<FdbEntry> all) {
    int most = all.size() < STATIONS_MAX ? PORT_STATIONS_MAX : PORT_STATIONS_LEAST;
    int end = all.size() + most;
    return reader.read(
        dump(port),
        "read a bridge's FDB",
        most + OWN_ENTRIES_MAX,
        body -> {
          if (all.size() < end) {
            addStation(all, body);
          }
        });
  }

  /// With this body the kernel leaves other ports out.
  private NetlinkMessage dump(int port) {
    return NetlinkMessage.bridgePort(RTM_GETNEIGH, Sys.NLM_F_DUMP(), port)
        .attribute(Sys.IFLA_MASTER(), bridge);
  }

  /// Whether a port has an entry that `bridge fdb add ... master static` makes.
  public boolean hasStaticEntry(int port) {
    boolean[] found = {false};
    netlink.read(
        dump(port),
        "read a bridge's FDB",
        Integer.MAX_VALUE,
        body ->
            found[0] |=
                (body.get(ValueLayout.JAVA_SHORT, NDM_STATE_AT) & Sys.NUD_NOARP()) != 0
                    && NetlinkMessage.unsigned(body.asSlice(NDMSG_BYTES), NDA_MASTER) == bridge);
    return found[0];
  }

  private void addStation(List<FdbEntry> all, MemorySegment body) {
    if ((body.get(ValueLayout.JAVA_SHORT, NDM_STATE_AT) & NUD_PERMANENT) != 0) {
      return;
    }
    MemorySegment attributes = body.asSlice(NDMSG_BYTES);
    if (NetlinkMessage.unsigned(attributes, NDA_MASTER) == bridge) {
      all.add(
          new FdbEntry(
              NetlinkMessage.mac(NetlinkMessage.find(attributes, NDA_LLADDR)),
              NetlinkMessage.unsigned(attributes, NDA_VLAN),
              body.get(ValueLayout.JAVA_INT, NDM_IFINDEX_AT)));
    }
  }

  /// The port behind which one station is; 0 if the FDB does not have the address, or has it as a
  /// port's own. Its cost does not depend on the size of the FDB.
  public int portOf(long mac, int vlan) {
    NetlinkMessage out = new NetlinkMessage(RTM_GETNEIGH, Sys.NLM_F_ACK());
    out.body(NDMSG_BYTES).set(ValueLayout.JAVA_BYTE, 0, (byte) NetlinkMessage.AF_BRIDGE);
    withAddress(out, mac, vlan).attribute(NDA_MASTER, bridge);
    List<FdbEntry> found = new ArrayList<>();
    try {
      netlink.read(out, "read a bridge's FDB", Integer.MAX_VALUE, body -> addStation(found, body));
    } catch (LinuxException e) {
      if (e.errno() != Sys.ENOENT() && e.errno() != Sys.ENODEV()) {
        throw e;
      }
    }
    return found.isEmpty() ? 0 : found.getFirst().port;
  }

  /// Sets an entry as if it had just been learned, unless the bridge learns nothing at that port.
  public void learn(FdbEntry entry) {
    if (!new BridgePorts(netlink).settings(entry.port).learns()) {
      return;
    }
    NetlinkMessage out =
        new NetlinkMessage(
            RTM_NEWNEIGH, Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_REPLACE());
    MemorySegment body = out.body(NDMSG_BYTES);
    body.set(ValueLayout.JAVA_BYTE, 0, (byte) NetlinkMessage.AF_BRIDGE);
    body.set(ValueLayout.JAVA_INT, NDM_IFINDEX_AT, entry.port);
    body.set(ValueLayout.JAVA_SHORT, NDM_STATE_AT, NUD_REACHABLE);
    netlink.request(withAddress(out, entry.mac, entry.vlan), "change a bridge's FDB");
  }

  private static NetlinkMessage withAddress(NetlinkMessage out, long mac, int vlan) {
    MemorySegment address = MemorySegment.ofArray(new byte[6]);
    LoopProbe.putMac(address, 0, mac);
    out.attribute(NDA_LLADDR, address);
    if (vlan != 0) {
      out.attribute(NDA_VLAN, MemorySegment.ofArray(new short[] {(short) vlan}));
    }
    return out;
  }

  /// Dumps the MDBs of all bridges, and lets `add` take entries from each message.
  static List<MdbEntry> groups(Netlink netlink, BiConsumer<List<MdbEntry>, MemorySegment> add) {
    try {
      return netlink.list(
          NetlinkMessage.all(Sys.RTM_GETMDB(), PORT_MESSAGE_BYTES, NetlinkMessage.AF_BRIDGE),
          "read a bridge's MDB",
          ArrayList<MdbEntry>::new,
          add);
    } catch (LinuxException e) {
      if (e.errno() == Sys.EOPNOTSUPP()) {
        return List.of();
      }
      throw e;
    }
  }

  /// Adds the entries of an RTM_NEWMDB or RTM_DELMDB, whichever bridge it is about.
  static void parseGroups(List<MdbEntry> all, MemorySegment body) {
    NetlinkMessage.each(
        NetlinkMessage.find(body.asSlice(PORT_MESSAGE_BYTES), Sys.MDBA_MDB()),
        (_, group) -> NetlinkMessage.each(group, (_, entry) -> addGroup(all, entry)));
  }

  private static void addGroup(List<MdbEntry> all, MemorySegment entry) {
    int protocol = Short.reverseBytes(entry.get(ValueLayout.JAVA_SHORT, PROTOCOL_AT)) & 0xffff;
    if (protocol == Ethernet.TYPE_IPV4 || protocol == Ethernet.TYPE_IPV6) {
      MemorySegment source = NetlinkMessage.find(entry.asSlice(ENTRY_BYTES), MDB_SOURCE);
      all.add(
          new MdbEntry(
              address(entry.asSlice(GROUP_AT, protocol == Ethernet.TYPE_IPV4 ? 4 : 16)),
              source.byteSize() == 0 ? null : address(source),
              entry.get(ValueLayout.JAVA_SHORT, VLAN_AT),
              entry.get(ValueLayout.JAVA_INT, 0)));
    }
  }

  private static InetAddress address(MemorySegment bytes) {
    try {
      return InetAddress.getByAddress(bytes.toArray(ValueLayout.JAVA_BYTE));
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }
}
