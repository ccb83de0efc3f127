package braid.daemon.guest;

import braid.daemon.config.DefaultRoute;
import braid.kernel.net.Link;
import braid.ssi.guard.NodeAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Tells an [NodeAddresses] the MAC addresses of this host and of its IPv4 default gateways.
///
/// **Thread**: the control thread, except [#link].
public final class HostMacs {
  private static final Path NEIGHBOURS = Path.of("/proc/net/arp");

  /// ATF_COM: the entry has an address.
  private static final int COMPLETE = 2;

  private final NodeAddresses registry;
  private final Map<Integer, Link> links = new ConcurrentHashMap<>();

  /// For `registry`.
  public HostMacs(NodeAddresses registry) {
    this.registry = registry;
  }

  /// An interface came, changed or is gone; any thread.
  public void link(Link link, boolean present) {
    if (present) {
      links.put(link.index(), link);
    } else {
      links.remove(link.index());
    }
  }

  /// Reads the gateways and updates the registry. Other programs' TAPs are left out: `braid guest`
  /// on this host makes one with the guest's address.
  ///
  /// @param nics    names of the interfaces of the node's NICs
  /// @param members the addresses that the node's bonds probe from
  public void refresh(Collection<String> nics, LongStream members) {
    LongStream interfaces =
        links.values().stream()
            .filter(link -> !link.kind().equals("tun") || nics.contains(link.name()))
            .mapToLong(Link::mac);
    registry.reserve(LongStream.concat(interfaces, members), LongStream.of(gateways()));
  }

  /// Each line of the file is: IP address, hardware type, flags, MAC address, mask, interface.
  private static long[] gateways() {
    Set<String> hops =
        DefaultRoute.gateways().entrySet().stream()
            .map(hop -> dotted(hop.getValue()) + "%" + hop.getKey())
            .collect(Collectors.toSet());
    try (Stream<String> lines = Files.lines(NEIGHBOURS)) {
      return lines
          .map(line -> line.split("\\s+", -1))
          .filter(entry -> entry.length > 5 && hops.contains(entry[0] + "%" + entry[5]))
          .filter(entry -> (Integer.decode(entry[2]) & COMPLETE) != 0)
          .map(entry -> entry[3].replace(":", ""))
          .filter(digits -> digits.length() == 12)
          .mapToLong(HexFormat::fromHexDigitsToLong)
          .toArray();
    } catch (IOException | UncheckedIOException _) {
      return new long[0]; // a kernel without IPv4
    }
  }

  private static String dotted(int ip) {
    return (ip >>> 24) + "." + (ip >>> 16 & 0xff) + "." + (ip >>> 8 & 0xff) + "." + (ip & 0xff);
  }
}
