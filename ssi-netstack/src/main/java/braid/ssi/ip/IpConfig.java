package braid.ssi.ip;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/// The static settings of an [IpHost]. A wrong one throws [IllegalArgumentException].
///
/// @param addresses 1 to 64, of either version. With IPv6 the host also has a link-local address.
/// @param gateways at most one for each version, in a network of `addresses` or link-local
public record IpConfig(List<IpPrefix> addresses, List<InetAddress> gateways) {
  private static final int ADDRESSES_MAX = 64;

  /// Checks the settings.
  public IpConfig {
    addresses = List.copyOf(addresses);
    gateways = List.copyOf(gateways);
    if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
      throw new IllegalArgumentException("a host has 1 to 64 addresses, not " + addresses.size());
    }
    if (addresses.stream().map(IpPrefix::address).distinct().count() < addresses.size()) {
      throw new IllegalArgumentException("the host has an address twice. Name each once");
    }
    if (gateways.stream().map(Object::getClass).distinct().count() < gateways.size()) {
      throw new IllegalArgumentException("a host has one gateway for each version of IP");
    }
    Routes direct = new Routes(addresses, List.of(), 0);
    for (InetAddress gateway : gateways) {
      Ip ip = new Ip().set(gateway);
      if (!direct.neighbour(ip) || direct.nextHop(ip) == null) {
        throw new IllegalArgumentException(
            "the gateway %s is no other station in a network of the host. Check the prefixes"
                .formatted(gateway.getHostAddress()));
      }
    }
  }

  /// Reads settings such as `10.77.0.50/24`, `fd77::50/64` and `10.77.0.1`: a word with a prefix is
  /// an address of the host, and one without is a gateway.
  public static IpConfig of(String... words) {
    List<IpPrefix> own = Stream.of(words).filter(it -> it.contains("/")).map(IpPrefix::of).toList();
    if (own.isEmpty()) {
      throw new IllegalArgumentException(
          "the host has no address. Give one with its prefix, such as 10.77.0.50/24");
    }
    return new IpConfig(
        own, Stream.of(words).filter(it -> !it.contains("/")).map(InetAddress::ofLiteral).toList());
  }
}
