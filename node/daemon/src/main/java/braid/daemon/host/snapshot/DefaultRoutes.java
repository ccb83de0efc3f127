package braid.daemon.host.snapshot;

import java.util.List;
import java.util.Map;

/// The host's default routes. Other routes are not kept, because a router has millions. Immutable.
///
/// @param interfaces  the names of the interfaces that have one: IPv4 first, and then by metric
/// @param gateways    the IPv4 gateway by interface name, with its first byte in the highest bits
/// @param gatewayMacs the MAC addresses of those gateways that ARP has resolved, by interface name
public record DefaultRoutes(
    List<String> interfaces, Map<String, Integer> gateways, Map<String, Long> gatewayMacs) {
  /// No default route.
  public static final DefaultRoutes NONE = new DefaultRoutes(List.of(), Map.of(), Map.of());
}
