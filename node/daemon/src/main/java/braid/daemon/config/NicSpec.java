package braid.daemon.config;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A NIC of this node as configured.
///
/// @param name          the node's name for it
/// @param kind          how frames get to the wire
/// @param interfaceName the TAP that the node makes and removes, or the physical interface that it
///                      uses directly; of a PCI function its address, and of a vhost-user back-end
///                      its socket
/// @param bridge        bridge that the TAP joins, made when absent; null for none
/// @param uplink        physical port of the bridge, which joins it too, and whose carrier is this
///                      NIC's; null for none
/// @param speedMbps     line rate to use instead of the kernel's; 0 for the kernel's
/// @param mac           the NIC's own address in the directory; 0 for one made of its name
/// @param mtu           bytes of payload; 0 for the largest of the guests behind it
/// @param addresses     treatment of this host's addresses on the uplink
/// @param auto          the node chooses its interface (`packet: auto`); until then `interfaceName` is
///                      [#AUTO]
/// @param network       names its LAN, in place of what beacons find; empty for none
/// @param beacons       it sends and answers beacons
/// @param hostAccess    of a `packet` NIC: this node's guests reach its host through it
public record NicSpec(
    String name,
    Kind kind,
    String interfaceName,
    @Nullable String bridge,
    @Nullable String uplink,
    int speedMbps,
    long mac,
    int mtu,
    Addresses addresses,
    boolean auto,
    String network,
    boolean beacons,
    boolean hostAccess) {
  /// How frames get to the wire.
  public enum Kind {
    /// By a TAP, alone or in a bridge with a physical interface.
    TAP,
    /// By a packet socket on a physical interface, which the host goes on using.
    PACKET,
    /// By a macvtap, which takes over a physical interface.
    MACVTAP,
    /// By an AF_XDP socket, which takes over a physical interface.
    XDP,
    /// By a driver of ours for a PCI function, through VFIO.
    VFIO,
    /// By our virtio-net driver, as the front-end of a vhost-user socket.
    VHOST_USER
  }

  /// Treatment of the host's addresses on the uplink.
  public enum Addresses {
    /// They stay there, so the uplink must have none.
    KEEP,
    /// They move to the bridge, with all routes, as long as the NIC exists.
    MOVE
  }

  static final String HOST_ACCESS = "host-access";

  /// Only a TAP has these.
  private static final List<String> BRIDGED = List.of("bridge", "uplink", "addresses");

  static final List<String> KEYS =
      List.of(
          "tap",
          "packet",
          "macvtap",
          "xdp",
          "vfio",
          "vhost-user",
          "bridge",
          "uplink",
          "speed",
          "mac",
          "mtu",
          "addresses",
          "network",
          "beacons",
          HOST_ACCESS);
  private static final int SPEED_MAX = 10_000_000;

  /// Instead of a name: the interface of the default route.
  public static final String AUTO = "auto";

  private static final String MADE = "brd-";
  private static final int INTERFACE_NAME_MAX = 15;

  /// One `--nic NAME=KIND:IFNAME[,KEY=VALUE...]`.
  public static NicSpec option(String text) {
    OptionText option = written(text);
    return read(option.name(), option.field());
  }

  /// The keys of such an option, unchecked.
  static OptionText written(String text) {
    return OptionText.named(
        "--nic", "nic", text, words(List.of(Kind.values())), "a0=tap:brd-a0,bridge=br0");
  }

  public static NicSpec read(String name, Field field) {
    field.only(KEYS);
    Kind kind = kind(field);
    String checked = field.name(name);
    String given = interfaceName(name, kind, field);
    boolean auto = kind == Kind.PACKET && given.equals(AUTO);
    return new NicSpec(
        checked,
        kind,
        given,
        field.optionalInterface("bridge"),
        field.optionalInterface("uplink"),
        field.megabits("speed", SPEED_MAX, 0),
        field.mac("mac", 0),
        field.number("mtu", 68, 65_535, 0),
        field.choice("addresses", Addresses.class, Addresses.KEEP),
        auto,
        field.has("network") ? field.named("network", field.text("network", "")) : "",
        field.flag("beacons", true),
        field.flag(HOST_ACCESS, false));
  }

  private static String interfaceName(String name, Kind kind, Field field) {
    String key = Field.word(kind);
    if (kind == Kind.VFIO) {
      return field.pciAddress(key);
    }
    if (kind == Kind.VHOST_USER) {
      return field.socket(key, "/run/switch/" + name + ".sock", 0).toAbsolutePath().toString();
    }
    return field.interfaceName(key, field.required(key, "brd-" + name));
  }

  private static List<String> words(List<Kind> kinds) {
    return kinds.stream().map(Field::word).toList();
  }

  /// The kind whose key is there; it names the interface.
  private static Kind kind(Field field) {
    List<Kind> given =
        Stream.of(Kind.values()).filter(kind -> field.has(Field.word(kind))).toList();
    if (given.size() > 1) {
      throw field.wrong(
          Field.word(given.getLast()),
          field.what() + " has both '" + String.join("' and '", words(given)) + "'",
          "Keep one");
    }
    Kind kind = given.isEmpty() ? Kind.TAP : given.getFirst();
    for (String key : BRIDGED) {
      if (kind != Kind.TAP && field.has(key)) {
        throw field.wrong(
            key,
            "'" + key + "' of " + field.what() + " does not apply with '" + Field.word(kind) + "'",
            "Remove it, or use 'tap' for a NIC in a bridge");
      }
    }
    if (kind != Kind.PACKET && field.has(HOST_ACCESS)) {
      throw field.wrong(
          HOST_ACCESS,
          "'" + HOST_ACCESS + "' of " + field.what() + " applies only with 'packet'",
          "Remove it");
    }
    return kind;
  }

  /// The host's addresses move to the bridge.
  public boolean move() {
    return addresses == Addresses.MOVE;
  }

  /// The interface whose carrier counts.
  public String watched() {
    return uplink == null ? interfaceName : uplink;
  }

  /// The interface that the node makes: the TAP, or a macvtap named after the physical interface;
  /// null for none.
  public @Nullable String made() {
    return switch (kind) {
      case TAP -> interfaceName;
      case PACKET, XDP, VFIO, VHOST_USER -> null;
      case MACVTAP -> madeFor(interfaceName);
    };
  }

  private static String madeFor(String name) {
    String plain = MADE + name;
    return plain.getBytes(StandardCharsets.UTF_8).length <= INTERFACE_NAME_MAX
        ? plain
        : MADE + Integer.toHexString(name.hashCode());
  }

  /// The interface as the configuration names it.
  String written() {
    return auto ? AUTO : interfaceName;
  }

  /// What `packet: auto` is when the default route is on the interface `link`.
  public NicSpec onInterface(String link) {
    return new NicSpec(
        name,
        Kind.PACKET,
        link,
        null,
        null,
        speedMbps,
        mac,
        mtu,
        addresses,
        auto,
        network,
        beacons,
        hostAccess);
  }

  /// What `packet: auto` is when the default route is on a bridge: a TAP in it.
  ///
  /// @param port   the bridge's port to the LAN, whose carrier counts; null for none
  /// @param tapMtu bytes of payload
  public NicSpec onBridge(String hostBridge, @Nullable String port, int tapMtu) {
    return new NicSpec(
        name,
        Kind.TAP,
        madeFor(name),
        hostBridge,
        port,
        speedMbps,
        mac,
        tapMtu,
        addresses,
        auto,
        network,
        beacons,
        hostAccess);
  }

  @Override
  public String toString() {
    return "nic " + name;
  }
}
