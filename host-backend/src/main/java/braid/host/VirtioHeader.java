package braid.host;

import static braid.virtio.net.NetHeader.F_DATA_VALID;
import static braid.virtio.net.NetHeader.F_NEEDS_CSUM;
import static braid.virtio.net.NetHeader.GSO_ECN;
import static braid.virtio.net.NetHeader.GSO_NONE;
import static braid.virtio.net.NetHeader.GSO_TCPV4;
import static braid.virtio.net.NetHeader.GSO_TCPV6;
import static braid.virtio.net.NetHeader.GSO_UDP;
import static braid.virtio.net.NetHeader.GSO_UDP_L4;

import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.Checksum;
import braid.port.offload.Segmenter;
import braid.virtio.Feature;
import braid.virtio.net.NetHeader;

/// The virtio_net_hdr at the edge to one guest: headers from the guest are checked, headers for the
/// guest are adapted to the negotiated features (VIRTIO 1.3, 5.1.6).
///
/// It works on the header in the frame's own memory only. **Thread**: the worker's.
final class VirtioHeader {
  /// What must be done to a frame before a guest can have it.
  enum Delivery {
    /// Nothing (any more).
    AS_IT_IS,
    /// It must be cut into segments.
    CUT,
    /// It must be copied into one piece: its checksum lies where its sender can still write.
    WHOLE,
    /// It needs what we cannot do.
    IMPOSSIBLE
  }

  /// In the first eight bytes of a header: NEEDS_CSUM and gso_type. Without them no field has a
  /// meaning.
  static final long OFFLOADS = 0xff01;

  private final long features;
  private final boolean mergeable;
  private boolean guestCsum;
  private boolean guestTso4;
  private boolean guestTso6;
  private boolean guestEcn;
  private boolean guestUfo;
  private boolean guestUso;

  VirtioHeader(long features) {
    this.features = features;
    mergeable = Feature.MRG_RXBUF.in(features);
    offloads(features);
  }

  /// Sets which of the negotiated offloads the guest takes from now on.
  ///
  /// @param on their features; others have no effect
  void offloads(long on) {
    long taken = features & on;
    guestCsum = Feature.GUEST_CSUM.in(taken);
    guestTso4 = Feature.GUEST_TSO4.in(taken);
    guestTso6 = Feature.GUEST_TSO6.in(taken);
    guestEcn = Feature.GUEST_ECN.in(taken);
    guestUfo = Feature.GUEST_UFO.in(taken);
    // There is one gso_type for both versions of IP, so a driver that takes one of them gets none.
    guestUso = Feature.GUEST_USO4.in(taken) && Feature.GUEST_USO6.in(taken);
  }

  /// Bytes before each frame in the guest's buffers. The legacy interface has num_buffers only with
  /// mergeable buffers (5.1.6.1).
  int bytes() {
    if (Feature.HASH_REPORT.in(features)) {
      return Frame.HEADER_BYTES + HashReport.BYTES;
    }
    return mergeable || Feature.VERSION_1.in(features) ? Frame.HEADER_BYTES : NetHeader.NUM_BUFFERS;
  }

  /// Receive buffers can be merged.
  boolean mergeable() {
    return mergeable;
  }

  /// Checks and cleans the header of a frame that the guest sent, so that its receiver can rely on
  /// every field.
  ///
  /// @return false when it makes no sense: the frame is to be dropped
  boolean fromGuest(Frame frame) {
    long at = frame.base();
    long first = Memory.getLong(at);
    int flags = NetHeader.flags(first) & F_NEEDS_CSUM;
    int gso = NetHeader.gsoType(first);
    if ((flags | gso) == 0) {
      // The other fields have no meaning and are set to zero.
      frame.plainHeader();
      return true;
    }
    int length = frame.length();
    int start = NetHeader.csumStart(first);
    int offset = NetHeader.csumOffset(Memory.getInt(at + 8));
    // Without GUEST_HDRLEN hdr_len is only a hint, which some drivers set too large; with it, a
    // hostile one does. So nothing here relies on it.
    int headers = gso == GSO_NONE ? 0 : Math.min(NetHeader.hdrLen(first), length);
    long clean = NetHeader.first(flags, gso, headers, NetHeader.gsoSize(first), start);
    int last = NetHeader.last(offset, 1);
    if (NetHeader.checkSent(clean, last, length, features) != NetHeader.Fault.NONE
        || (gso != GSO_NONE && length / NetHeader.gsoSize(first) > Segmenter.SEGMENTS_MAX)) {
      return false;
    }
    Memory.putLong(at, clean);
    Memory.putInt(at + 8, last);
    return true;
  }

  /// Makes the header of a frame fit the guest, finishing the checksum when the guest cannot.
  /// Calling it again for the same frame changes nothing.
  Delivery forGuest(Frame frame) {
    long at = frame.base();
    long first = Memory.getLong(at);
    int flags = NetHeader.flags(first) & (F_NEEDS_CSUM | F_DATA_VALID);
    int gso = NetHeader.gsoType(first);
    if ((flags | gso) == 0) {
      frame.plainHeader();
      return Delivery.AS_IT_IS;
    }
    if (gso != GSO_NONE) {
      frame.oneBuffer();
      return accepted(gso)
          ? Delivery.AS_IT_IS
          : NetHeader.segments(gso) ? Delivery.CUT : Delivery.IMPOSSIBLE;
    }
    if (guestCsum) {
      Memory.putByte(at + NetHeader.FLAGS, (byte) flags);
      frame.oneBuffer();
      return Delivery.AS_IT_IS;
    }
    if ((flags & F_NEEDS_CSUM) != 0
        && !Checksum.complete(
            frame,
            NetHeader.csumStart(first),
            NetHeader.csumOffset(Memory.getInt(at + NetHeader.CSUM_OFFSET)))) {
      return frame.pieces() > 0 ? Delivery.WHOLE : Delivery.IMPOSSIBLE;
    }
    frame.plainHeader();
    return Delivery.AS_IT_IS;
  }

  private boolean accepted(int gso) {
    boolean ecn = (gso & GSO_ECN) != 0;
    return switch (gso & ~GSO_ECN) {
      case GSO_TCPV4 -> guestTso4 && (!ecn || guestEcn);
      case GSO_TCPV6 -> guestTso6 && (!ecn || guestEcn);
      case GSO_UDP -> guestUfo && !ecn;
      case GSO_UDP_L4 -> guestUso && !ecn;
      default -> false;
    };
  }

  /// How many segments the frame may have to be cut into; 0 for one that is whole.
  int segments(Frame frame) {
    long first = Memory.getLong(frame.base());
    return NetHeader.gsoType(first) == GSO_NONE ? 0 : frame.length() / NetHeader.gsoSize(first);
  }

  /// Payload of each segment, from the header.
  int segmentBytes(Frame frame) {
    return NetHeader.gsoSize(Memory.getLong(frame.base()));
  }
}
