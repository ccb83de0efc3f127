package braid.guest.discovery;

import braid.kernel.net.Link;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
  private static final String DISABLE = "disable_ipv6";

  private KernelInterfaces() {}

  /// Whether a front-end has, or had when it was killed, this interface as a member.
  public static boolean marked(Link link) {
    return link.altnames().stream().anyMatch(name -> name.startsWith(MARK));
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
