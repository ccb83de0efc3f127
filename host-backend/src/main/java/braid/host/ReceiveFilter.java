package braid.host;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.PortCounters;
import braid.port.wire.VlanTag;
import braid.virtio.Feature;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Which frames the guest's driver wants, as it has set through the control queue (VIRTIO 1.3,
/// 5.1.6.5.1 to 5.1.6.5.3): the others are not put into its receive queue.
///
/// Until the driver's first command everything passes, and so does everything in promiscuous mode:
/// then a batch costs one comparison. A driver that sets only VLANs still gets every address.
/// VLAN 0 is a priority, not a VLAN, and passes always.
///
/// Frames are looked at only in their own head. **Never**: allocation. **Thread**: the worker's.
final class ReceiveFilter {
  /// Addresses that the table holds; with more, all unicast or all multicast passes.
  static final int ADDRESSES_MAX = 128;

  /// Highest VLAN identifier.
  static final int VLAN_MAX = Ethernet.VLAN_MASK;

  /// Twice as many slots, so that a search is short.
  private static final int SLOT_BITS = 8;

  /// In a slot that is in use: the address may be 0.
  private static final long USED = 1L << 48;

  // Modes, a bit each: command n of class VIRTIO_NET_CTRL_RX switches bit n.
  static final int PROMISCUOUS = 1;
  static final int ALL_MULTICAST = 1 << 1;
  static final int ALL_UNICAST = 1 << 2;
  static final int NO_MULTICAST = 1 << 3;
  static final int NO_UNICAST = 1 << 4;
  static final int NO_BROADCAST = 1 << 5;

  private final Counter unicast;
  private final Counter multicast;
  private final Counter broadcast;
  private final Counter vlan;

  private final long[] slots = new long[1 << SLOT_BITS];
  private final long[] vlans = new long[(VLAN_MAX + 1) / Long.SIZE];

  private int modes;
  private boolean byAddress;
  private boolean byVlan;

  /// The driver has set a mode or addresses.
  private boolean addressed;

  /// The driver can change its address only by a command, so we know it.
  private boolean knowsOwn;

  private long own;
  private int addresses;
  private boolean unicastOverflow;
  private boolean multicastOverflow;

  /// Everything passes: no command came yet, or the mode is promiscuous.
  private boolean open = true;

  /// @param counters of the port, where refused frames are counted by kind
  ReceiveFilter(PortCounters counters) {
    unicast = counters.counter("filtered_unicast");
    multicast = counters.counter("filtered_multicast");
    broadcast = counters.counter("filtered_broadcast");
    vlan = counters.counter("filtered_vlan");
  }

  /// Forgets everything that a driver has set.
  ///
  /// @param mac address in the configuration space, which the next driver has at first
  void reset(long mac) {
    own = mac;
    modes = 0;
    Arrays.fill(vlans, 0);
    clearAddresses();
    addressed = false;
    open = true;
  }

  /// What is filtered depends on what was negotiated.
  void features(long features) {
    byAddress = Feature.CTRL_RX.in(features);
    byVlan = Feature.CTRL_VLAN.in(features);
    knowsOwn = Feature.MAC.in(features) && Feature.CTRL_MAC_ADDR.in(features);
  }

  /// Switches a mode.
  void mode(int mode, boolean on) {
    modes = on ? modes | mode : modes & ~mode;
    addressed = true;
    changed();
  }

  private boolean in(int mode) {
    return (modes & mode) != 0;
  }

  private void changed() {
    open = in(PROMISCUOUS);
  }

  /// The guest's own address.
  void own(long mac) {
    own = mac;
  }

  /// Empties the table of further addresses.
  void clearAddresses() {
    Arrays.fill(slots, 0);
    addresses = 0;
    unicastOverflow = false;
    multicastOverflow = false;
    addressed = true;
    changed();
  }

  /// How many addresses the table still has place for.
  int free() {
    return ADDRESSES_MAX - addresses;
  }

  /// Adds an address to the table, which is not full.
  void add(long mac) {
    int slot = slot(mac);
    addresses += slots[slot] == 0 ? 1 : 0;
    slots[slot] = mac | USED;
  }

  /// There were more addresses than the table holds, so all of the kind pass.
  ///
  /// @param group multicast, otherwise unicast
  void overflow(boolean group) {
    unicastOverflow |= !group;
    multicastOverflow |= group;
  }

  /// The slot with that address, or the free one where it belongs.
  private int slot(long mac) {
    int slot = (int) ((mac * 0x9e37_79b9_7f4a_7c15L) >>> (Long.SIZE - SLOT_BITS));
    while (slots[slot] != 0 && slots[slot] != (mac | USED)) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  /// Adds a VLAN to those that pass, or removes it.
  ///
  /// @param id 0 to [#VLAN_MAX]
  void vlan(int id, boolean passes) {
    long bit = 1L << id;
    vlans[id / Long.SIZE] = passes ? vlans[id / Long.SIZE] | bit : vlans[id / Long.SIZE] & ~bit;
    changed();
  }

  /// Puts the frames that the guest does not want before the others, which keep their order, and
  /// counts them. All stay the caller's.
  ///
  /// @return index of the first frame that it wants
  int sift(Frame[] frames, int count) {
    if (open) {
      return 0;
    }
    int first = count;
    for (int i = count - 1; i >= 0; i--) {
      Frame frame = frames[i];
      Counter refused = refusal(frame);
      if (refused == null) {
        first--;
        frames[i] = frames[first];
        frames[first] = frame;
      } else {
        refused.add(1);
      }
    }
    return first;
  }

  /// Why the guest does not want a frame; null when it does.
  private @Nullable Counter refusal(Frame frame) {
    if (frame.headLength() < Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES) {
      return null;
    }
    int id = byVlan ? VlanTag.id(frame) : VlanTag.NONE;
    if (id > 0 && (vlans[id / Long.SIZE] >>> id & 1) == 0) {
      return vlan;
    }
    if (!byAddress || !addressed) {
      return null;
    }
    long to = frame.mac(Ethernet.DESTINATION);
    if (to == Ethernet.BROADCAST) {
      return in(NO_BROADCAST) ? broadcast : null;
    }
    if (Ethernet.group(to)) {
      boolean all = in(ALL_MULTICAST) || multicastOverflow;
      return in(NO_MULTICAST) || !(all || has(to)) ? multicast : null;
    }
    boolean all = in(ALL_UNICAST) || unicastOverflow || !knowsOwn;
    return in(NO_UNICAST) || !(all || to == own || has(to)) ? unicast : null;
  }

  private boolean has(long mac) {
    return slots[slot(mac)] != 0;
  }
}
