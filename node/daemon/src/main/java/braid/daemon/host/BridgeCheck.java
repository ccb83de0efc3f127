package braid.daemon.host;

import braid.daemon.config.ConfigException;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.port.text.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Whether a bridge of this host can be protected. It changes nothing.
///
/// Any thread. A refusal is a [ConfigException] with cause and remedy.
///
/// @param links all interfaces of the host
/// @param where for messages
public record BridgeCheck(String name, List<Link> links, String where) {
  /// Checks everything.
  ///
  /// @return the uplink
  public Link all() {
    try (Netlink netlink = new Netlink()) {
      spanningTree(LinkDetails.of(netlink, bridge()));
    }
    Link found = uplink().orElseThrow(this::noUplink);
    // A user who only checks may have fewer rights than the node.
    if (Preflight.mayMakeInterfaces()) {
      nftables(BridgeLease::checkSupport);
    }
    return found;
  }

  /// The bridge itself.
  public Link bridge() {
    List<String> known =
        links.stream().filter(link -> link.kind().equals("bridge")).map(Link::name).toList();
    String remedy =
        known.isEmpty()
            ? "This host has no Linux bridge"
            : "Name a Linux bridge: " + String.join(", ", known);
    Link link =
        links.stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new ConfigException(where, "there is no interface " + name, remedy));
    // With the user-space datapath its bridges are TAPs.
    boolean userSpace =
        link.kind().equals("tun")
            && links.stream().anyMatch(one -> one.name().equals("ovs-netdev"));
    if (link.kind().equals("openvswitch") || userSpace) {
      throw new ConfigException(
          where,
          name + " belongs to Open vSwitch, which nftables cannot control",
          "Give it a 'tap' guest as its uplink, or use a Linux bridge");
    }
    if (!link.kind().equals("bridge")) {
      throw new ConfigException(where, name + " is not a bridge", remedy);
    }
    return link;
  }

  /// Its only uplink, empty while it has none.
  public Optional<Link> uplink() {
    List<Link> found = uplinks(bridge(), links);
    if (found.size() > 1) {
      throw new ConfigException(
          where,
          name
              + " has several uplinks: "
              + found.stream().map(Link::name).collect(Collectors.joining(", ")),
          "Put them into one kernel bond, and make that the bridge's port");
    }
    return found.stream().findFirst();
  }

  /// The ports that count as uplinks of a protected bridge.
  static List<Link> uplinks(Link bridge, List<Link> links) {
    // Only a host without hardware, such as a container, has other kinds of uplinks.
    boolean hardware = links.stream().anyMatch(link -> link.kind().isEmpty() && link.ethernet());
    return Uplinks.of(bridge, links, false).stream()
        .filter(port -> !hardware || Uplinks.physical(port))
        .toList();
  }

  /// The refusal of a bridge without an uplink.
  public ConfigException noUplink() {
    return new ConfigException(
        where, name + " has no uplink", "Make a NIC, a kernel bond or a VLAN device its port");
  }

  /// Refuses a bridge that runs spanning tree.
  public void spanningTree(LinkDetails bridge) {
    if (bridge.spanningTree()) {
      throw new ConfigException(
          where,
          name + " runs spanning tree, whose frames do not cross the standby path",
          "Turn it off: 'ip link set "
              + ShellWord.of(name)
              + " type bridge stp_state 0', and in the host's network configuration");
    }
  }

  /// Runs a use of nftables, and explains its failure.
  public void nftables(Runnable use) {
    try {
      use.run();
    } catch (LinuxException e) {
      throw new ConfigException(
          where,
          "the kernel refuses nftables rules for bridges (" + e.errorName() + ")",
          "It needs Linux 5.13 or later with the modules nf_tables and nft_meta_bridge, and the node CAP_NET_ADMIN");
    }
  }
}
