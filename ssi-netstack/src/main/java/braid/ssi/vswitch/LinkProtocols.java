package braid.ssi.vswitch;

import braid.port.Frame;
import braid.port.wire.VlanTag;

/// Recognizes the protocols by which a switch controls one of its ports. A switch may shut the
/// port on which such a frame arrives, and a failover would carry the next one to another host's
/// port. docs/wiring.md has the same list.
///
/// Data path: allocates nothing.
final class LinkProtocols {
  /// The first of 16 addresses (IEEE 802.1Q-2018, table 8-1).
  private static final long IEEE = 0x0180_c200_0000L;

  private static final long SLOW_PROTOCOLS = 0x0180_c200_0002L;
  private static final long NEAREST_BRIDGE = 0x0180_c200_000eL;

  /// Pairs of a destination address and the number of its last bits that may differ.
  private static final long[] VENDORS = {
    0x0100_0c00_0000L, 24, // Cisco: PVST+, UDLD, DTP, PAgP, VTP, CDP, tunnelled BPDUs
    0x010f_e200_0000L, 8, // Huawei and H3C: DLDP, Smart Link, loop detection, tunnelled BPDUs
    0x0180_c200_008aL, 0, // Huawei: BPDUs
    0x0180_c200_8585L, 0, // the same
    0x0900_0909_13a6L, 0, // HPE and Aruba: loop protection
    0x0100_1d00_0004L, 2, // Enterasys: per-VLAN spanning tree
    0x00e0_2b00_0000L, 4, // Extreme: EDP and EAPS, which have unicast addresses
  };

  private LinkProtocols() {}

  /// Whether no bridge of IEEE 802.1Q forwards frames to this address.
  static boolean standard(long destination) {
    return (destination & ~0xfL) == IEEE;
  }

  /// Whether bonds send to this address themselves: LACP, and a frame that only teaches the
  /// nearest bridge its source.
  static boolean ofBonds(long destination) {
    return destination == SLOW_PROTOCOLS || destination == NEAREST_BRIDGE;
  }

  /// Whether a frame belongs to a vendor's protocol. It has a whole Ethernet header.
  static boolean ofVendor(Frame frame, long destination) {
    for (int i = 0; i < VENDORS.length; i += 2) {
      if ((destination ^ VENDORS[i]) >>> VENDORS[i + 1] == 0) {
        return true;
      }
    }
    // Probes for loops go to any address, and come back through a guest that bridges two devices.
    return switch (VlanTag.type(frame)) {
      case 0x8102, // Avaya and Extreme: SLPP
          0x8104, // its earlier number
          0x8899, // Realtek
          0x9000, // the Configuration Testing Protocol: Cisco, D-Link, Dell
          0x9001, // FS
          0x9003, // MikroTik
          0x9998, // Huawei's switches
          0x999a -> // Huawei's routers
          true;
      default -> false;
    };
  }

  /// Whether a checksum that is finished later could turn this frame into one of those above.
  static boolean changedByChecksum(Frame frame) {
    return frame.needsChecksum()
        && frame.checksumStart() + frame.checksumOffset() < VlanTag.payload(frame);
  }
}
