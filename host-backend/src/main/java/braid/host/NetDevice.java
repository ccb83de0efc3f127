package braid.host;

import static braid.virtio.Feature.*;

import braid.port.LinkState;
import braid.port.flow.ToeplitzHash;
import braid.virtio.Features;
import braid.virtio.net.NetConfig;

/// What a guest is offered: the properties of its network card.
///
/// @param mac      MAC address in the low 48 bits, first byte highest
/// @param mtu      largest packet in bytes, 68 to 65535
/// @param pairs    of queues, 1 to [#PAIRS_MAX]
/// @param features what is offered at most; a subset of [#FEATURES], with MQ and RSS only when
///                 there are several pairs
public record NetDevice(long mac, int mtu, int pairs, long features) {
  /// Most pairs of queues.
  public static final int PAIRS_MAX = 64;

  /// Every feature that is supported here: a list, so that a new bit is not offered by accident.
  ///
  /// Without RING_RESET, though a ring can start anew at any time: QEMU (10.0) passes the bit on,
  /// but tells only its own TAP back-end of a reset. A guest that then changes the size of a ring
  /// has no network any more.
  public static final long FEATURES =
      Features.of(
          VERSION_1,
          CSUM,
          GUEST_CSUM,
          GUEST_TSO4,
          GUEST_TSO6,
          GUEST_ECN,
          GUEST_UFO,
          GUEST_USO4,
          GUEST_USO6,
          GUEST_HDRLEN,
          HOST_TSO4,
          HOST_TSO6,
          HOST_ECN,
          HOST_UFO,
          HOST_USO,
          MRG_RXBUF,
          INDIRECT_DESC,
          EVENT_IDX,
          RING_PACKED,
          IN_ORDER,
          MAC,
          MTU,
          STATUS,
          MQ,
          RSS,
          HASH_REPORT,
          CTRL_VQ,
          CTRL_RX,
          CTRL_RX_EXTRA,
          CTRL_VLAN,
          CTRL_MAC_ADDR,
          CTRL_GUEST_OFFLOADS,
          NOTF_COAL,
          VQ_NOTF_COAL,
          DEVICE_STATS,
          GUEST_ANNOUNCE,
          ACCESS_PLATFORM,
          PROTOCOL_FEATURES,
          LOG_ALL,
          SPEED_DUPLEX);

  /// Those that mean something only when the front-end hands the control queue to us.
  public static final long NEED_CONTROL =
      Features.of(
          CTRL_RX,
          CTRL_RX_EXTRA,
          CTRL_VLAN,
          CTRL_MAC_ADDR,
          CTRL_GUEST_OFFLOADS,
          NOTF_COAL,
          VQ_NOTF_COAL,
          DEVICE_STATS,
          GUEST_ANNOUNCE,
          RSS);

  /// Those that mean something only to a front-end that reads our configuration space. One that
  /// does not keeps the control queue, too.
  public static final long NEED_CONFIG =
      Features.of(STATUS, CTRL_VQ, SPEED_DUPLEX, HASH_REPORT) | NEED_CONTROL;

  private static final long SENDING_OFFLOADS =
      Features.of(CSUM, HOST_TSO4, HOST_TSO6, HOST_ECN, HOST_UFO, HOST_USO);

  private static final NetConfig.Scaling SCALING =
      new NetConfig.Scaling(ToeplitzHash.KEY_BYTES, ReceiveScaling.ENTRIES_MAX, ToeplitzHash.TYPES);

  /// With any of these a driver can use several pairs of queues (5.1.2).
  public static final long SEVERAL_PAIRS = Features.of(MQ, RSS);

  /// Checks the ranges.
  public NetDevice {
    if (mac >>> 48 != 0 || mtu < NetConfig.MTU_MIN || mtu > 0xffff) {
      throw new IllegalArgumentException("mac " + Long.toHexString(mac) + ", mtu " + mtu);
    }
    if (pairs < 1 || pairs > PAIRS_MAX || (pairs == 1 && (features & SEVERAL_PAIRS) != 0)) {
      throw new IllegalArgumentException(pairs + " pairs, " + Features.names(features));
    }
    if ((features & ~FEATURES) != 0 || !VERSION_1.in(features)) {
      throw new IllegalArgumentException(
          "cannot offer " + Features.names(features & ~FEATURES) + ", must offer VERSION_1");
    }
  }

  /// A card with one pair of queues, as below.
  public static NetDevice of(long mac, int mtu) {
    return of(mac, mtu, 1);
  }

  /// A card whose guest sends finished frames: each has its checksums, and none is to be segmented.
  /// It has every other feature that is of use.
  ///
  /// A driver asks for the hash of each frame when it can have it, and with one pair of queues it
  /// costs more than it saves.
  public static NetDevice of(long mac, int mtu, int pairs) {
    long several = SEVERAL_PAIRS | HASH_REPORT.mask();
    long features = FEATURES & ~SENDING_OFFLOADS;
    return new NetDevice(mac, mtu, pairs, pairs == 1 ? features & ~several : features);
  }

  /// The same card, whose guest may leave checksums and segmentation to the program. A frame can
  /// then have 64 KiB: see [braid.port.Frame#needsChecksum] and [braid.port.Frame#gsoType].
  public NetDevice withOffloads() {
    return new NetDevice(mac, mtu, pairs, features | SENDING_OFFLOADS);
  }

  /// Its configuration space. A link whose speed is known is full duplex.
  public byte[] config(long macNow, LinkState link, boolean announce, int mtuNow) {
    int status = (link.up() ? NetConfig.LINK_UP : 0) | (announce ? NetConfig.ANNOUNCE : 0);
    boolean known = link.up() && link.speedMbps() > 0;
    return new NetConfig(
            macNow,
            status,
            pairs,
            mtuNow,
            known ? link.speedMbps() : NetConfig.UNKNOWN_SPEED,
            known ? NetConfig.FULL_DUPLEX : NetConfig.UNKNOWN_DUPLEX,
            (features & Features.of(RSS, HASH_REPORT)) != 0 ? SCALING : NetConfig.Scaling.NONE)
        .encode();
  }
}
