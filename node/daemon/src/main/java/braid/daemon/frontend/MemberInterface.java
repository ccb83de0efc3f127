package braid.daemon.frontend;

import braid.kernel.filter.IngressDrop;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
  private static final String MARK = "braid.member.";
  private static final Path IPV6 = Path.of("/proc/sys/net/ipv6/conf");
  private static final String DISABLE = "disable_ipv6";

  private MemberInterface() {}

  /// Whether a front-end has, or had when it was killed, this interface as a member.
  static boolean marked(Link link) {
    return link.altnames().stream().anyMatch(name -> name.startsWith(MARK));
  }

  /// Marks and isolates an interface.
  static void take(Netlink netlink, Link link) {
    if (!marked(link)) {
      netlink.addName(link.index(), MARK + link.index());
    }
    IngressDrop.add(netlink, link);
    keep(netlink, link);
  }

  /// Undoes what a network manager has done to a member since.
  static void keep(Netlink netlink, Link link) {
    disableIpv6(link, true);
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
    disableIpv6(link, ipv6Disabled("default"));
    link.altnames().stream()
        .filter(name -> name.startsWith(MARK))
        .forEach(name -> netlink.removeName(link.index(), name));
  }

  /// Whether IPv6 is off on the interface of this name, or the kernel has none.
  static boolean ipv6Disabled(String name) {
    try {
      return !Files.readString(IPV6.resolve(name).resolve(DISABLE)).startsWith("0");
    } catch (IOException _) {
      return true;
    }
  }

  /// Turns IPv6 off or on for an interface.
  static void disableIpv6(Link link, boolean disabled) {
    try {
      if (ipv6Disabled(link.name()) != disabled) {
        Files.writeString(IPV6.resolve(link.name()).resolve(DISABLE), disabled ? "1" : "0");
      }
    } catch (NoSuchFileException _) {
      // The kernel has no IPv6, or the interface has just been renamed or removed.
    } catch (IOException e) {
      LOG.warn("IPv6 on {} cannot be changed: {}", link.name(), Failures.words(e));
    }
  }
}
