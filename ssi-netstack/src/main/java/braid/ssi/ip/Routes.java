package braid.ssi.ip;

import braid.ssi.wire.NeighbourDiscovery;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The host's addresses, and the ways to others. It never changes.
final class Routes {
  final Ip[] own;

  /// Null without IPv6.
  final @Nullable Ip linkLocal;

  /// The prefix of each address, of 128 bits.
  private final int[] bits;

  private final Ip[] gateways;

  Routes(List<IpPrefix> addresses, List<InetAddress> routers, long mac) {
    List<IpPrefix> all = new ArrayList<>(addresses);
    if (all.stream().anyMatch(it -> !new Ip().set(it.address()).v4())) {
      // RFC 4291, appendix A.
      long id = ((mac >>> 24) << 40 | 0xfffeL << 24 | (mac & 0xff_ffff)) ^ (2L << 56);
      linkLocal = new Ip().set(NeighbourDiscovery.LINK_LOCAL_HIGH, id);
      all.add(new IpPrefix(linkLocal.toInet(), 64));
    } else {
      linkLocal = null;
    }
    own = all.stream().map(it -> new Ip().set(it.address())).toArray(Ip[]::new);
    bits = all.stream().mapToInt(it -> it.bits() + 128 - bitsOf(it.address())).toArray();
    gateways = routers.stream().map(it -> new Ip().set(it)).toArray(Ip[]::new);
  }

  private static int bitsOf(InetAddress address) {
    return Byte.SIZE * address.getAddress().length;
  }

  boolean owns(Ip address) {
    for (Ip each : own) {
      if (each.is(address)) {
        return true;
      }
    }
    return false;
  }

  /// Whether it is IPv4's limited broadcast, or that of a network of the host.
  boolean broadcast(Ip address) {
    for (int i = 0; address.v4() && i < own.length; i++) {
      if (bits[i] < 127
          && address.within(own[i], bits[i])
          && (~address.low << (bits[i] - 64)) == 0) {
        return true;
      }
    }
    return address.is(Ip.BROADCAST);
  }

  /// Whether the host hears this broadcast or multicast address.
  boolean hears(Ip group) {
    for (Ip each : own) {
      boolean heard =
          each.v4()
              ? group.is(Ip.ALL_HOSTS) || broadcast(group)
              : group.is(Ip.ALL_NODES)
                  || (group.solicitedNode() && ((group.low ^ each.low) & 0xff_ffff) == 0);
      if (heard) {
        return true;
      }
    }
    return false;
  }

  /// Whether another station can have it.
  boolean neighbour(Ip address) {
    return address.station() && !owns(address) && !broadcast(address);
  }

  /// The station of the LAN that gets packets for `to`; null if there is no route.
  @Nullable Ip nextHop(Ip to) {
    if (network(to) != null) {
      return to;
    }
    for (Ip gateway : gateways) {
      if (gateway.v4() == to.v4()) {
        return gateway;
      }
    }
    return null;
  }

  /// The host's address for packets to `to`; null if it has none of that version.
  @Nullable Ip source(Ip to) {
    if (to.linkScope()) {
      return linkLocal;
    }
    Ip hop = nextHop(to);
    Ip near = hop == null ? null : network(hop);
    // A link-local address must not pass a gateway.
    if (near != null && !near.linkScope()) {
      return near;
    }
    for (Ip each : own) {
      if (each.v4() == to.v4()) {
        return each;
      }
    }
    return null;
  }

  /// The own address with the longest prefix that contains this one.
  private @Nullable Ip network(Ip address) {
    int best = -1;
    for (int i = 0; i < own.length; i++) {
      if (address.within(own[i], bits[i]) && (best < 0 || bits[i] > bits[best])) {
        best = i;
      }
    }
    return best < 0 ? null : own[best];
  }
}
