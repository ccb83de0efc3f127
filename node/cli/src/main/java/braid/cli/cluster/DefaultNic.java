package braid.cli.cluster;

import braid.daemon.config.ConfigException;
import braid.daemon.config.NicSpec;
import braid.daemon.host.UplinkWays.Uplink;
import braid.daemon.host.path.HostNetwork;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The NIC of a new node for which none was given. Other nodes' guests fail over to it, so it must
/// lead to the LAN.
///
/// @param option as for `--nic`
/// @param doubt  a line for the operator when the choice is a guess, otherwise empty
record DefaultNic(String option, String doubt) {
  private static final String PACKET = "a0=packet:";

  /// The interface of the default route; without one that of `--address`, or the first with a link.
  /// A bridge is joined by a TAP.
  ///
  /// @param address of `--address`; null when none was given
  /// @throws ConfigException when no interface can be a NIC
  static DefaultNic of(HostNetwork host, List<Uplink> uplinks, @Nullable InetAddress address) {
    List<Uplink> able = uplinks.stream().filter(DefaultNic::takesPacket).toList();
    List<String> names = able.stream().map(Uplink::name).toList();
    Optional<String> routed =
        host.defaultLinks().stream()
            .flatMap(index -> host.link(index).stream())
            .filter(link -> names.contains(link.name()) || link.kind().equals("bridge"))
            .findFirst()
            .map(link -> names.contains(link.name()) ? link.name() : "auto");
    if (routed.isPresent()) {
      return new DefaultNic(PACKET + routed.get(), "");
    }
    Optional<Link> addressed = Optional.ofNullable(address).flatMap(host::linkOf);
    if (addressed.filter(link -> link.kind().equals("bridge")).isPresent()) {
      return new DefaultNic("a0=tap:brd-a0,bridge=" + addressed.get().name(), "");
    }
    List<String> linked = able.stream().filter(Uplink::carrier).map(Uplink::name).toList();
    String chosen =
        addressed
            .map(Link::name)
            .filter(names::contains)
            .or(() -> linked.stream().findFirst())
            .orElseThrow(() ->
                new ConfigException(
                    "--nic",
                    "no interface of this host has a link and can be a NIC",
                    "Give one, such as --nic a0=packet:eth0; 'braid doctor' shows what can be"));
    String doubt =
        "no default route shows which of %s leads to the LAN: if not %s, change it in the file"
            .formatted(String.join(", ", linked), chosen);
    return new DefaultNic(PACKET + chosen, linked.size() > 1 ? doubt : "");
  }

  private static boolean takesPacket(Uplink uplink) {
    return uplink.ways().stream()
        .anyMatch(way -> way.kind() == NicSpec.Kind.PACKET && way.possible());
  }
}
