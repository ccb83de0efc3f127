package braid.daemon.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The interface through which this host reaches the rest of the world: for `packet: auto`.
public final class DefaultRoute {
  private static final Path IPV4 = Path.of("/proc/net/route");
  private static final Path IPV6 = Path.of("/proc/net/ipv6_route");

  /// Addresses and lengths are hexadecimal.
  private static final String NOWHERE = "0+";

  private static final String ANY_IPV6 = "0".repeat(32);

  private DefaultRoute() {}

  private record Route(String interfaceName, long metric) {}

  /// The interface of the best default route among those on `usable` interfaces; IPv4 comes first.
  /// Other routes are not kept in memory. Any thread.
  public static Optional<String> interfaceName(Predicate<String> usable) {
    return ipv4(ipv4Defaults(), usable)
        .or(() -> ipv6(read(IPV6, all -> all.filter(line -> line.startsWith(ANY_IPV6))), usable));
  }

  private static List<String> ipv4Defaults() {
    // The file is sorted by destination, so the default routes follow its header.
    return read(
        IPV4, all -> all.skip(1).takeWhile(line -> line.split("\t", 3)[1].matches(NOWHERE)));
  }

  /// The gateway of an IPv4 default route for each interface that has one, in network order. Any
  /// thread.
  public static Map<String, Integer> gateways() {
    return gateways(ipv4Defaults());
  }

  /// @param lines as for [#ipv4]; the kernel prints an address as a number in the host's byte order
  static Map<String, Integer> gateways(List<String> lines) {
    return lines.stream()
        .map(line -> line.split("\\s+", -1))
        .filter(at -> at.length > 7 && at[1].matches(NOWHERE) && at[7].matches(NOWHERE))
        .collect(
            Collectors.toMap(
                at -> at[0],
                at -> Integer.reverseBytes(Integer.parseUnsignedInt(at[2], 16)),
                (first, _) -> first));
  }

  /// A kernel without IPv6 has no file for it.
  private static List<String> read(Path file, UnaryOperator<Stream<String>> selection) {
    try (Stream<String> lines = Files.lines(file)) {
      return selection.apply(lines).toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  /// @param lines interface, destination, gateway, flags, -, -, metric, mask
  static Optional<String> ipv4(List<String> lines, Predicate<String> usable) {
    return best(
        lines.stream()
            .map(line -> line.split("\\s+", -1))
            .filter(at -> at.length > 7 && at[1].matches(NOWHERE) && at[7].matches(NOWHERE))
            .map(at -> new Route(at[0], Long.parseLong(at[6])))
            .toList(),
        usable);
  }

  /// @param lines destination, length, source, length, next hop, metric, -, -, flags, interface
  static Optional<String> ipv6(List<String> lines, Predicate<String> usable) {
    return best(
        lines.stream()
            .map(line -> line.strip().split("\\s+", -1))
            .filter(at -> at.length > 9 && at[0].matches(NOWHERE) && at[1].matches(NOWHERE))
            // The kernel has a route to nowhere on lo.
            .filter(at -> !at[9].equals("lo"))
            .map(at -> new Route(at[9], Long.parseLong(at[5], 16)))
            .toList(),
        usable);
  }

  private static Optional<String> best(List<Route> routes, Predicate<String> usable) {
    return routes.stream()
        .filter(route -> usable.test(route.interfaceName))
        .min(Comparator.comparingLong(Route::metric))
        .map(Route::interfaceName);
  }
}
