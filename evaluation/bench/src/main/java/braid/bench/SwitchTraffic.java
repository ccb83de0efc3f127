package braid.bench;

import java.util.Locale;
import java.util.stream.Stream;

/// The frames of a [FrameLoad].
enum SwitchTraffic {
  /// Untagged IPv4.
  IPV4,
  /// Untagged IPv6.
  IPV6,
  /// IPv4 with an 802.1Q tag.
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
}
