package braid.guest.discovery;

import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a front-end reads and changes on the kernel's interface of a NIC, besides its link.
///
/// **Thread**: any.
public final class KernelInterfaces {
  /// The beginning of the altname that marks a member on the kernel's driver.
  public static final String MARK = "braid.member.";

  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");
  private static final Path IPV6 = Path.of("/proc/sys/net/ipv6/conf");
  private static final Path PACKET_SOCKETS = Path.of("/proc/thread-self/net/packet");
  private static final String DISABLE = "disable_ipv6";

  private KernelInterfaces() {}

  /// Whether a front-end has, or had when it was killed, this interface as a member.
  public static boolean marked(Link link) {
    return link.altnames().stream().anyMatch(name -> name.startsWith(MARK));
  }

  /// Whether somebody has begun to use an interface that was down: it has an address, other
  /// settings, a master, an interface above it, or a packet socket such as a DHCP client's. The
  /// kernel does not show that somebody has only set it up while it was up.
  ///
  /// @param links all interfaces now
  static boolean takenSince(Link before, List<Link> links, Netlink netlink) {
    int index = before.index();
    return links.stream()
            .anyMatch(it -> it.index() == index ? reconfigured(before, it) : above(it, index))
        || netlink.addresses().stream().anyMatch(address -> address.link() == index)
        || hasPacketSocket(index);
  }

  private static boolean reconfigured(Link before, Link now) {
    return now.master() != 0
        || now.mtu() != before.mtu()
        || now.mac() != before.mac()
        || !now.name().equals(before.name());
  }

  /// A veth's lower interface is only its peer.
  private static boolean above(Link other, int index) {
    return other.lower() == index && !other.kind().equals("veth");
  }

  private static boolean hasPacketSocket(int index) {
    try {
      // The columns are sk, RefCnt, Type, Proto and Iface.
      return Files.readAllLines(PACKET_SOCKETS).stream()
          .anyMatch(line -> line.matches("(\\S+\\s+){4}" + index + "\\s.*"));
    } catch (IOException _) {
      // The kernel has no packet sockets.
      return false;
    }
  }

  /// Whether IPv6 is off on the interface of this name, or the kernel has none.
  public static boolean ipv6Disabled(String name) {
    try {
      return !Files.readString(IPV6.resolve(name).resolve(DISABLE)).startsWith("0");
    } catch (IOException _) {
      return true;
    }
  }

  /// Turns IPv6 off or on for an interface.
  public static void disableIpv6(Link link, boolean disabled) {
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
