package braid.directory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.core.JsonGenerator;

/// What a node says of itself: all its NICs, and where this stands in the row of what it said.
///
/// As bytes it is JSON in UTF-8, the same in a file and between nodes, so that people can read
/// both: `{"format":1,"node":"a","incarnation":7,"sequence":3,"nics":[...]}`.
///
/// @param node        who says it
/// @param incarnation which life of the node, larger in each: when its process started, ns
/// @param sequence    grows with each publication of one life
/// @param nics        all of this node, no two of one name; sorted by it
record Publication(String node, long incarnation, long sequence, List<NicRecord> nics)
    implements NicNews {
  /// Longest form, bytes: ten times what the largest set of NICs needs.
  static final int SIZE_MAX = 4 << 20;

  static final int FORMAT = 1;
  private static final Pattern MAC = Pattern.compile("[0-9a-f]{2}(:[0-9a-f]{2}){5}");

  Publication {
    check(node, nics);
    nics = nics.stream().sorted(Comparator.comparing(NicRecord::nic)).toList();
  }

  /// Refuses a set of NICs that no node can have.
  ///
  /// @throws IllegalArgumentException saying why
  static void check(String node, Collection<NicRecord> nics) {
    if (nics.size() > NicTable.NICS_MAX) {
      throw new IllegalArgumentException(
          "node " + node + " has " + nics.size() + " NICs; at most " + NicTable.NICS_MAX);
    }
    Set<String> names = new HashSet<>();
    for (NicRecord nic : nics) {
      if (!nic.node().equals(node)) {
        throw new IllegalArgumentException(
            "node " + node + " cannot publish " + nic.nic() + " of node " + nic.node());
      }
      if (!names.add(nic.nic())) {
        throw new IllegalArgumentException("node " + node + " has two NICs called " + nic.nic());
      }
    }
  }

  @Override
  public byte[] bytes() {
    return JsonFields.bytes(json -> write(this, FORMAT, incarnation, sequence, nics, json));
  }

  /// Writes the fields that a publication and a [NicDelta] share.
  static void write(
      NicNews news,
      int format,
      long incarnation,
      long sequence,
      List<NicRecord> nics,
      JsonGenerator json) {
    json.writeNumberProperty("format", format)
        .writeStringProperty("node", news.node())
        .writeNumberProperty("incarnation", incarnation)
        .writeNumberProperty("sequence", sequence)
        .writeArrayPropertyStart("nics");
    nics.forEach(nic -> write(nic, json));
    json.writeEndArray();
  }

  private static void write(NicRecord nic, JsonGenerator json) {
    Endpoint address = nic.fabricAddress();
    json.writeStartObject()
        .writeStringProperty("nic", nic.nic())
        .writeStringProperty("mac", Ownership.text(nic.mac()))
        .writeStringProperty("kind", nic.kind())
        .writeNumberProperty("speed_mbps", nic.speedMbps())
        .writeBooleanProperty("carrier", nic.carrier())
        .writeNumberProperty("mtu", nic.mtu())
        .writeArrayPropertyStart("offloads");
    nic.offloads().forEach(json::writeString);
    json.writeEndArray()
        .writeNumberProperty("load_percent", nic.loadPercent())
        .writeStringProperty("fabric_address", address == null ? null : address.toString())
        .writeArrayPropertyStart("users");
    nic.users().forEach(json::writeString);
    json.writeEndArray();
    if (!nic.addresses().isEmpty()) {
      json.writeArrayPropertyStart("addresses");
      nic.addresses().forEach(each -> each.write(json));
      json.writeEndArray();
    }
    if (!nic.lan().equals(NicLan.UNKNOWN)) {
      nic.lan().write(json);
    }
    json.writeEndObject();
  }

  /// Reads the file of a node.
  ///
  /// @throws IllegalArgumentException when it is not a publication within all limits
  static Publication parse(byte[] bytes) {
    if (NicNews.parse(bytes) instanceof Publication publication) {
      return publication;
    }
    throw new IllegalArgumentException("it does not list all NICs of a node");
  }

  /// Reads one whose format is [#FORMAT].
  static Publication read(Map<?, ?> object) {
    String node = JsonFields.get(object, "node", String.class);
    return new Publication(
        node,
        JsonFields.get(object, "incarnation", Long.class),
        JsonFields.get(object, "sequence", Long.class),
        nics(node, object));
  }

  /// The field `nics`. Equal values are one object: the NICs of a node are much alike, and a large
  /// cluster has thousands.
  static List<NicRecord> nics(String node, Map<?, ?> object) {
    List<NicRecord> nics = new ArrayList<>();
    Map<Object, Object> values = new HashMap<>();
    for (Object nic : JsonFields.get(object, "nics", List.class)) {
      if (!(nic instanceof Map<?, ?> fields)) {
        throw new IllegalArgumentException("'nics' is not a list of objects");
      }
      nics.add(nic(node, fields, values));
    }
    return nics;
  }

  @SuppressWarnings("unchecked")
  private static <T> T one(Map<Object, Object> values, T value) {
    Object known = values.putIfAbsent(value, value);
    return known == null ? value : (T) known;
  }

  private static NicRecord nic(String node, Map<?, ?> nic, Map<Object, Object> values) {
    String mac = JsonFields.get(nic, "mac", String.class);
    if (!MAC.matcher(mac).matches()) {
      throw new IllegalArgumentException("'mac' is not six octets, such as 02:00:5e:00:00:01");
    }
    boolean lent = nic.get("fabric_address") != null || !nic.containsKey("fabric_address");
    return new NicRecord(
        node,
        JsonFields.get(nic, "nic", String.class),
        Long.parseLong(mac.replace(":", ""), 16),
        one(values, JsonFields.get(nic, "kind", String.class)),
        JsonFields.integer(nic, "speed_mbps"),
        JsonFields.get(nic, "carrier", Boolean.class),
        JsonFields.integer(nic, "mtu"),
        one(values, NicRecord.sorted(JsonFields.words(nic, "offloads"))),
        JsonFields.integer(nic, "load_percent"),
        lent
            ? one(values, Endpoint.parse(JsonFields.get(nic, "fabric_address", String.class)))
            : null,
        one(values, NicRecord.sorted(JsonFields.words(nic, "users"))),
        one(values, NodeAddress.read(nic)),
        NicLan.read(nic));
  }
}
