package braid.ssi.view;

import java.util.List;

/// Why a node drops frames that a guest has sent. The order is part of the format of [NicList].
public enum RefusalCause {
  /// The guest may not use the source address, or the one that ARP or neighbour discovery states.
  ADDRESS("tx_drop_spoofed", "tx_drop_neighbour_spoofed", "tx_drop_source_invalid"),
  /// The guest may not use the frame's VLAN tag.
  VLAN("tx_drop_tagged", "tx_drop_vlan_invalid"),
  /// The destination is a group that no switch forwards.
  GROUP("tx_drop_reserved_group"),
  /// The virtio header does not fit the frame.
  HEADER("tx_drop_header_invalid");

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> counters;

  RefusalCause(String... counters) {
    this.counters = List.of(counters);
  }

  /// The counters of a switch port that it stands for.
  public List<String> counters() {
    return counters;
  }
}
