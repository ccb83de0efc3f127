package braid.control;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A guest as operators think of it. A per-NIC or transparent guest has several devices, which a
/// status lists one by one, as `vm1`, `vm1:2` and so on.
///
/// @param devices at least one
public record WholeGuest(String name, List<NodeView.Guest> devices) {
  private static final Pattern DEVICE_NUMBER = Pattern.compile(":\\d+$");

  /// The machines of a node, in the order of their first devices.
  public static List<WholeGuest> of(NodeView.Status status) {
    return of(status.guests());
  }

  /// The machines that have these devices.
  public static List<WholeGuest> of(List<NodeView.Guest> devices) {
    return devices.stream()
        .collect(
            Collectors.groupingBy(
                device -> nameOf(device.name()), LinkedHashMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(one -> new WholeGuest(one.getKey(), one.getValue()))
        .toList();
  }

  /// The name of the machine that has this device.
  public static String nameOf(String device) {
    return DEVICE_NUMBER.matcher(device).replaceFirst("");
  }

  /// Whether any guest sends through a member of a bond now, or would if it ran. The bond's own
  /// choice says nothing if all its running guests choose for themselves.
  public static boolean uses(List<WholeGuest> all, NodeView.Bond bond, NodeView.Member member) {
    List<WholeGuest> running =
        all.stream().filter(it -> it.attached() && it.uplink().equals(bond.name())).toList();
    return running.isEmpty()
        ? member.active()
        : running.stream().anyMatch(machine -> machine.uses(member));
  }

  /// The name of the port that counts what all per-NIC guests pass through a member.
  public static String devicesPort(NodeView.Bond bond, NodeView.Member member) {
    return bond.name() + ":" + clusterName(member);
  }

  /// Whether a bond is only the way of per-NIC guests' devices to one NIC, so that they choose
  /// another device when it has no member.
  public static boolean servesDevices(String bond) {
    return bond.contains(":");
  }

  private static String clusterName(NodeView.Member member) {
    return member.name().contains("/") ? member.name() : member.node() + "/" + member.name();
  }

  /// Whether it sends through this member of its bond, which chooses for a guest without [#nics].
  public boolean uses(NodeView.Member member) {
    return nics().isEmpty() ? member.active() : nics().contains(clusterName(member));
  }

  /// The NICs through which its devices send, as `NODE/NIC`.
  public List<String> nics() {
    return devices.stream()
        .map(NodeView.Guest::sendsThrough)
        .filter(nic -> !nic.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /// Whether the driver of any device is ready.
  public boolean attached() {
    return devices.stream().anyMatch(NodeView.Guest::attached);
  }

  /// Its bond or NIC.
  public String uplink() {
    return devices.getFirst().uplink();
  }

  /// The device whose state stands for all: a refused one, or else an attached one.
  public NodeView.Guest telling() {
    return Stream.concat(
            devices.stream().filter(device -> !device.refusal().isEmpty()),
            devices.stream().filter(NodeView.Guest::attached))
        .findFirst()
        .orElse(devices.getFirst());
  }

  /// The names of its devices, which are those of their ports.
  public List<String> ports() {
    return devices.stream().map(NodeView.Guest::name).toList();
  }
}
