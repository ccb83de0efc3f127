package braid.cli.cluster;

import braid.daemon.config.ConfigException;
import braid.daemon.host.path.AddressSelection;
import braid.daemon.host.path.HostNetwork;
import braid.kernel.net.IpAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// Chooses a new node's main address, and describes where it will listen.
final class OwnAddress {
  private final AddressSelection selection;
  private final HostNetwork host;

  /// @param alsoListen as in the configuration
  OwnAddress(HostNetwork host, List<String> alsoListen) {
    this.selection = new AddressSelection(host, alsoListen);
    this.host = host;
  }

  /// For a cluster's first node: one on the interface of the default route, or else the first; IPv4
  /// before IPv6.
  ///
  /// @throws ConfigException when it has to be given
  InetAddress first() {
    List<IpAddress> usable = selection.selected();
    if (usable.isEmpty()) {
      String others = list(reachable());
      throw new ConfigException(
          "--address",
          others.isEmpty()
              ? "this host has no address that others could reach"
              : "this host has only addresses at which a node listens when told to: " + others,
          "Give the one by which the other nodes reach it, such as --address 10.0.0.1");
    }
    Comparator<IpAddress> better =
        Comparator.comparing((IpAddress each) -> !host.defaultLinks().contains(each.link()))
            .thenComparing(each -> each.address() instanceof Inet6Address);
    return usable.stream().min(better).orElseThrow().address();
  }

  /// For a node whose main address is configured: that, or another at which it listens if the host
  /// has lost that one.
  InetAddress present(InetAddress main) {
    boolean lost = !main.isLoopbackAddress() && host.linkOf(main).isEmpty();
    return lost && !selection.selected().isEmpty() ? first() : main;
  }

  /// For a joining node: its end of the connection to the cluster.
  ///
  /// @throws ConfigException when a node listens there only if told to
  InetAddress towards(InetAddress local) {
    List<IpAddress> own = reachable().stream().filter(at -> at.address().equals(local)).toList();
    if (!own.isEmpty() && own.stream().noneMatch(selection.selected()::contains)) {
      throw new ConfigException(
          "--address",
          "this host reaches the cluster from " + list(own) + ", where a node listens when told to",
          "Give --address " + HostNetwork.text(local) + ", or another that the nodes reach");
    }
    return local;
  }

  /// Lines about the addresses besides the main one; none when there is nothing to say.
  List<String> describe(InetAddress main) {
    List<IpAddress> selected = selection.selected();
    List<IpAddress> others = reachable().stream().filter(at -> !at.address().equals(main)).toList();
    List<IpAddress> further = others.stream().filter(selected::contains).toList();
    List<IpAddress> left = others.stream().filter(at -> !selected.contains(at)).toList();
    List<String> links =
        reachable().stream()
            .filter(at -> !left.contains(at))
            .map(at -> host.physical(host.linkName(at)))
            .distinct()
            .toList();
    List<String> lines = new ArrayList<>();
    if (!further.isEmpty()) {
      lines.add("and at " + list(further));
    }
    if (!left.isEmpty()) {
      lines.add("not at " + list(left) + "   (--also-listen)");
    }
    if (links.size() == 1) {
      lines.add(
          "only "
              + links.getFirst()
              + " leads to it: to outlast its failure, a host needs a second link");
    }
    return lines;
  }

  private List<IpAddress> reachable() {
    return host.addresses().stream().filter(IpAddress::reachable).toList();
  }

  private String list(List<IpAddress> addresses) {
    return addresses.stream()
        .map(each ->
            "%s (%s%s)"
                .formatted(
                    HostNetwork.text(each.address()),
                    host.linkName(each),
                    selection.objection(each).map(why -> ", " + why).orElse("")))
        .collect(Collectors.joining(", "));
  }
}
