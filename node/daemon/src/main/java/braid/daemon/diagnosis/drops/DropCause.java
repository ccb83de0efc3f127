package braid.daemon.diagnosis.drops;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The classes of all drop counters. `DropCauseTest` fails for a counter that is not listed here.
enum DropCause {
  /// Anti-spoofing. The gap covers a DHCP client's longest delay (RFC 2131, 4.1) twice.
  ADDRESS(130, "tx_drop_spoofed", "tx_drop_neighbour_spoofed"),

  /// A guest with a `vlan` sends tags of its own.
  VLAN_TAG(130, "tx_drop_tagged"),

  /// Frames wait in vain for their receiver. That is congestion, unless a guest takes none at all.
  BACKLOG(
      130,
      "rx_drop_full",
      "rx_drop_stale",
      "rx_drop_no_copy",
      "tx_drop_no_buffer",
      "tx_drop_pipe_full"),

  /// A transparent guest sends through an added device that its front-end has not claimed.
  UNCLAIMED(70, "rx_drop_unclaimed"),

  /// A per-NIC guest uses an address on two devices. Each failover does that for a moment.
  TWO_DEVICES(2, "tx_drop_other_device"),

  /// A frame exceeds the MTU or the buffers of a guest or a NIC.
  TOO_LONG(10, "tx_drop_exceeds_mtu", "tx_drop_buffer_too_small", "tx_drop_too_long"),

  /// A lent uplink refuses a frame. That is intended, unless the frame exceeds its MTU.
  BYPASS(10, "tx_drop_bypass"),

  /// A frame is malformed, or has a size or offloads that a port or the kernel cannot handle.
  UNUSABLE(
      10,
      "rx_drop_bad_virtio_header",
      "rx_drop_copy_too_long",
      "rx_drop_error",
      "rx_drop_header",
      "rx_drop_header_invalid",
      "rx_drop_invalid",
      "rx_drop_merge",
      "rx_drop_no_head_room",
      "rx_drop_short",
      "rx_drop_too_long",
      "rx_drop_too_many_pieces",
      "rx_drop_too_short",
      "rx_drop_writable_descriptor",
      "tx_drop_bad_offload",
      "tx_drop_error",
      "tx_drop_header",
      "tx_drop_header_invalid",
      "tx_drop_short",
      "tx_drop_size",
      "tx_drop_source_invalid",
      "tx_drop_vlan_invalid"),

  /// A link is down. For a NIC or a bond `nic-down`, `nic-missing`, `member-down` or `bond-down`
  /// says so, and a guest has turned its own interface off.
  NO_LINK(
      0,
      "rx_drop_borrowing",
      "rx_drop_link_down",
      "rx_drop_queue_disabled",
      "tx_drop_expired",
      "tx_drop_interface_down",
      "tx_drop_link_down",
      "tx_drop_no_member"),

  /// These raise `unknown-unicast`, `lender-drops`, `host-unreachable` and `guest-drops`.
  REPORTED_ELSEWHERE(
      0, "rx_drop_flood_limit", "rx_drop_not_owner", "tx_drop_host_unreached", "fault_dropped"),

  /// Only a program's `SsiStack` has these, and reports them among its problems.
  LIBRARY(
      0,
      "rx_drop_ip_conflict",
      "rx_drop_ip_fragment",
      "rx_drop_ip_invalid",
      "rx_drop_ip_socket_full",
      "rx_drop_unread",
      "tx_drop_device_header",
      "tx_drop_device_link_down",
      "tx_drop_device_orphaned",
      "tx_drop_ip_no_room",
      "tx_drop_ip_no_route",
      "tx_drop_ip_too_long",
      "tx_drop_ip_unresolved",
      "tx_drop_node_address",
      "tx_drop_node_group",
      "tx_drop_node_header",
      "tx_drop_node_vlan"),
  /// A queue or a pool is full under load, while other frames of the same sender pass.
  CONGESTION(
      0,
      "rx_drop_control_full",
      "rx_drop_pipe_full",
      "tx_drop_busy",
      "tx_drop_control_full",
      "tx_drop_full",
      "tx_drop_member_full",
      "tx_drop_no_bounce_memory",
      "tx_drop_no_copy",
      "tx_drop_no_credit",
      "tx_drop_no_segment_memory",
      "tx_drop_queue_delay"),

  /// The frames that are under way in a failover, or when a port or a guest's memory goes.
  IN_FLIGHT(
      0,
      "rx_drop_detached",
      "rx_drop_memory_lost",
      "tx_drop_detached",
      "tx_drop_memory_lost",
      "tx_drop_orphaned",
      "tx_drop_resend"),

  /// Duplicates, frames for nobody here, and control protocols that must not leave their link.
  INTENDED(
      0,
      "rx_drop_inactive",
      "rx_drop_own",
      "tx_drop_beacon",
      "tx_drop_control",
      "tx_drop_fabric_loop",
      "tx_drop_host_lacp",
      "tx_drop_inactive",
      "tx_drop_not_flooded",
      "tx_drop_reserved_group",
      "tx_drop_same_end",
      "tx_drop_unknown");

  private static final Map<String, DropCause> BY_COUNTER =
      Stream.of(values())
          .flatMap(cause -> cause.counters.stream().map(counter -> Map.entry(counter, cause)))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  /// The longest gap between the drops of one [DropSeries]; 0 if they raise no warning here.
  final int gapSeconds;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> counters;

  DropCause(int gapSeconds, String... counters) {
    this.gapSeconds = gapSeconds;
    this.counters = List.of(counters);
  }

  static Optional<DropCause> of(String counter) {
    return Optional.ofNullable(BY_COUNTER.get(counter));
  }

  /// The cause of a counter, if it can raise a warning.
  static Optional<DropCause> watched(String counter) {
    return of(counter).filter(cause -> cause.gapSeconds > 0);
  }

  static Set<String> allCounters() {
    return BY_COUNTER.keySet();
  }
}
