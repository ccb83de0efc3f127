package braid.daemon.config;

import braid.ssi.bond.BondConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A Linux bridge of the host that the node protects, as configured.
///
/// @param bond chooses between its uplink and other NICs; has the bridge's name
/// @param filterBorrowed frames of other nodes go through the bridge and its packet filter
/// @param resetNic whether a hung NIC of its uplink is set down and up during a failover
/// @param rateMbps most that it sends, and most that it receives, during a failover, Mbit/s; 0 for
///     no limit
/// @param accepted the names of the differences between its uplink and its standby port with which
///     it may fail over
public record BridgeSpec(
    BondSpec bond, boolean filterBorrowed, boolean resetNic, int rateMbps, List<String> accepted) {
  /// Most protected bridges of one node.
  static final int MAX = 64;

  static final List<String> KEYS =
      List.of(
          "members",
          "priorities",
          "remote-max",
          "reselect",
          "ccm",
          "idle-interval",
          "hold",
          "hold-max",
          "flap",
          "rate",
          "announce-rate",
          "filter-borrowed",
          "reset-nic",
          "accept");

  /// The keys that are not those of its bond.
  private static final List<String> OWN_KEYS =
      List.of("filter-borrowed", "rate", "reset-nic", "accept");

  /// Proxmox VE's `ifreload` leaves ports in a bridge whose names begin with `tap`.
  private static final String STANDBY = "tapb-";

  private static final int RATE_MAX = 1_000_000;
  private static final int SHORT_NAME = 10;

  /// Reads one.
  ///
  /// @throws ConfigException with place and remedy
  public static BridgeSpec read(String name, Field field) {
    Map<String, Value> values = new LinkedHashMap<>(field.only(KEYS).values());
    values.keySet().removeIf(key -> OWN_KEYS.contains(ValueParser.key(key)));
    if (!field.has("members")) {
      values.put("members", new Value.Text(MemberPattern.ANY, field.where()));
    }
    return new BridgeSpec(
        BondSpec.read(
            field.interfaceName("name", name), new Field(field.what(), field.where(), values)),
        field.flag("filter-borrowed", false),
        field.flag("reset-nic", true),
        field.megabits("rate", RATE_MAX, 0),
        field.items("accept"));
  }

  /// The bridge's interface.
  public String name() {
    return bond.name();
  }

  /// The interface of the standby port.
  public String standby() {
    return STANDBY
        + (name().length() <= SHORT_NAME ? name() : Integer.toHexString(name().hashCode()));
  }

  /// How to protect a bridge, as a sentence without its full stop. Linux allows more names than a
  /// node does.
  public static String howToProtect(String bridge) {
    return Field.isName(bridge)
        ? "Run 'braid protect " + bridge + "' on each host"
        : "To protect it, first give it a name of letters, digits, '.', '_' and '-'";
  }

  /// Whether an interface has the name of some bridge's standby port.
  public static boolean isStandby(String interfaceName) {
    return interfaceName.startsWith(STANDBY);
  }

  /// The NIC that lends and watches the uplink when no configured one does.
  public NicSpec nic() {
    return new NicSpec(
            name() + "-up",
            NicSpec.Kind.PACKET,
            name(),
            null,
            null,
            0,
            0,
            0,
            NicSpec.Addresses.KEEP,
            true,
            "",
            true,
            true)
        .onBridge(name(), null, 0);
  }

  /// The bond as it runs: it prefers the NIC `uplink`, and leaves announcements to the bridge.
  public BondSpec bondWith(String uplink) {
    BondConfig settings = bond.settings();
    return new BondSpec(
        name(),
        Stream.concat(Stream.of(new MemberPattern("", uplink)), bond.members().stream())
            .distinct()
            .toList(),
        bond.priorities(),
        bond.remoteMax(),
        settings.withPrimary(uplink).withAnnouncements(0, settings.announce().intervalNanos()));
  }

  @Override
  public String toString() {
    return "bridge " + name();
  }
}
