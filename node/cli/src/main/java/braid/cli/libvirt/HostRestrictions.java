package braid.cli.libvirt;

import braid.daemon.host.Uplinks;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.kernel.rules.PortComparison.Port;
import braid.kernel.rules.StationRules;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds what the host does to a domain's port although its definition does not say so. None of it
/// would hold for the attached machine, whose frames can leave by other hosts.
final class HostRestrictions {
  private static final Path HOOKS = Path.of("/etc/libvirt/hooks");
  private static final int NAMED_MAX = 8;

  /// A call of a program that can change a port, outside a comment.
  private static final Pattern CHANGES_PORTS =
      Pattern.compile(
          "(?m)^[^#\n]*\\b(bridge +(link|vlan|fdb)|tc +(qdisc|filter|class)|bridge_slave|nft|ebtables|ip6?tables)\\b");

  private HostRestrictions() {}

  /// Their names, for people.
  static List<String> of(Domain domain, XmlElement nic, FormerPort port) {
    String current =
        "devices/interface[mac/@address='" + nic.text("mac/@address") + "']/target/@dev";
    String live = domain.active() ? domain.current().text(current) : "";
    List<String> found = new ArrayList<>();
    try (Netlink netlink = new Netlink()) {
      Optional<Link> bridge =
          netlink.link(port.hostInterface()).filter(link -> link.kind().equals("bridge"));
      if (bridge.isPresent()) {
        Optional<Link> tap = live.isEmpty() ? Optional.empty() : netlink.link(live);
        tap.ifPresent(it -> found.addAll(settings(netlink, bridge.get(), it, port)));
        // libvirt numbers the ports that have no name, and a rule may match all of them.
        String named = nic.text("target/@dev");
        List<Port> ports = new ArrayList<>();
        ports.add(new Port(named.isEmpty() ? "vnet999999" : named, 0, "tun"));
        tap.map(Port::of).ifPresent(ports::add);
        Uplinks.of(bridge.get(), netlink.links(), true).stream().map(Port::of).forEach(ports::add);
        StationRules.find(bridge.get(), ports).forEach(name -> found.add("the filter " + name));
      }
    } catch (LinuxException e) {
      found.add("whatever its port has, which cannot be read (" + e.getMessage() + ")");
    }
    found.addAll(hooks());
    return found.stream().limit(NAMED_MAX).toList();
  }

  private static List<String> settings(Netlink netlink, Link bridge, Link tap, FormerPort port) {
    BridgePorts ports = new BridgePorts(netlink);
    List<String> found = new ArrayList<>(ports.settings(tap.index()).restrictions());
    if (port.oneAddress()) {
      // libvirt itself has turned these off, and anti-spoofing replaces them.
      found.removeAll(List.of("learning off", "flood off"));
    }
    found.replaceAll(flag -> "'%s' of its port %s".formatted(flag, tap.name()));
    if (LinkDetails.of(netlink, bridge).vlanType() != 0) {
      String tag = port.settings().get("vlan");
      int vlan = tag == null ? LinkDetails.defaultPvid(netlink, bridge) : Integer.parseInt(tag);
      if (!List.of(new BridgePorts.Vlans(vlan, vlan, true, true))
          .equals(ports.vlans().get(tap.index()))) {
        found.add("the VLANs of its port " + tap.name());
      }
    }
    return found;
  }

  /// A stopped machine has no port to look at, and a hook sets it up anew at each start.
  private static List<String> hooks() {
    if (!Files.isDirectory(HOOKS)) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(HOOKS, 2)) {
      for (Path hook : all.filter(Files::isRegularFile).filter(Files::isExecutable).toList()) {
        if (HOOKS.relativize(hook).toString().matches("(qemu|network)(\\.d/.*)?")
            && CHANGES_PORTS.matcher(Files.readString(hook, StandardCharsets.ISO_8859_1)).find()) {
          found.add("what the hook " + hook + " may do to its port");
        }
      }
    } catch (IOException e) {
      found.add("libvirt's hooks, which cannot be read (" + Failures.words(e) + ")");
    }
    return List.copyOf(found);
  }
}
