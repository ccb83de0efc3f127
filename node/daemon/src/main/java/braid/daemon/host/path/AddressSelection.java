package braid.daemon.host.path;

import braid.daemon.config.FabricSpec;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Which of a host's addresses `also-listen` names. Immutable; any thread.
///
/// @param entries [FabricSpec#AUTO], names of interfaces and IP addresses
public record AddressSelection(HostNetwork host, List<String> entries) {
  /// Interfaces that container and VM managers make for networks inside one host.
  private static final Pattern INTERNAL =
      Pattern.compile(
          "(docker|virbr|lxcbr|lxdbr|incusbr|podman|cni|flannel|cali|cilium|kube-|nodelocaldns"
              + "|vboxnet|vmnet|weave).*|br-[0-9a-f]{12}");

  /// The addresses that are named, in the kernel's order.
  public List<IpAddress> selected() {
    return host.addresses().stream().filter(each -> each.reachable() && selects(each)).toList();
  }

  private boolean selects(IpAddress address) {
    return (entries.contains(FabricSpec.AUTO) && objection(address).isEmpty())
        || entries.contains(host.linkName(address))
        || entries.stream().anyMatch(entry -> address.address().equals(FabricSpec.literal(entry)));
  }

  /// Why `auto` leaves an address out; empty when it does not.
  public Optional<String> objection(IpAddress address) {
    if (host.link(address.link()).filter(this::internal).isPresent()) {
      return Optional.of("a container or NAT bridge");
    }
    return isPrivate(address.address()) ? Optional.empty() : Optional.of("a public address");
  }

  /// RFC 1918, RFC 6598 and RFC 4193.
  private static boolean isPrivate(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (address instanceof Inet6Address) {
      return (bytes[0] & 0xfe) == 0xfc;
    }
    return address.isSiteLocalAddress() || (bytes[0] == 100 && (bytes[1] & 0xc0) == 64);
  }

  private boolean internal(Link link) {
    boolean closedBridge = link.kind().equals("bridge") && host.uplinks(link).isEmpty();
    return !host.defaultLinks().contains(link.index())
        && (closedBridge || INTERNAL.matcher(link.name()).matches());
  }
}
