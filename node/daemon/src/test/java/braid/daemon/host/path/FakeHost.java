package braid.daemon.host.path;

import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Builds a [HostNetwork] whose IPv4 subnets are /24 and whose IPv6 subnets are /64.
final class FakeHost {
  private final List<Link> links = new ArrayList<>();
  private final List<IpAddress> addresses = new ArrayList<>();
  private final List<Integer> defaults = new ArrayList<>();

  FakeHost nic(String name, String... own) {
    return add(name, "", 1500, 0, 0, own);
  }

  FakeHost tunnel(String name, int mtu, String... own) {
    return add(name, "wireguard", mtu, 0, 0, own);
  }

  FakeHost bridge(String name, String... own) {
    return add(name, "bridge", 1500, 0, 0, own);
  }

  FakeHost bond(String name) {
    return add(name, "bond", 1500, 0, 0);
  }

  FakeHost port(String name, String kind, String master) {
    return add(name, kind, 1500, index(master), 0);
  }

  FakeHost vlan(String name, String lower, String... own) {
    return add(name, "vlan", 1500, 0, index(lower), own);
  }

  FakeHost defaultRoute(String name) {
    defaults.add(index(name));
    return this;
  }

  private FakeHost add(String name, String kind, int mtu, int master, int lower, String... own) {
    int index = links.size() + 1;
    links.add(new Link(index, name, 0, 0, mtu, master, kind, true, lower, List.of()));
    for (String text : own) {
      addresses.add(
          new IpAddress(index, InetAddress.ofLiteral(text), text.contains(":") ? 64 : 24));
    }
    return this;
  }

  private int index(String name) {
    return links.stream().map(Link::name).toList().indexOf(name) + 1;
  }

  HostNetwork build() {
    return new HostNetwork(links, addresses, defaults, this::source);
  }

  private Optional<InetAddress> source(InetAddress to) {
    return addresses.stream()
        .filter(own -> Arrays.equals(subnet(own.address()), subnet(to)))
        .findFirst()
        .or(() -> addresses.stream().filter(own -> defaults.contains(own.link())).findFirst())
        .map(IpAddress::address);
  }

  private static byte[] subnet(InetAddress address) {
    byte[] bytes = address.getAddress();
    return Arrays.copyOf(bytes, bytes.length == 4 ? 3 : 8);
  }
}
