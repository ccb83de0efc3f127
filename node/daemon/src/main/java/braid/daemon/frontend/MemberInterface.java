package braid.daemon.frontend;

import braid.guest.discovery.KernelInterfaces;
import braid.kernel.filter.IngressDrop;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the kernel's IP stack off an interface that is a member of the front-end's bond. Otherwise
/// the stack would get each frame twice, by the member and by `ssi0`, which may have the same MAC.
///
/// The interface is marked with an altname, by which the next process finds it after a kill.
///
/// **Thread**: that of the [Netlink]. **Errors**: [braid.kernel.LinuxException].
final class MemberInterface {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  private MemberInterface() {}

  /// Marks and isolates an interface.
  static void take(Netlink netlink, Link link) {
    if (!KernelInterfaces.marked(link)) {
      netlink.addName(link.index(), KernelInterfaces.MARK + link.index());
    }
    IngressDrop.add(netlink, link);
    keep(netlink, link);
  }

  /// Undoes what a network manager has done to a member since.
  static void keep(Netlink netlink, Link link) {
    KernelInterfaces.disableIpv6(link, true);
    for (IpAddress address : netlink.addresses()) {
      if (address.link() == link.index()) {
        netlink.removeAddress(address);
        LOG.warn(
            "{} is a member of the front-end, so its address {} was removed. Exclude it from the"
                + " network configuration",
            link.name(),
            address);
      }
    }
    if (!link.up()) {
      netlink.setUp(link.index(), true);
    }
  }

  /// Leaves the interface as its driver makes it: down, and with the default for IPv6.
  static void release(Netlink netlink, Link link) {
    netlink.setUp(link.index(), false);
    IngressDrop.remove(netlink, link);
    KernelInterfaces.disableIpv6(link, KernelInterfaces.ipv6Disabled("default"));
    link.altnames().stream()
        .filter(name -> name.startsWith(KernelInterfaces.MARK))
        .forEach(name -> netlink.removeName(link.index(), name));
  }
}
