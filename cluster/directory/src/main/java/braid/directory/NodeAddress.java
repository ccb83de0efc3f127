package braid.directory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/// One of the addresses at which a node's fabric listens, as published with one of its NICs.
///
/// @param at    an IP address, never a host name, and the port
/// @param link  the physical interface below the address, 1 to 63 characters
/// @param mtu   of the interface that has the address, bytes
/// @param onNic that physical interface is the NIC's own, so the two fail together
/// @param speedMbps of that physical interface, Mbit/s; 0 when unknown
public record NodeAddress(Endpoint at, String link, int mtu, boolean onNic, int speedMbps) {
  /// Most addresses of one node.
  public static final int MAX = 16;

  /// Checks all limits.
  public NodeAddress {
    InetAddress.ofLiteral(at.host());
    NicRecord.text("link", link);
    NicRecord.range("mtu", mtu, 0, Integer.MAX_VALUE);
    NicRecord.range("speed", speedMbps, 0, Integer.MAX_VALUE);
  }

  /// For a socket; asks no name service.
  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(InetAddress.ofLiteral(at.host()), at.port());
  }

  void write(JsonGenerator json) {
    json.writeStartObject()
        .writeStringProperty("at", at.toString())
        .writeStringProperty("link", link)
        .writeNumberProperty("mtu", mtu)
        .writeBooleanProperty("on_nic", onNic);
    if (speedMbps != 0) {
      json.writeNumberProperty("speed", speedMbps);
    }
    json.writeEndObject();
  }

  /// The field `addresses` of a NIC, which is left out when there are none.
  static List<NodeAddress> read(Map<?, ?> nic) {
    if (!nic.containsKey("addresses")) {
      return List.of();
    }
    List<NodeAddress> all = new ArrayList<>();
    for (Object each : JsonFields.get(nic, "addresses", List.class)) {
      if (!(each instanceof Map<?, ?> fields)) {
        throw new IllegalArgumentException("'addresses' is not a list of objects");
      }
      all.add(
          new NodeAddress(
              Endpoint.parse(JsonFields.get(fields, "at", String.class)),
              JsonFields.get(fields, "link", String.class),
              JsonFields.integer(fields, "mtu"),
              JsonFields.get(fields, "on_nic", Boolean.class),
              fields.containsKey("speed") ? JsonFields.integer(fields, "speed") : 0));
    }
    return List.copyOf(all);
  }
}
