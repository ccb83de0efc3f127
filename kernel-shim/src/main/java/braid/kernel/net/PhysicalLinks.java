package braid.kernel.net;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Which interfaces are a NIC, or end at one. The rules of a [BridgeLease] make the same
/// distinction in the kernel, from the same lists.
public final class PhysicalLinks {
  /// The kinds besides hardware, which has no kind.
  static final List<String> KINDS = List.of("bond", "team", "vlan", "dsa");

  /// How the names of NICs begin. In a container the NICs are veth devices with such names.
  static final List<String> VETH_PREFIXES =
      Stream.concat(
              IntStream.range(0, 10).mapToObj(digit -> "eth" + digit),
              Stream.of("eno", "enp", "ens", "enx"))
          .toList();

  private PhysicalLinks() {}

  /// Whether `link` is one of them.
  public static boolean includes(Link link) {
    return link.kind().isEmpty()
        || KINDS.contains(link.kind())
        || (link.kind().equals("veth") && VETH_PREFIXES.stream().anyMatch(link.name()::startsWith));
  }
}
