package braid.kernel.link;

import static braid.kernel.netlink.NeighbourMessages.NDA_LLADDR;
import static braid.kernel.netlink.NeighbourMessages.NDA_MASTER;
import static braid.kernel.netlink.NeighbourMessages.NDMSG_BYTES;
import static braid.kernel.netlink.NeighbourMessages.NDM_IFINDEX_AT;
import static braid.kernel.netlink.NeighbourMessages.RTM_GETNEIGH;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifaddrmsg;
import braid.kernel.jextract.ifinfomsg;
import braid.kernel.netlink.NetlinkClient;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import braid.port.Ethernet;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the devices that are stacked on this host's interfaces, such as macvlans, also in other
/// network namespaces. It needs CAP_NET_ADMIN, and enters no namespace.
///
/// Another namespace can be read only if it has an ID in ours. The kernel gives it one when an
/// interface is moved there, but not when one is created there.
///
/// **Thread**: one, in the host's namespace. **Errors**: [LinuxException]. An interface or a
/// namespace that has gone, or that belongs to an outer user namespace, gives an empty result.
public final class StackedDevices implements AutoCloseable {
  /// The most objects that are read from one dump, because a container decides how many it has.
  private static final int OBJECTS_MAX = 4096;

  // linux/rtnetlink.h, linux/net_namespace.h, linux/if_link.h and linux/if_addr.h
  private static final int RTGENMSG_BYTES = 4;
  private static final int NO_ID = Sys.NETNSA_NSID_NOT_ASSIGNED();

  /// A device whose lower interface is in the host's namespace.
  ///
  /// @param lower the index of that interface
  /// @param sent  the frames that it has sent since it was made
  public record StackedDevice(
      String kind, long mac, int lower, boolean carrier, long sent, List<InetAddress> addresses) {}

  private record Address(int link, InetAddress address) {}

  private final Fd ownNamespace = Fd.open("/proc/thread-self/ns/net", 0);
  private NetlinkClient client = connect();

  /// Opens it for the namespace of the calling thread.
  public StackedDevices() {}

  private static NetlinkClient connect() {
    NetlinkClient client = new NetlinkClient(new NetlinkSocket(0));
    client.checkStrictly();
    return client;
  }

  /// The further unicast addresses that a bridge's own device, or a promiscuous interface,
  /// receives. Each stacked device that is up and has another address adds one, whichever namespace
  /// it is in.
  public Set<Long> secondaryMacs(int bridge) {
    // The dump walks the whole FDB. A bridge with such an address is always promiscuous.
    if (ask(link(bridge), body -> NetlinkMessage.unsigned(attributes(body), Sys.IFLA_PROMISCUITY()))
        .stream()
        .allMatch(users -> users == 0)) {
      return Set.of();
    }
    NetlinkMessage request = new NetlinkMessage(RTM_GETNEIGH, Sys.NLM_F_DUMP());
    MemorySegment header = request.body(NDMSG_BYTES);
    header.set(ValueLayout.JAVA_BYTE, 0, (byte) NetlinkMessage.AF_BRIDGE);
    header.set(ValueLayout.JAVA_INT, NDM_IFINDEX_AT, bridge);
    return ask(request, body -> copy(body.asSlice(NDMSG_BYTES))).stream()
        .filter(entry -> NetlinkMessage.unsigned(entry, NDA_MASTER) == 0)
        .map(entry -> NetlinkMessage.mac(NetlinkMessage.find(entry, NDA_LLADDR)))
        .filter(mac -> !Ethernet.group(mac))
        .collect(Collectors.toSet());
  }

  /// One device of the host's own namespace, without its IP addresses.
  public List<StackedDevice> ofHost(int index) {
    return ask(link(index), body -> device(body, List.of()));
  }

  /// The IDs of the namespaces that can be read.
  public List<Integer> namespaces() {
    return ask(NetlinkMessage.all(Sys.RTM_GETNSID(), RTGENMSG_BYTES, 0), StackedDevices::id);
  }

  /// Gives the namespace of a file such as `/run/netns/NAME` an ID. It does nothing if that has
  /// one, or if the file is no namespace that this process may open.
  public void assignId(Path namespace) {
    try (Fd file = Fd.open(namespace.toString(), Sys.O_NONBLOCK())) {
      client.request(
          about(Sys.RTM_NEWNSID(), file).attribute(Sys.NETNSA_NSID(), NO_ID), "number a namespace");
    } catch (LinuxException _) {
      // The caller notices the devices that stay hidden.
    }
  }

