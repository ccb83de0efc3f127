package braid.daemon.host;

import braid.daemon.config.MacAddresses;
import braid.kernel.net.Link;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What finds an interface again after a reboot, which may have given its name to another one.
///
/// @param mac       of a NIC; 0 for a bridge, bond or VLAN device, whose address is a borrowed one
/// @param permanent `mac` is the hardware's. Any other may be drawn anew at each boot.
record InterfaceIdentity(String name, long mac, boolean permanent) {
  private static final Pattern LINE =
      Pattern.compile("([^\\s/:]{1,15}) (\\p{XDigit}{12})( permanent)?");

  static InterfaceIdentity of(Link link) {
    if (!link.kind().isEmpty() && !link.kind().equals("veth")) {
      return new InterfaceIdentity(link.name(), 0, false);
    }
    boolean permanent = link.permanentMac() != 0;
    return new InterfaceIdentity(
        link.name(), permanent ? link.permanentMac() : link.mac(), permanent);
  }

  /// Reads a [#line]; empty if it is none.
  static Optional<InterfaceIdentity> parse(String line) {
    return Optional.of(LINE.matcher(line))
        .filter(Matcher::matches)
        .map(at ->
            new InterfaceIdentity(
                at.group(1), Long.parseLong(at.group(2), 16), at.group(3) != null));
  }

  String line() {
    return "%s %012x%s".formatted(name, mac, permanent ? " permanent" : "");
  }

  /// The interface, if it is among `links`.
  Optional<Link> find(List<Link> links) {
    List<Link> same = links.stream().filter(link -> mac != 0 && of(link).mac == mac).toList();
    if (same.size() == 1) {
      return Optional.of(same.getFirst());
    }
    return (permanent ? same : links).stream().filter(link -> link.name().equals(name)).findFirst();
  }

  @Override
  public String toString() {
    return permanent ? name + " (" + MacAddresses.text(mac) + ")" : name;
  }
}
