package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.CONFLICT;

import braid.control.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the host does for a domain's interface before it is attached.
///
/// @param hostInterface the bridge or interface that it is connected to; empty for none
/// @param place         the same for messages
/// @param settings      those of a guest that keep its address, VLAN, MTU and queues
/// @param macvtap       it is no port of a bridge, and does not reach its host
/// @param oneAddress    it gets unicast only for the interface's MAC address
record FormerPort(
    String hostInterface,
    String place,
    Map<String, String> settings,
    boolean macvtap,
    boolean oneAddress) {
  /// The children of an interface that describe the host's side, which the guest replaces.
  static final List<String> REPLACED =
      List.of("source", "target", "vlan", "mtu", "tune", "backend", "port");

  /// Those that describe the machine's device. Unknown ones are refused, as they may restrict it.
  private static final List<String> KEPT =
      List.of("mac", "model", "driver", "address", "alias", "boot", "rom", "acpi", "link");

  /// Restrictions and switches that an interface, a port group or a network may have.
  private static final String LOST =
      "bandwidth | virtualport | port[@isolated='yes'] | vlan[@trunk='yes'] | link[@state='down']"
          + " | vlan[tag[2] or tag/@nativeMode]"
          + " | source[@mode='private'] | forward[@mode='private' or @mode='hostdev']";

  /// Reads an `<interface>`, and refuses one that would lose something.
  static FormerPort of(XmlElement nic) {
    String subject = "interface " + nic.text("mac/@address");
    refuseDevice(nic, subject);
    // The first of these that has a setting decides it.
    List<XmlElement> layers = new ArrayList<>(List.of(nic));
    String type = nic.get("type");
    String host =
        nic.text("self::*[@type='bridge']/source/@bridge | self::*[@type='direct']/source/@dev");
    String place = host.isEmpty() ? "a network of type '" + type + "'" : host;
    if (type.equals("network")) {
      XmlElement network = Domain.network(nic.text("source/@network"));
      String group = nic.text("source/@portgroup");
      network.all("portgroup").stream()
          .filter(each ->
              group.isEmpty() ? each.get("default").equals("yes") : each.get("name").equals(group))
          .forEach(layers::add);
      layers.add(network);
      host = network.text("bridge/@name | self::*[not(bridge/@name)]/forward/interface/@dev");
      place = "libvirt's network '" + network.text("name") + "'";
    }
    refuseLosses(layers, subject, place);
    Map<String, String> settings = new TreeMap<>();
    Map.of(
            "mac",
            "mac/@address",
            "vlan",
            "vlan/tag/@id[. > 0]",
            "mtu",
            "mtu/@size",
            "queues",
            "driver/@queues")
        .forEach((key, path) ->
            layers.stream()
                .filter(layer -> layer.has(path))
                .findFirst()
                .ifPresent(layer -> settings.put(key, layer.text(path))));
    XmlElement last = layers.getLast();
    boolean macvtap =
        type.equals("direct")
            || last.has(
                "forward[@mode='vepa' or @mode='passthrough'] | self::*[not(bridge/@name)]/forward[@mode='bridge']");
    boolean ownFilters =
        layers.stream()
            .map(layer -> layer.get("trustGuestRxFilters"))
            .filter(value -> !value.isEmpty())
            .findFirst()
            .orElse("no")
            .equals("yes");
    boolean oneAddress =
        macvtap
            ? !ownFilters && !last.has("*[@mode='passthrough']")
            : last.has("bridge[@macTableManager='libvirt']");
    return new FormerPort(host, place, settings, macvtap, oneAddress);
  }

  private static void refuseLosses(List<XmlElement> layers, String subject, String place) {
    for (XmlElement layer : layers) {
      boolean own = layer.equals(layers.getFirst());
      Stream<XmlElement> unknown =
          layer.all("*").stream()
              .filter(
                  child -> own && !KEPT.contains(child.name()) && !REPLACED.contains(child.name()));
      String lost =
          Stream.concat(layer.all(LOST).stream(), unknown)
              .distinct()
              .map(child -> child.toString().replaceAll("\n *", ""))
              .collect(Collectors.joining(" and "));
      if (!lost.isEmpty()) {
        throw new RefusedException(
            CONFLICT,
            subject + " would lose " + lost + (own ? "" : " of " + place),
            "Remove that with 'virsh %s', or leave the machine on its bridge and see 'braid protect --help'."
                .formatted(own ? "edit" : "net-edit"));
      }
    }
  }

  private static void refuseDevice(XmlElement nic, String subject) {
    if (List.of("vhostuser", "hostdev", "vdpa").contains(nic.get("type"))) {
      throw new RefusedException(
          CONFLICT,
          subject + " is of type '" + nic.get("type") + "', and was not attached by this command",
          "Put it on a bridge with 'virsh edit' first, or use 'braid guest-config'.");
    }
    String model = nic.text("model/@type");
    if (!model.startsWith("virtio")) {
      throw new RefusedException(
          CONFLICT,
          subject + " has the model '" + model + "', and the machine may have no driver for virtio",
          "Give it <model type='virtio'/> with 'virsh edit', and check that its network still works.");
    }
  }
}