  /// The devices of one of the [#namespaces] that have one of these addresses.
  public List<StackedDevice> in(int namespace, Set<Long> macs) {
    NetlinkMessage links =
        NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_DUMP(), 0)
            .attribute(Sys.IFLA_TARGET_NETNSID(), namespace);
    List<MemorySegment> found = ask(links, body -> macs.contains(mac(body)) ? copy(body) : null);
    if (found.isEmpty()) {
      return List.of();
    }
    // That dump names the namespace of each lower interface by its ID in ours, even our own.
    List<Integer> own = ask(about(Sys.RTM_GETNSID(), ownNamespace), StackedDevices::id);
    List<Address> addresses =
        ask(
            NetlinkMessage.all(Sys.RTM_GETADDR(), ifaddrmsg.sizeof(), 0)
                .attribute(Sys.IFA_TARGET_NETNSID(), namespace),
            StackedDevices::address);
    return found.stream()
        .filter(body -> lowerNamespace(body) != NO_ID && own.contains(lowerNamespace(body)))
        .map(body -> device(body, addresses))
        .toList();
  }

  /// @param parse returns null for an object that is not wanted
  private <T> List<T> ask(NetlinkMessage request, Function<MemorySegment, @Nullable T> parse) {
    List<T> all = new ArrayList<>();
    Consumer<MemorySegment> add =
        body -> {
          T parsed = parse.apply(body);
          if (parsed != null) {
            all.add(parsed);
          }
        };
    try {
      if (!client.read(request, "read the devices on a bridge", OBJECTS_MAX, add)) {
        // A socket takes no other dump after one that was cut short.
        NetlinkClient used = client;
        client = connect();
        used.close();
      }
    } catch (LinuxException e) {
      if (e.errno() != Sys.ENODEV() && e.errno() != Sys.EINVAL() && e.errno() != Sys.EACCES()) {
        throw e;
      }
    }
    return all;
  }

  private static NetlinkMessage link(int index) {
    return NetlinkMessage.link(Sys.RTM_GETLINK(), Sys.NLM_F_ACK(), index);
  }

  private static NetlinkMessage about(int type, Fd namespace) {
    NetlinkMessage request = new NetlinkMessage(type, Sys.NLM_F_ACK());
    request.body(RTGENMSG_BYTES);
    return request.attribute(Sys.NETNSA_FD(), namespace.number());
  }

  private static MemorySegment copy(MemorySegment body) {
    return MemorySegment.ofArray(body.toArray(ValueLayout.JAVA_INT));
  }

  private static int id(MemorySegment body) {
    return NetlinkMessage.unsigned(body.asSlice(RTGENMSG_BYTES), Sys.NETNSA_NSID());
  }

  private static MemorySegment attributes(MemorySegment link) {
    return link.asSlice(ifinfomsg.sizeof());
  }

  private static long mac(MemorySegment link) {
    return NetlinkMessage.mac(NetlinkMessage.find(attributes(link), Sys.IFLA_ADDRESS()));
  }

  private static int lowerNamespace(MemorySegment link) {
    return NetlinkMessage.number(
        NetlinkMessage.find(attributes(link), Sys.IFLA_LINK_NETNSID()), NO_ID);
  }

  private static StackedDevice device(MemorySegment link, List<Address> addresses) {
    MemorySegment attributes = attributes(link);
    MemorySegment info = NetlinkMessage.find(attributes, Sys.IFLA_LINKINFO());
    MemorySegment counts = NetlinkMessage.find(attributes, Sys.IFLA_STATS64());
    return new StackedDevice(
        NetlinkMessage.string(NetlinkMessage.find(info, Sys.IFLA_INFO_KIND())),
        mac(link),
        NetlinkMessage.unsigned(attributes, Sys.IFLA_LINK()),
        (ifinfomsg.ifi_flags(link) & Sys.IFF_LOWER_UP()) != 0,
        counts.get(ValueLayout.JAVA_LONG_UNALIGNED, Long.BYTES),
        addresses.stream()
            .filter(address -> address.link == ifinfomsg.ifi_index(link))
            .map(Address::address)
            .toList());
  }

  private static @Nullable Address address(MemorySegment body) {
    MemorySegment value = NetlinkMessage.find(body.asSlice(ifaddrmsg.sizeof()), Sys.IFA_ADDRESS());
    try {
      return new Address(
          ifaddrmsg.ifa_index(body),
          InetAddress.getByAddress(value.toArray(ValueLayout.JAVA_BYTE)));
    } catch (UnknownHostException _) {
      return null; // It belongs to another protocol than IP.
    }
  }

  @Override
  public void close() {
    client.close();
    ownNamespace.close();
  }
}
