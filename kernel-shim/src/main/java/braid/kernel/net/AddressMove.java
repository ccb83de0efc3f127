package braid.kernel.net;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.ifaddrmsg;
import braid.kernel.jextract.rtmsg;
import braid.kernel.netlink.NetlinkMessage;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Moves IP addresses (with their lifetimes, flags and labels) and routes from one interface to
/// another, so that the host stays reachable. Link-local addresses stay: each interface has its
/// own.
///
/// For a moment an address is on both interfaces, rather than on none; each route is missing for
/// the time between two requests. Duplicate address detection for IPv6, which takes a second, is
/// skipped: only this host had the addresses.
///
/// Not moved: rules (`ip rule`) that name the interface, and addresses and routes that the kernel
/// makes by itself.
public final class AddressMove {
  /// Flag of a new route: its gateway is on the link, whatever the addresses say.
  private static final int ON_LINK = Sys.RTNH_F_ONLINK();

  /// `RTPROT_RA`: the protocol of a route from a router advertisement.
  private static final byte ADVERTISED = (byte) Sys.RTPROT_RA();

  /// Ticks of a route's lifetime in a second (USER_HZ).
  private static final int TICKS = 100;

  /// In a `struct rta_cacheinfo`: when the route ends.
  private static final int EXPIRES = Sys.OFFSETOF_rta_cacheinfo_rta_expires();

  private final Netlink netlink;
  private final Link from;
  private final Link to;

  private AddressMove(Netlink netlink, Link from, Link to) {
    this.netlink = netlink;
    this.from = from;
    this.to = to;
  }

  /// Moves everything; `to` is up.
  ///
  /// @return the addresses
  /// @throws LinuxException when the kernel refuses; what was moved until then stays there, and
  ///     another call continues
  public static List<IpAddress> move(Netlink netlink, Link from, Link to) {
    return new AddressMove(netlink, from, to).all();
  }

  private List<IpAddress> all() {
    List<MemorySegment> addresses =
        netlink.dump(Sys.RTM_GETADDR(), ifaddrmsg.sizeof(), "list addresses").stream()
            .filter(body -> ifaddrmsg.ifa_index(body) == from.index())
            .filter(body -> IpAddress.parse(body).reachable())
            .filter(body -> (flags(body) & Sys.IFA_F_TEMPORARY()) == 0 || !version6(body))
            .toList();
    List<MemorySegment> routes = netlink.toldRoutes(link -> link == from.index());
    addresses.forEach(this::give);
    // The kernel looks up gateways in the routes to their networks, so those come first.
    routes.stream().filter(body -> !beyond(body)).forEach(this::lead);
    routes.stream().filter(AddressMove::beyond).forEach(this::lead);
    // The last first: removing a network's first IPv4 address removes its others too.
    addresses.reversed().forEach(this::take);
    return addresses.stream().map(IpAddress::parse).toList();
  }

  /// Notes the IPv6 addresses and the routes that interfaces lose when they are set down. What
  /// routers advertise is left out, because it is learned again.
  ///
  /// @return the steps that give them back, in their order; each can be repeated
  static List<Runnable> restoration(Netlink netlink, List<Link> links) {
    List<MemorySegment> addresses =
        netlink.dump(Sys.RTM_GETADDR(), ifaddrmsg.sizeof(), "list addresses");
    List<Runnable> steps = new ArrayList<>();
    List<Runnable> throughGateways = new ArrayList<>();
    Map<Integer, AddressMove> inPlace = new HashMap<>();
    links.forEach(link -> inPlace.put(link.index(), new AddressMove(netlink, link, link)));
    for (MemorySegment address : addresses) {
      AddressMove move = inPlace.get(ifaddrmsg.ifa_index(address));
      if (move != null && version6(address) && (flags(address) & Sys.IFA_F_TEMPORARY()) == 0) {
        steps.add(() -> move.give(address));
      }
    }
    for (MemorySegment route : netlink.toldRoutes(inPlace::containsKey)) {
      if (rtmsg.rtm_protocol(route) != ADVERTISED) {
        IpRoute.parse(route)
            .map(hop -> inPlace.get(hop.link()))
            .filter(Objects::nonNull)
            .findFirst()
            .ifPresent(move ->
                (beyond(route) ? throughGateways : steps).add(() -> move.add(route, move.to)));
      }
    }
    steps.addAll(throughGateways);
    return steps;
  }

  private static boolean beyond(MemorySegment route) {
    return IpRoute.parse(route).anyMatch(IpRoute::beyond);
  }

