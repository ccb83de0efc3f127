package braid.kernel.link;

import braid.kernel.net.Link;
import braid.kernel.netlink.PhysicalKinds;

/// Which interfaces are a NIC, or end at one. The rules of a `BridgeLease` make the same
/// distinction in the kernel, from the same lists.
public final class PhysicalLinks {
  private PhysicalLinks() {}

  /// Whether `link` is one of them.
  public static boolean includes(Link link) {
    return link.kind().isEmpty()
        || PhysicalKinds.KINDS.contains(link.kind())
        || (link.kind().equals("veth")
            && PhysicalKinds.VETH_PREFIXES.stream().anyMatch(link.name()::startsWith));
  }
}
