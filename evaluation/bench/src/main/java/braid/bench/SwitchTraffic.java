package braid.bench;

import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Stream;

/// What passes the switch in `bench switch`.
enum SwitchTraffic {
  /// Untagged IPv4 between two guests.
  IPV4,
  /// Untagged IPv6 between two guests.
  IPV6,
  /// IPv4 with an 802.1Q tag between two guests.
  VLAN,
  /// Untagged IPv4 between a guest and the uplink, both ways.
  UPLINK;

  /// The traffic of this name on the command line.
  ///
  /// @throws IllegalArgumentException if there is none
  static SwitchTraffic of(String word) {
    return Stream.of(values())
        .filter(traffic -> traffic.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("--traffic is ipv4, ipv6, vlan or uplink, not " + word));
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether our driver is the guest of both sides, because testpmd cannot make such frames.
  boolean needsOurDriver() {
    return this == IPV6 || this == VLAN;
  }

  /// The start of a UDP packet from guest 0 or 1 to the other, up to the field of its protocol.
  byte[] header(int sender) {
    String addresses = (Testpmd.mac(1 - sender) + Testpmd.mac(sender)).replace(":", "");
    String tag = this == VLAN ? "81000007" : "";
    return HexFormat.of()
        .parseHex(
            addresses + tag + (this == IPV6 ? "86dd60000000000811" : "08004500001c000040004011"));
  }
}
