package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifaddrmsg;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.jextract.rtmsg;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Lists and changes network interfaces by rtnetlink, in the network namespace of the thread that
/// opened it.
///
/// Any thread; one request at a time. Every change is acknowledged by the kernel before the method
/// returns, and an error carries the kernel's own words.
@SuppressWarnings("exports") // The superclass has no member that another module can use.
public final class Netlink extends NetlinkClient.Owner implements AutoCloseable {
  static final List<Integer> FAMILIES = List.of(Sys.AF_INET(), Sys.AF_INET6());

  /// Opens a socket.
  ///
  /// @throws LinuxException when the kernel refuses
  public Netlink() {
    super(new NetlinkClient(new NetlinkSocket(0)));
  }

  /// One for which the kernel filters a dump by the attributes of its request.
  static Netlink filtering() {
    Netlink netlink = new Netlink();
    NetlinkClient.of(netlink).checkStrictly();
    return netlink;
  }

  /// All interfaces.
  public List<Link> links() {
    return list(
        NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_DUMP(), 0),
        "list interfaces",
        ArrayList<Link>::new,
        (links, body) -> links.add(Link.parse(body)));
  }

  /// The interface with that name.
  public Optional<Link> link(String name) {
    return link(Sys.IFLA_IFNAME(), name);
  }

  /// The interface that has this additional name, see [#addName].
  public Optional<Link> linkByAltname(String name) {
    return link(Sys.IFLA_ALT_IFNAME(), name);
  }

  private Optional<Link> link(int attribute, String name) {
    List<Link> links = new ArrayList<>();
    try {
      read(
          NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), 0).attribute(attribute, name),
          "look for interface " + name,
          Integer.MAX_VALUE,
          body -> links.add(Link.parse(body)));
    } catch (LinuxException e) {
      if (e.errno() == Sys.ENODEV()) {
        return Optional.empty();
      }
      throw e;
    }
    return links.stream().findFirst();
  }

  /// The interface with that name, which must be there.
  ///
  /// @throws LinuxException ENODEV when it is not
  public Link requireLink(String name) {
    return link(name)
        .orElseThrow(
            () -> new LinuxException("RTM_GETLINK", Sys.ENODEV(), "find interface " + name));
  }

  /// Sets an interface up or down.
  ///
  /// @throws LinuxException when the kernel refuses
  public void setUp(int index, boolean up) {
    NetlinkMessage message = new NetlinkMessage(Sys.RTM_NEWLINK(), Sys.NLM_F_ACK());
    MemorySegment body = message.body(ifinfomsg.sizeof());
    ifinfomsg.ifi_index(body, index);
    ifinfomsg.ifi_flags(body, up ? Sys.IFF_UP() : 0);
    ifinfomsg.ifi_change(body, Sys.IFF_UP());
    request(message, "set interface " + index + (up ? " up" : " down"));
  }

  /// Makes an interface a member of a bridge, or of none with 0.
  ///
  /// @throws LinuxException when the kernel refuses
  public void setMaster(int index, int master) {
    change(
        index,
        message -> message.attribute(Sys.IFLA_MASTER(), master),
        "make interface " + index + " a member of " + master);
  }

  /// Sets the longest payload.
  ///
  /// @param mtu bytes
  /// @throws LinuxException when the kernel refuses
  public void setMtu(int index, int mtu) {
    change(
        index,
        message -> message.attribute(Sys.IFLA_MTU(), mtu),
        "set the MTU of interface " + index + " to " + mtu);
  }

  /// Renames an interface. Before Linux 6.2 it must be down.
  ///
  /// @throws LinuxException when the kernel refuses
  public void rename(int index, String name) {
    change(
        index,
        message -> message.attribute(Sys.IFLA_IFNAME(), name),
        "rename interface " + index + " to " + name);
  }

  /// Sets the hardware address.
  ///
  /// @param mac in the low 48 bits
  /// @throws LinuxException when the kernel refuses
  public void setMac(int index, long mac) {
    byte[] bytes = new byte[6];
    for (int i = 0; i < 6; i++) {
      bytes[i] = (byte) (mac >>> (40 - 8 * i));
    }
    change(
        index,
        message -> message.attribute(Sys.IFLA_ADDRESS(), bytes),
        "set the address of interface " + index);
  }

  /// Gives an interface an IP address; one that it has already stays.
  ///
  /// @param prefix length of the network part in bits
  /// @throws LinuxException when the kernel refuses
  public void addAddress(int index, InetAddress address, int prefix) {
    addAddress(index, address, prefix, 0);
  }

  /// The same without IPv6's search for duplicates, during which nobody could bind the address.
  public void addUsableAddress(int index, InetAddress address, int prefix) {
    addAddress(index, address, prefix, Sys.IFA_F_NODAD());
  }

  private void addAddress(int index, InetAddress address, int prefix, int addressFlags) {
    int flags = Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_REPLACE();
    request(
        about(new IpAddress(index, address, prefix), Sys.RTM_NEWADDR(), flags, addressFlags),
        "give interface " + index + " the address " + address.getHostAddress() + "/" + prefix);
  }

  /// Takes an address from its interface. One that is gone already is no error.
  public void removeAddress(IpAddress address) {
    try {
      request(about(address, Sys.RTM_DELADDR(), Sys.NLM_F_ACK(), 0), "remove address " + address);
    } catch (LinuxException e) {
      if (e.errno() != Sys.EADDRNOTAVAIL()) {
        throw e;
      }
    }
  }

  private static NetlinkMessage about(IpAddress address, int type, int flags, int addressFlags) {
    byte[] bytes = address.address().getAddress();
    NetlinkMessage message = new NetlinkMessage(type, flags);
    MemorySegment body = message.body(ifaddrmsg.sizeof());
    ifaddrmsg.ifa_family(body, (byte) (bytes.length == 4 ? Sys.AF_INET() : Sys.AF_INET6()));
    ifaddrmsg.ifa_prefixlen(body, (byte) address.prefix());
    ifaddrmsg.ifa_flags(body, (byte) addressFlags);
    ifaddrmsg.ifa_index(body, address.link());
    return message.attribute(Sys.IFA_LOCAL(), bytes).attribute(Sys.IFA_ADDRESS(), bytes);
  }

  /// All IP addresses of this host.
  public List<IpAddress> addresses() {
    return dump(Sys.RTM_GETADDR(), ifaddrmsg.sizeof(), "list addresses").stream()
        .map(IpAddress::parse)
        .toList();
  }

  /// Routes through an interface, without those to this host itself. Routes that differ only in
  /// their destination are equal, and listed once. It reads the whole table, which takes seconds
  /// on a router; a running node uses [RouteQueries].
  public List<IpRoute> routes() {
    List<IpRoute> all = new ArrayList<>();
    for (int family : FAMILIES) {
      all.addAll(
          list(
              NetlinkMessage.all(Sys.RTM_GETROUTE(), rtmsg.sizeof(), family),
              "list routes",
              LinkedHashSet<IpRoute>::new,
              (routes, body) -> {
                if (IpRoute.leadsOut(body)) {
                  IpRoute.parse(body).forEach(routes::add);
                }
              }));
    }
    return List.copyOf(all);
  }

  /// Routes to other hosts through some interfaces, as the kernel sends them.
  List<MemorySegment> toldRoutes(IntPredicate links) {
    return dump(
        Sys.RTM_GETROUTE(),
        rtmsg.sizeof(),
        "list routes",
        body ->
            IpRoute.leadsOut(body) && IpRoute.parse(body).anyMatch(one -> links.test(one.link())));
  }

  /// All objects of a type, of IPv4 and IPv6, each as the body of its message.
  List<MemorySegment> dump(int type, long bodyBytes, String tried) {
    return dump(type, bodyBytes, tried, _ -> true);
  }

  private List<MemorySegment> dump(
      int type, long bodyBytes, String tried, Predicate<MemorySegment> wanted) {
    List<MemorySegment> told = new ArrayList<>();
    Arena copies = Arena.ofAuto();
    for (int family : FAMILIES) {
      told.addAll(
          list(
              NetlinkMessage.all(type, bodyBytes, family),
              tried,
              ArrayList<MemorySegment>::new,
              (bodies, body) -> {
                if (wanted.test(body)) {
                  bodies.add(copies.allocate(body.byteSize(), 8).copyFrom(body));
                }
              }));
    }
    return told;
  }

  /// Gives an interface an additional name (altname).
  ///
  /// @param name up to 127 bytes, unique among all names
  /// @throws LinuxException EEXIST when another interface has it
  public void addName(int index, String name) {
    property(
        Sys.RTM_NEWLINKPROP(),
        Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL(),
        index,
        name,
        "give interface " + index + " the name " + name);
  }

  /// Takes that name away.
  ///
  /// @throws LinuxException EINVAL when it does not have it
  public void removeName(int index, String name) {
    property(Sys.RTM_DELLINKPROP(), 0, index, name, "take the name " + name + " from " + index);
  }

  private void property(int type, int flags, int index, String name, String tried) {
    NetlinkMessage message = NetlinkMessage.link(type, flags | Sys.NLM_F_ACK(), index);
    int list = message.open(Sys.IFLA_PROP_LIST() | NetlinkMessage.NESTED);
    request(message.attribute(Sys.IFLA_ALT_IFNAME(), name).close(list), tried);
  }

  /// Makes a bridge, down, unless it exists.
  ///
  /// @return true when it was made, so that the caller has to delete it
  /// @throws LinuxException EEXIST when the name is that of another kind of interface
  public boolean createBridge(String name) {
    NetlinkMessage message =
        NetlinkMessage.link(
                Sys.RTM_NEWLINK(), Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL(), 0)
            .attribute(Sys.IFLA_IFNAME(), name);
    int info = message.open(Sys.IFLA_LINKINFO());
    message.attribute(Sys.IFLA_INFO_KIND(), "bridge").close(info);
    try {
      request(message, "make bridge " + name);
      return true;
    } catch (LinuxException e) {
      if (e.errno() == Sys.EEXIST()
          && link(name).filter(link -> link.kind().equals("bridge")).isPresent()) {
        return false;
      }
      throw e;
    }
  }

  /// Makes a macvtap that takes over all of an interface (mode passthru), down.
  ///
  /// @param index of the new interface; free, and used in no other network namespace, because its
  ///              device file is named after it
  /// @param lower index of the interface below it
  /// @throws LinuxException EEXIST when the name or index is taken, EINVAL or EBUSY when something
  ///     else stands on the lower one
  public void createMacvtap(String name, int index, int lower) {
    NetlinkMessage message =
        NetlinkMessage.link(
                Sys.RTM_NEWLINK(), Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_EXCL(), index)
            .attribute(Sys.IFLA_IFNAME(), name)
            .attribute(Sys.IFLA_LINK(), lower);
    int info = message.open(Sys.IFLA_LINKINFO());
    int data = message.attribute(Sys.IFLA_INFO_KIND(), "macvtap").open(Sys.IFLA_INFO_DATA());
    message.attribute(Sys.IFLA_MACVLAN_MODE(), Sys.MACVLAN_MODE_PASSTHRU()).close(data).close(info);
    request(message, "make macvtap " + name);
  }

  /// Deletes an interface.
  ///
  /// @throws LinuxException when the kernel refuses
  public void delete(int index) {
    request(
        NetlinkMessage.link(Sys.RTM_DELLINK(), Sys.NLM_F_ACK(), index),
        "delete interface " + index);
  }

  /// Makes `member` a port of `bridge` and sets both up.
  ///
  /// @throws LinuxException when one of them is not there or the kernel refuses
  public void join(String member, String bridge) {
    int index = requireLink(member).index();
    int master = requireLink(bridge).index();
    setMaster(index, master);
    setUp(master, true);
    setUp(index, true);
  }

  private interface Attributes {
    void putInto(NetlinkMessage message);
  }

  private void change(int index, Attributes attributes, String tried) {
    NetlinkMessage message = NetlinkMessage.link(Sys.RTM_NEWLINK(), Sys.NLM_F_ACK(), index);
    attributes.putInto(message);
    request(message, tried);
  }

  void request(NetlinkMessage message, String tried) {
    NetlinkClient.of(this).request(message, tried);
  }

  <C> C list(
      NetlinkMessage message, String tried, Supplier<C> empty, BiConsumer<C, MemorySegment> add) {
    return NetlinkClient.of(this).list(message, tried, empty, add);
  }

  boolean read(NetlinkMessage message, String tried, int most, Consumer<MemorySegment> each) {
    return NetlinkClient.of(this).read(message, tried, most, each);
  }

  @Override
  public void close() {
    NetlinkClient.of(this).close();
  }
}