  // Addresses

  private static boolean version6(MemorySegment address) {
    return ifaddrmsg.ifa_family(address) == Sys.AF_INET6();
  }

  private static int flags(MemorySegment address) {
    return NetlinkMessage.number(
        NetlinkMessage.find(address.asSlice(ifaddrmsg.sizeof()), Sys.IFA_FLAGS()),
        ifaddrmsg.ifa_flags(address) & 0xff);
  }

  private void give(MemorySegment address) {
    if (version6(address)) {
      give(address, flags(address) | Sys.IFA_F_NODAD());
    }
    give(address, flags(address));
  }

  private void give(MemorySegment address, int flags) {
    NetlinkMessage message =
        new NetlinkMessage(
            Sys.RTM_NEWADDR(), Sys.NLM_F_ACK() | Sys.NLM_F_CREATE() | Sys.NLM_F_REPLACE());
    MemorySegment body = message.body(ifaddrmsg.sizeof());
    MemorySegment.copy(address, 0, body, 0, ifaddrmsg.sizeof());
    ifaddrmsg.ifa_index(body, to.index());
    NetlinkMessage.each(
        address.asSlice(ifaddrmsg.sizeof()),
        (type, value) -> {
          boolean named =
              type == Sys.IFA_LABEL() && NetlinkMessage.string(value).equals(from.name());
          if (type != Sys.IFA_FLAGS() && !named) {
            message.attribute(type, value);
          }
        });
    netlink.request(
        message.attribute(Sys.IFA_FLAGS(), flags),
        "give " + to.name() + " the address " + IpAddress.parse(address));
  }

  private void take(MemorySegment address) {
    NetlinkMessage message = new NetlinkMessage(Sys.RTM_DELADDR(), Sys.NLM_F_ACK());
    MemorySegment.copy(address, 0, message.body(ifaddrmsg.sizeof()), 0, ifaddrmsg.sizeof());
    MemorySegment attributes = address.asSlice(ifaddrmsg.sizeof());
    for (int type : new int[] {Sys.IFA_LOCAL(), Sys.IFA_ADDRESS()}) {
      MemorySegment value = NetlinkMessage.find(attributes, type);
      if (value.byteSize() > 0) {
        message.attribute(type, value);
      }
    }
    unless(
        Sys.EADDRNOTAVAIL(),
        message,
        "take the address " + IpAddress.parse(address) + " from " + from.name());
  }

  // Routes

  /// If it fails, the old route comes back.
  private void lead(MemorySegment route) {
    unless(Sys.ESRCH(), route(Sys.RTM_DELROUTE(), 0, route, from), "move a route");
    try {
      add(route, to);
    } catch (LinuxException e) {
      add(route, from);
      throw e;
    }
  }

  private void add(MemorySegment route, Link through) {
    unless(
        Sys.EEXIST(),
        route(Sys.RTM_NEWROUTE(), Sys.NLM_F_CREATE() | Sys.NLM_F_APPEND(), route, through),
        "give " + through.name() + " a route of " + from.name());
  }

  private NetlinkMessage route(int type, int flags, MemorySegment route, Link through) {
    NetlinkMessage message = new NetlinkMessage(type, flags | Sys.NLM_F_ACK());
    MemorySegment body = message.body(rtmsg.sizeof());
    MemorySegment.copy(route, 0, body, 0, rtmsg.sizeof());
    rtmsg.rtm_flags(body, rtmsg.rtm_flags(body) & ON_LINK);
    NetlinkMessage.each(
        route.asSlice(rtmsg.sizeof()),
        (attribute, value) -> {
          if (attribute == Sys.RTA_OIF()) {
            message.attribute(attribute, through.index());
          } else if (attribute == Sys.RTA_MULTIPATH()) {
            message.attribute(attribute, IpRoute.through(value, from.index(), through.index()));
          } else if (attribute == Sys.RTA_CACHEINFO()) {
            int ticks =
                value.byteSize() > EXPIRES ? value.get(ValueLayout.JAVA_INT_UNALIGNED, EXPIRES) : 0;
            if (ticks >= TICKS) {
              message.attribute(Sys.RTA_EXPIRES(), ticks / TICKS);
            }
          } else if (attribute != Sys.RTA_NH_ID()) {
            message.attribute(attribute, value);
          }
        });
    return message;
  }

  private void unless(int fine, NetlinkMessage message, String tried) {
    try {
      netlink.request(message, tried);
    } catch (LinuxException e) {
      if (e.errno() != fine) {
        throw e;
      }
    }
  }
}
