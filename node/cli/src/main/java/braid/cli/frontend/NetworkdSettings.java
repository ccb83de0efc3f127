package braid.cli.frontend;

import braid.cli.frontend.KernelNetwork.Device;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The settings of systemd-networkd. They include those of netplan, which writes files for it.
///
/// @param networkFile the `.network` file that networkd applies to `primary`
record NetworkdSettings(GuestMachine machine, Device primary, String networkFile)
    implements NetworkSettings {
  private static final Pattern DHCP = Pattern.compile("(?m)^\\s*DHCP\\s*=\\s*(yes|true|ipv4)");

  /// networkd hashes the first of these udev properties to get the IAID of DHCPv4 and DHCPv6.
  private static final List<String> PERSISTENT_NAMES =
      List.of("ID_NET_NAME_ONBOARD", "ID_NET_NAME_SLOT", "ID_NET_NAME_PATH", "ID_NET_NAME_MAC");

  static Optional<NetworkSettings> find(GuestMachine machine, Device primary) {
    return machine.isActive("systemd-networkd")
        ? networkFile(machine, primary).map(file -> new NetworkdSettings(machine, primary, file))
        : Optional.empty();
  }

  private static Optional<String> networkFile(GuestMachine machine, Device device) {
    return value(state(machine, device), "NETWORK_FILE");
  }

  /// `networkctl` shows the same, but it needs D-Bus, and has JSON only in recent versions.
  private static String state(GuestMachine machine, Device device) {
    return machine.read("/run/systemd/netif/links/" + device.index());
  }

  private static Optional<String> value(String lines, String key) {
    return lines
        .lines()
        .filter(line -> line.startsWith(key + "="))
        .map(line -> line.substring(key.length() + 1).replace("\"", ""))
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  @Override
  public String manager() {
    return networkFile.contains("/10-netplan-") ? "netplan" : "systemd-networkd";
  }

  @Override
  public Optional<String> configuration(Device device) {
    Optional<String> own = networkFile(machine, device).map(this::withDropIns);
    if (device.equals(primary)) {
      return own;
    }
    // A VLAN needs no file of its own, but networkd must be the one that creates it.
    Pattern created =
        Pattern.compile("(?m)^\\s*VLAN\\s*=\\s*" + Pattern.quote(device.name()) + "\\s*$");
    return created.matcher(withDropIns(networkFile)).find()
        ? own.or(() -> Optional.of(""))
        : Optional.empty();
  }

  private String withDropIns(String file) {
    StringBuilder text = new StringBuilder(machine.read(file));
    String dropIns = "/systemd/network" + file.substring(file.lastIndexOf('/')) + ".d/*.conf";
    for (String folder : List.of("/usr/lib", "/usr/local/lib", "/run", "/etc")) {
      FilePattern.expand(machine, folder + dropIns)
          .forEach(dropIn -> text.append('\n').append(machine.read(dropIn)));
    }
    return text.toString();
  }

  @Override
  public boolean usesDhcp(String configuration) {
    return DHCP.matcher(configuration).find();
  }

  @Override
  public String nameOnSsi0(Device vlan) {
    return vlan.name();
  }

  @Override
  public List<String> planLines(List<Device> vlans) {
    List<String> lines =
        new ArrayList<>(List.of("manager=networkd", "network-file=" + networkFile));
    persistentName(primary).forEach(name -> lines.add("persistent-name=ssi0 " + name));
    for (Device vlan : vlans) {
      lines.add(("vlan=" + vlan.name() + " " + networkFile(machine, vlan).orElse("")).strip());
      persistentName(vlan)
          .forEach(name -> lines.add("persistent-name=" + vlan.name() + " " + name));
    }
    return lines;
  }

  /// At most one. Without it networkd hashes the MAC address, which stays the same.
  private Stream<String> persistentName(Device device) {
    String properties =
        machine
            .run("udevadm", "info", "--query=property", "/sys/class/net/" + device.name())
            .text();
    return PERSISTENT_NAMES.stream().flatMap(key -> value(properties, key).stream()).limit(1);
  }
}
