package braid.directory;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// What a node knows of the LAN behind one of its NICs, and how other NICs send it beacons.
///
/// @param network      the operator's name for the LAN, empty for none
/// @param segment      a number shared by NICs that exchange beacons; 0 when it has heard none
/// @param state        whether the LAN answers through it
/// @param mtu          the largest payload that its interface and its switch port carry, bytes; 0
///                     when unknown
/// @param gateway      IPv4 address of the default gateway behind it, network order; 0 for none
/// @param vlans        VLANs that its node's guests use, at most [#VLANS_MAX]
/// @param missingVlans VLANs in use on its segment that it does not carry, at most [#VLANS_MAX]
/// @param beacon       where it takes beacons; null when they are off
/// @param withheld     it has carrier, and its record has none only so that other nodes avoid it
/// @param evidence     the details behind its state; null for a node that publishes none
public record NicLan(
    String network,
    int segment,
    State state,
    int mtu,
    int gateway,
    List<Integer> vlans,
    List<Integer> missingVlans,
    @Nullable Address beacon,
    boolean withheld,
    @Nullable Evidence evidence) {
  /// Most VLANs in one list.
  public static final int VLANS_MAX = 64;

  /// Of a NIC whose node publishes none of this.
  public static final NicLan UNKNOWN =
      new NicLan("", 0, State.UNCONFIRMED, 0, 0, List.of(), List.of(), null, false);

  private static final int VLAN_ID_MAX = 4094;

  /// Whether the LAN answers through a NIC.
  public enum State {
    /// There is no evidence either way.
    UNCONFIRMED,
    /// Another NIC or a host of the LAN answers.
    CONFIRMED,
    /// Those that should answer do not.
    SILENT
  }

  /// Where a NIC takes beacons.
  ///
  /// @param mac of its interface, 48 bits
  /// @param key authenticates beacons to it and their replies; a secret of the cluster
  public record Address(long mac, UUID key) {
    /// Checks the address.
    public Address {
      NicRecord.range("beacon address", mac, 1, NicRecord.MAC_MAX);
    }

    @Override
    public String toString() {
      return Ownership.text(mac);
    }
  }

  /// What the other nodes need to compare their NICs with this one. MAC addresses have 48 bits.
  /// The words are those of the failover plan, and a reader ignores one that it does not know.
  ///
  /// @param rule           the name of the rule that gave its state
  /// @param gatewayAnswers the gateway answers its ARP requests
  /// @param gatewayMac     the gateway's last known address, 0 for none
  /// @param hosts          the other hosts that it probes
  /// @param peerLoss       how many of its beacons are lost
  /// @param hostLoss       how many of its ARP requests are lost
  /// @param lossPercent    0 to 100
  /// @param stations       those of the hosts that any NIC probes which are on its own node
  /// @param former         NICs, as `NODE/NIC`, that were on its LAN and have heard nobody since
  ///     their nodes restarted
  public record Evidence(
      String rule,
      boolean gatewayAnswers,
      long gatewayMac,
      List<Long> hosts,
      String peerLoss,
      String hostLoss,
      int lossPercent,
      List<Long> stations,
      List<String> former) {
    /// Most entries in one list.
    public static final int LIST_MAX = 256;

    /// Checks all limits.
    public Evidence {
      for (String word : List.of(rule, peerLoss, hostLoss)) {
        NicRecord.range("length of a word", word.length(), 0, NicRecord.TEXT_MAX);
      }
      NicRecord.range("gateway address", gatewayMac, 0, NicRecord.MAC_MAX);
      NicRecord.range("loss", lossPercent, 0, 100);
      hosts = macs(hosts);
      stations = macs(stations);
      NicRecord.range("number of NICs", former.size(), 0, LIST_MAX);
      former.forEach(name ->
          NicRecord.range("length of a name", name.length(), 1, 2 * NicRecord.TEXT_MAX + 1));
      former = List.copyOf(former);
    }

    private static List<Long> macs(List<Long> macs) {
      NicRecord.range("number of addresses", macs.size(), 0, LIST_MAX);
      macs.forEach(mac -> NicRecord.range("address", mac, 0, NicRecord.MAC_MAX));
      return List.copyOf(macs);
    }

    private void write(JsonGenerator json) {
      json.writeStringProperty("rule", rule)
          .writeBooleanProperty("gateway_answers", gatewayAnswers)
          .writeNumberProperty("gateway_mac", gatewayMac)
          .writeStringProperty("peer_loss", peerLoss)
          .writeStringProperty("host_loss", hostLoss)
          .writeNumberProperty("loss", lossPercent);
      json.writeArrayPropertyStart("hosts");
      hosts.forEach(json::writeNumber);
      json.writeEndArray().writeArrayPropertyStart("stations");
      stations.forEach(json::writeNumber);
      json.writeEndArray().writeArrayPropertyStart("former");
      former.forEach(json::writeString);
      json.writeEndArray();
    }

    private static Evidence read(Map<?, ?> lan) {
      return new Evidence(
          JsonFields.get(lan, "rule", String.class),
          JsonFields.get(lan, "gateway_answers", Boolean.class),
          JsonFields.get(lan, "gateway_mac", Long.class),
          numbers(lan, "hosts"),
          JsonFields.get(lan, "peer_loss", String.class),
          JsonFields.get(lan, "host_loss", String.class),
          JsonFields.integer(lan, "loss"),
          numbers(lan, "stations"),
          JsonFields.words(lan, "former"));
    }

    private static List<Long> numbers(Map<?, ?> lan, String name) {
      List<?> list = JsonFields.get(lan, name, List.class);
      return list.stream()
          .map(one -> JsonFields.get(Collections.singletonMap(name, one), name, Long.class))
          .toList();
    }
  }

  /// Of a node that publishes no [Evidence].
  public NicLan(
      String network,
      int segment,
      State state,
      int mtu,
      int gateway,
      List<Integer> vlans,
      List<Integer> missingVlans,
      @Nullable Address beacon,
      boolean withheld) {
    this(network, segment, state, mtu, gateway, vlans, missingVlans, beacon, withheld, null);
  }

  /// Checks all limits.
  public NicLan {
    if (!network.isEmpty()) {
      NicRecord.text("network", network);
    }
    NicRecord.range("mtu", mtu, 0, Integer.MAX_VALUE);
    vlans = checked(vlans);
    missingVlans = checked(missingVlans);
  }

  private static List<Integer> checked(List<Integer> ids) {
    NicRecord.range("number of VLANs", ids.size(), 0, VLANS_MAX);
    ids.forEach(id -> NicRecord.range("VLAN", id, 1, VLAN_ID_MAX));
    return List.copyOf(ids);
  }

  /// Its LAN for people: the operator's name, or else the segment; empty when it has neither.
  public String name() {
    return !network.isEmpty() || segment == 0 ? network : "%08x".formatted(segment);
  }

  void write(JsonGenerator json) {
    json.writeObjectPropertyStart("lan")
        .writeStringProperty("network", network)
        .writeNumberProperty("segment", segment)
        .writeStringProperty("state", state.name())
        .writeNumberProperty("mtu", mtu)
        .writeNumberProperty("gateway", gateway);
    write(json, "vlans", vlans);
    write(json, "missing_vlans", missingVlans);
    if (beacon != null) {
      json.writeNumberProperty("mac", beacon.mac).writeStringProperty("key", beacon.key.toString());
    }
    if (withheld) {
      json.writeBooleanProperty("withheld", true);
    }
    if (evidence != null) {
      evidence.write(json);
    }
    json.writeEndObject();
  }

  private static void write(JsonGenerator json, String name, List<Integer> ids) {
    json.writeArrayPropertyStart(name);
    ids.forEach(json::writeNumber);
    json.writeEndArray();
  }

  /// The field `lan` of a NIC, which is left out while nothing is known. A state that only a newer
  /// node knows is no evidence.
  static NicLan read(Map<?, ?> nic) {
    if (!nic.containsKey("lan")) {
      return UNKNOWN;
    }
    Map<?, ?> lan = JsonFields.get(nic, "lan", Map.class);
    String state = JsonFields.get(lan, "state", String.class);
    return new NicLan(
        JsonFields.get(lan, "network", String.class),
        JsonFields.integer(lan, "segment"),
        Arrays.stream(State.values())
            .filter(each -> each.name().equals(state))
            .findFirst()
            .orElse(State.UNCONFIRMED),
        JsonFields.integer(lan, "mtu"),
        JsonFields.integer(lan, "gateway"),
        ids(lan, "vlans"),
        ids(lan, "missing_vlans"),
        lan.containsKey("key")
            ? new Address(
                JsonFields.get(lan, "mac", Long.class),
                UUID.fromString(JsonFields.get(lan, "key", String.class)))
            : null,
        lan.containsKey("withheld") && JsonFields.get(lan, "withheld", Boolean.class),
        lan.containsKey("rule") ? Evidence.read(lan) : null);
  }

  private static List<Integer> ids(Map<?, ?> lan, String name) {
    List<?> list = JsonFields.get(lan, name, List.class);
    return list.stream()
        .map(id -> JsonFields.integer(Collections.singletonMap(name, id), name))
        .toList();
  }
}
