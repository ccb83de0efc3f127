package braid.cli.frontend;

import braid.cli.frontend.KernelNetwork.Device;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The settings of ifupdown: /etc/network/interfaces and the files that it includes.
///
/// @param lines of all those files, without comments and indentation
record IfupdownSettings(Device primary, List<String> lines) implements NetworkSettings {
  private static final int INCLUDE_DEPTH_MAX = 8;
  private static final Pattern DHCP = Pattern.compile("(?m)^iface\\s+\\S+\\s+inet\\s+dhcp");

  static Optional<NetworkSettings> find(GuestMachine machine, Device primary) {
    String name = primary.name();
    if (machine.read("/run/network/ifstate").lines().noneMatch((name + "=" + name)::equals)) {
      return Optional.empty();
    }
    List<String> lines = new ArrayList<>();
    include(machine, "/etc/network/interfaces", 0, lines);
    return Optional.of(new IfupdownSettings(primary, List.copyOf(lines)));
  }

  private static void include(GuestMachine machine, String file, int depth, List<String> into) {
    if (depth == INCLUDE_DEPTH_MAX) {
      return;
    }
    for (String line : machine.read(file).lines().map(String::strip).toList()) {
      String[] words = line.split("\\s+", 2);
      if (words.length == 2 && words[0].matches("source(-dir|-directory)?")) {
        String pattern =
            (words[1].startsWith("/") ? "" : file.substring(0, file.lastIndexOf('/') + 1))
                + words[1];
        boolean directory = !words[0].equals("source");
        for (String each : FilePattern.expand(machine, directory ? pattern + "/*" : pattern)) {
          if (!directory || each.matches(".*/[\\w-]+")) {
            include(machine, each, depth + 1, into);
          }
        }
      } else if (!line.startsWith("#")) {
        into.add(line);
      }
    }
  }

  @Override
  public String manager() {
    return "ifupdown";
  }

  /// The stanzas of the interface and of its aliases, such as `eth0:1`.
  @Override
  public Optional<String> configuration(Device device) {
    List<String> own = new ArrayList<>();
    boolean inside = false;
    for (String line : lines) {
      String[] words = line.split("\\s+", -1);
      if (words[0].equals("iface") && words.length > 1) {
        inside = words[1].equals(device.name()) || words[1].startsWith(device.name() + ":");
      }
      if (inside) {
        own.add(line);
      }
    }
    return own.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", own));
  }

  @Override
  public boolean usesDhcp(String configuration) {
    return DHCP.matcher(configuration).find();
  }

  @Override
  public String nameOnSsi0(Device vlan) {
    return vlan.name().replaceAll("\\b" + Pattern.quote(primary.name()) + "\\b", "ssi0");
  }

  @Override
  public List<String> planLines(List<Device> vlans) {
    return Stream.concat(
            Stream.of("manager=ifupdown"), vlans.stream().map(vlan -> "vlan=" + vlan.name()))
        .toList();
  }
}
