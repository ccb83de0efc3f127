package braid.nic;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.port.offload.Tunnel;
import braid.port.wire.VlanTag;
import braid.virtio.net.NetHeader;

/// Cuts received frames that the kernel merged and a virtio_net_hdr cannot describe, as a Linux
/// bridge does before a TAP: those with a tunnel ([Tunnel]), and those above 64 KiB (BIG TCP).
/// Guests and other nodes then get ordinary frames.
///
/// **Thread**: the worker's.
final class ReadSegments {
  /// Memory for the longest frame that Linux merges: `GRO_MAX_SIZE` is 8 × 65,535 bytes.
  static final int FRAME_BYTES = 8 * 65_536 + 256;

  /// The longest frame whose IPv4 header can state its length.
  private static final int ORDINARY_BYTES = Ethernet.HEADER_BYTES + 65_535;

  private static final int V6_LENGTH = 4;
  private static final int V6_NEXT = 6;
  private static final int V6_BYTES = 40;

  /// A hop-by-hop header with only the Jumbo Payload option (RFC 2675), after its first byte.
  private static final int JUMBO = 0x00_c2_04;

  private static final int JUMBO_BYTES = 8;

  private final Tunnel tunnel = new Tunnel();
  private final Segmenter segmenter = new Segmenter(new SegmentMemory());

  /// `frame` must be cut.
  boolean wanted(Frame frame) {
    return NetHeader.segments(frame.gsoType())
        && (frame.length() > ORDINARY_BYTES || tunnel.carries(frame));
  }

  /// Begins with a frame that lies in its head; it stays the caller's.
  ///
  /// @return false when it cannot be cut
  boolean start(Frame frame) {
    if (frame.length() > ORDINARY_BYTES) {
      removeJumboOption(frame);
    }
    return segmenter.start(frame, NetHeader.gsoSize(Memory.getLong(frame.base())));
  }

  /// Linux states the length of a large IPv6 frame in an option that its segments must not have.
  private static void removeJumboOption(Frame frame) {
    int ip = VlanTag.payload(frame);
    int option = ip + V6_BYTES;
    if (VlanTag.type(frame) != Ethernet.TYPE_IPV6
        || option + JUMBO_BYTES > frame.headLength()
        || frame.u16(ip + V6_LENGTH) != 0
        || frame.u8(ip + V6_NEXT) != 0
        || (frame.i32(option) & 0xff_ffff) != JUMBO) {
      return;
    }
    frame.put8(ip + V6_NEXT, frame.u8(option));
    int bytes = frame.headLength() - JUMBO_BYTES;
    Memory.copy(frame.head() + option + JUMBO_BYTES, frame.head() + option, bytes - option);
    frame.headLength(bytes);
    long start = frame.base() + NetHeader.CSUM_START;
    Memory.putShort(start, (short) (Memory.getShort(start) - JUMBO_BYTES));
  }

  /// The frame has another segment.
  boolean more() {
    return segmenter.more();
  }

  /// Writes the next segment into `into`, which has room for the longest frame.
  void next(Frame into) {
    into.copyOf(segmenter.build());
    segmenter.advance();
  }
}
