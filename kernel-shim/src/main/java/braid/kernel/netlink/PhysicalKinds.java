package braid.kernel.netlink;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The kinds (`IFLA_INFO_KIND`) and names of the interfaces that are a NIC, or end at one.
/// `PhysicalLinks` and the nftables rules of a `BridgeLease` both use these lists, so they agree.
public final class PhysicalKinds {
  /// The kinds besides hardware, which has no kind.
  public static final List<String> KINDS = List.of("bond", "team", "vlan", "dsa");

  /// How the names of NICs begin. In a container the NICs are veth devices with such names.
  public static final List<String> VETH_PREFIXES =
      Stream.concat(
              IntStream.range(0, 10).mapToObj(digit -> "eth" + digit),
              Stream.of("eno", "enp", "ens", "enx"))
          .toList();

  private PhysicalKinds() {}
}
