package braid.daemon.config;

import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.RouteQueries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The interface through which this host reaches the rest of the world: for `packet: auto`.
public final class DefaultRoute {
  private static final Path IPV4 = Path.of("/proc/thread-self/net/route");

  /// Addresses and lengths are hexadecimal.
  private static final String NOWHERE = "0+";

  private DefaultRoute() {}

  /// The interface of the best default route among those on `usable` interfaces; IPv4 comes first.
  /// The cost does not depend on the number of other routes. Any thread.
  public static Optional<String> interfaceName(Predicate<String> usable) {
    return ipv4(ipv4Defaults(), usable).or(() -> ipv6().filter(usable).findFirst());
  }

  /// The interfaces that have a default route, best first as for [#interfaceName]. Any thread.
  public static List<String> interfaceNames() {
    return Stream.concat(ipv4(ipv4Defaults()), ipv6()).distinct().toList();
  }

  /// Whether an interface has an IPv4 default route of metric 0, so that none can be better. Any
  /// thread.
  public static boolean hasMetricZero(String interfaceName) {
    return defaults(ipv4Defaults())
        .anyMatch(at -> at[0].equals(interfaceName) && at[6].equals("0"));
  }

  private static List<String> ipv4Defaults() {
    // The file is sorted by destination, so the default routes follow its header.
    try (Stream<String> lines = Files.lines(IPV4)) {
      return lines.skip(1).takeWhile(line -> line.split("\t", 3)[1].matches(NOWHERE)).toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  /// The gateway of an IPv4 default route for each interface that has one, in network order. Any
  /// thread.
  public static Map<String, Integer> gateways() {
    return gateways(ipv4Defaults());
  }

  /// @param lines as for [#ipv4]; the kernel prints an address as a number in the host's byte order
  static Map<String, Integer> gateways(List<String> lines) {
    return defaults(lines)
        .collect(
            Collectors.toMap(
                at -> at[0],
                at -> Integer.reverseBytes(Integer.parseUnsignedInt(at[2], 16)),
                (first, _) -> first));
  }

  /// @param lines interface, destination, gateway, flags, -, -, metric, mask
  static Optional<String> ipv4(List<String> lines, Predicate<String> usable) {
    return ipv4(lines).filter(usable).findFirst();
  }

  private static Stream<String> ipv4(List<String> lines) {
    return defaults(lines)
        .sorted(Comparator.comparingLong(at -> Long.parseLong(at[6])))
        .map(at -> at[0]);
  }

  private static Stream<String[]> defaults(List<String> lines) {
    return lines.stream()
        .map(line -> line.split("\\s+", -1))
        .filter(at -> at.length > 7 && at[1].matches(NOWHERE) && at[7].matches(NOWHERE));
  }

  private static Stream<String> ipv6() {
    try {
      return RouteQueries.ipv6DefaultLinks().stream().map(Link::name);
    } catch (LinuxException _) {
      return Stream.of(); // a configuration is also read where netlink is forbidden
    }
  }
}
