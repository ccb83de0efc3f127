package braid.tck.wire;

import java.util.List;

/// Feature bits, written down from the specifications: VIRTIO 5.1.3 and 6, and those of vhost-user.
public final class Bits {
  /// The device takes frames whose checksum is not complete.
  public static final long CSUM = 1L;

  /// The driver does.
  public static final long GUEST_CSUM = 1L << 1;

  /// Offloads can be switched.
  public static final long CTRL_GUEST_OFFLOADS = 1L << 2;

  /// The MTU is in configuration space.
  public static final long MTU = 1L << 3;

  /// The address is there.
  public static final long MAC = 1L << 5;

  /// The driver takes large TCP segments, IPv4.
  public static final long GUEST_TSO4 = 1L << 7;

  /// The same, IPv6.
  public static final long GUEST_TSO6 = 1L << 8;

  /// With congestion bits.
  public static final long GUEST_ECN = 1L << 9;

  /// The driver takes large UDP datagrams.
  public static final long GUEST_UFO = 1L << 10;

  /// The device takes large TCP segments, IPv4.
  public static final long HOST_TSO4 = 1L << 11;

  /// The same, IPv6.
  public static final long HOST_TSO6 = 1L << 12;

  /// With congestion bits.
  public static final long HOST_ECN = 1L << 13;

  /// The device takes large UDP datagrams.
  public static final long HOST_UFO = 1L << 14;

  /// A frame may spread over several receive buffers.
  public static final long MRG_RXBUF = 1L << 15;

  /// Link state and announcements are in configuration space.
  public static final long STATUS = 1L << 16;

  /// There is a control queue.
  public static final long CTRL_VQ = 1L << 17;

  /// It takes receive modes and address tables.
  public static final long CTRL_RX = 1L << 18;

  /// It takes VLANs.
  public static final long CTRL_VLAN = 1L << 19;

  /// It takes more receive modes.
  public static final long CTRL_RX_EXTRA = 1L << 20;

  /// The driver can announce itself.
  public static final long GUEST_ANNOUNCE = 1L << 21;

  /// Several pairs of queues.
  public static final long MQ = 1L << 22;

  /// The address can be changed.
  public static final long CTRL_MAC_ADDR = 1L << 23;

  /// vhost: writes to memory are logged.
  public static final long LOG_ALL = 1L << 26;

  /// Tables of descriptors.
  public static final long INDIRECT = 1L << 28;

  /// Notifications at an index.
  public static final long EVENT_IDX = 1L << 29;

  /// vhost-user: there are protocol features.
  public static final long PROTOCOL = 1L << 30;

  /// Not a legacy device.
  public static final long VERSION_1 = 1L << 32;

  /// Addresses go through an IOMMU.
  public static final long ACCESS_PLATFORM = 1L << 33;

  /// The other kind of ring.
  public static final long PACKED = 1L << 34;

  /// Buffers are used in the order in which they were offered.
  public static final long IN_ORDER = 1L << 35;

  /// A notification carries the driver's position in the ring.
  public static final long NOTIFICATION_DATA = 1L << 38;

  /// The driver can suspend the device; new in version 1.4.
  public static final long SUSPEND = 1L << 43;

  /// Coalescing of one queue's notifications.
  public static final long VQ_NOTF_COAL = 1L << 52;

  /// Coalescing of notifications.
  public static final long NOTF_COAL = 1L << 53;

  /// The driver takes large UDP/IPv4 segments.
  public static final long GUEST_USO4 = 1L << 54;

  /// The same, IPv6.
  public static final long GUEST_USO6 = 1L << 55;

  /// The device takes them.
  public static final long HOST_USO = 1L << 56;

  /// Frames come with their hash.
  public static final long HASH_REPORT = 1L << 57;

  /// Lengths of headers are exact.
  public static final long GUEST_HDRLEN = 1L << 59;

  /// Receive-side scaling.
  public static final long RSS = 1L << 60;

  /// Speed is in configuration space.
  public static final long SPEED_DUPLEX = 1L << 63;

  /// All bits that VIRTIO defines for a network device up to version 1.4, with those of legacy
  /// devices and of vhost. The features from bit 64 on do not fit into a vhost-user message.
  public static final long DEFINED =
      range(0, 3)
          | range(5, 24)
          | range(26, 30)
          | range(32, 41)
          | SUSPEND
          | range(50, 57)
          | range(59, 63);

  /// vhost-user protocol feature: GET_QUEUE_NUM.
  public static final long P_MQ = 1L;

  /// The log comes as a file.
  public static final long P_LOG_SHMFD = 1L << 1;

  /// SEND_RARP.
  public static final long P_RARP = 1L << 2;

  /// Acknowledgements.
  public static final long P_REPLY_ACK = 1L << 3;

  /// NET_SET_MTU.
  public static final long P_MTU = 1L << 4;

  /// The back-end's own requests.
  public static final long P_BACKEND_REQ = 1L << 5;

  /// GET_CONFIG and SET_CONFIG.
  public static final long P_CONFIG = 1L << 9;

  /// GET_INFLIGHT_FD and SET_INFLIGHT_FD.
  public static final long P_INFLIGHT = 1L << 12;

  /// RESET_DEVICE.
  public static final long P_RESET_DEVICE = 1L << 13;

  /// Regions one by one.
  public static final long P_MEM_SLOTS = 1L << 15;

  /// SET_STATUS and GET_STATUS.
  public static final long P_STATUS = 1L << 16;

  /// One line of VIRTIO 5.1.3.1: the feature, those it needs all of, those it needs one of.
  private record Need(long feature, long all, long any) {}

  private static final List<Need> NEEDS =
      List.of(
          new Need(GUEST_TSO4 | GUEST_TSO6 | GUEST_UFO | GUEST_USO4 | GUEST_USO6, GUEST_CSUM, 0),
          new Need(GUEST_ECN, 0, GUEST_TSO4 | GUEST_TSO6),
          new Need(HOST_TSO4 | HOST_TSO6 | HOST_UFO | HOST_USO, CSUM, 0),
          new Need(HOST_ECN, 0, HOST_TSO4 | HOST_TSO6),
          new Need(
              CTRL_RX
                  | CTRL_VLAN
                  | GUEST_ANNOUNCE
                  | MQ
                  | CTRL_MAC_ADDR
                  | NOTF_COAL
                  | VQ_NOTF_COAL
                  | RSS,
              CTRL_VQ,
              0));

  private Bits() {}

  private static long range(int first, int last) {
    return (-1L << first) & (-1L >>> (Long.SIZE - 1 - last));
  }

  /// The features of a set that lack one which they require.
  public static long unmet(long features) {
    long unmet = 0;
    for (Need need : NEEDS) {
      boolean met = (need.all & ~features) == 0 && (need.any == 0 || (need.any & features) != 0);
      unmet |= met ? 0 : need.feature & features;
    }
    return unmet;
  }

  /// As [#unmet], for the features of a back-end. QEMU serves the control queue itself and never
  /// asks a back-end for CTRL_VQ, though it asks for some features that require it.
  public static long unmetInBackEnd(long features) {
    return unmet(features) & ~(GUEST_ANNOUNCE | MQ | RSS);
  }

  /// The set without those whose requirements are not in it.
  public static long reduce(long features) {
    long left = features;
    while (unmet(left) != 0) {
      left &= ~unmet(left);
    }
    return left;
  }
}
