package braid.ssi.vswitch;

import braid.ssi.wire.Macs;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;

/// Which frames a [Switch] allows at one of its ports, and how it tags them.
///
/// With `macs` the port is *guarded*: a frame with another source address is dropped, and the
/// addresses are known without learning. Without, it is *open*: addresses are learned, unknown
/// unicast may be flooded to it.
///
/// | | access (`trunk` false) | trunk |
/// |---|---|---|
/// | untagged from the port | is in `vlan` | is in `vlan` |
/// | VLAN 0 (priority tag) from the port | is in `vlan`, keeps its priority | is in `vlan` |
/// | other or further tags from the port | dropped, `tx_drop_tagged` | in the VLAN of the tag |
/// | to the port | of `vlan` only, untagged | of all VLANs, tagged except those of `vlan` |
///
/// @param macs       unicast addresses of the host there, none for an open port
/// @param neighbours guarded ports only: the addresses stated inside ARP and neighbour discovery
///                   must be among `macs` too
/// @param vlan       1 to 4094, or 0 for frames that are untagged at the uplink
/// @param trunk      the host there may use VLANs of its own
/// @param reserved   this port receives the protocols of the link itself (01-80-C2-00-00-00 to -0F),
///                   which a switch does not forward, and may send those that a bond speaks. No
///                   port may send the others, such as spanning tree, or a vendor's equivalent
/// @param sending    how fast frames may be sent into the port; the others wait at the sender
/// @param receiving  how fast frames come out of it; the others wait in its queue, and are dropped
///                   when that is full
public record SwitchPortConfig(
    List<Long> macs,
    boolean neighbours,
    int vlan,
    boolean trunk,
    boolean reserved,
    RateLimit sending,
    RateLimit receiving) {
  /// Most addresses of one port.
  public static final int MACS_MAX = 64;

  /// Highest VLAN identifier that may be used; 4095 is reserved (802.1Q-2018, table 9-2).
  public static final int VLAN_MAX = 4094;

  /// A trunk without guard or limits: for a bond, or another node's session, that shares a NIC.
  public static final SwitchPortConfig OPEN =
      new SwitchPortConfig(List.of(), false, 0, true, false, RateLimit.NONE, RateLimit.NONE);

  /// Checks the ranges and copies the list.
  public SwitchPortConfig {
    macs = List.copyOf(macs);
    macs.forEach(Macs::check);
    if (macs.size() > MACS_MAX) {
      throw new IllegalArgumentException(
          "a port has at most " + MACS_MAX + " addresses, not " + macs.size());
    }
    if (new HashSet<>(macs).size() < macs.size()) {
      throw new IllegalArgumentException("an address is listed twice in " + Macs.text(macs));
    }
    if (vlan < 0 || vlan > VLAN_MAX) {
      throw new IllegalArgumentException("vlan is 1 to 4094, or 0 for none, not " + vlan);
    }
  }

  /// A guest with these addresses.
  public static SwitchPortConfig guest(long... macs) {
    List<Long> list = Arrays.stream(macs).boxed().toList();
    return new SwitchPortConfig(list, true, 0, false, false, RateLimit.NONE, RateLimit.NONE);
  }

  /// The same in another VLAN.
  public SwitchPortConfig vlan(int other) {
    return new SwitchPortConfig(macs, neighbours, other, trunk, reserved, sending, receiving);
  }

  /// The same with VLANs of its own allowed or not.
  public SwitchPortConfig trunk(boolean allowed) {
    return new SwitchPortConfig(macs, neighbours, vlan, allowed, reserved, sending, receiving);
  }

  /// The same with or without the protocols of the link itself.
  public SwitchPortConfig reserved(boolean allowed) {
    return new SwitchPortConfig(macs, neighbours, vlan, trunk, allowed, sending, receiving);
  }

  /// The same with or without the check of ARP and neighbour discovery.
  public SwitchPortConfig neighbours(boolean checked) {
    return new SwitchPortConfig(macs, checked, vlan, trunk, reserved, sending, receiving);
  }

  /// The same with other limits.
  public SwitchPortConfig limits(RateLimit send, RateLimit receive) {
    return new SwitchPortConfig(macs, neighbours, vlan, trunk, reserved, send, receive);
  }

  /// Frames with this source address are accepted.
  public boolean allows(long mac) {
    return macs.isEmpty() || macs.contains(mac);
  }

  /// Its addresses are given, not learned.
  boolean guarded() {
    return !macs.isEmpty();
  }
}
