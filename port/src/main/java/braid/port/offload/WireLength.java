package braid.port.offload;

import braid.port.Ethernet;
import braid.port.Frame;

/// How many bytes a frame puts on the wire, without FCS: a short one is padded, and each segment of
/// a GSO frame repeats the headers.
///
/// The headers are measured as [Segmenter] does it, because a sender can state any `hdr_len`. Those
/// that cannot be found in the frame's head count as the longest that could be cut.
///
/// **Thread**: one. Allocates only when made.
public final class WireLength {
  private static final int TCP_BYTES_MAX = 60;

  private final PartHeaders tcp = new SegmentHeaders(false);
  private final PartHeaders udp = new SegmentHeaders(true);

  /// For any number of frames.
  public WireLength() {}

  /// The bytes of all segments of `frame`, of which at most [Segmenter#SEGMENTS_MAX] count. A UDP
  /// fragment counts with 8 bytes for a header of its own, also in IPv4.
  public long of(Frame frame) {
    int length = frame.length();
    int type = frame.gsoType();
    if (type == 0) {
      return Math.max(length, Ethernet.SHORTEST_BYTES);
    }
    PartHeaders headers = type == Segmenter.GSO_UDP || type == Segmenter.GSO_UDP_L4 ? udp : tcp;
    int start = frame.checksumStart();
    boolean found = headers.find(frame, frame) && start < headers.bytes();
    int repeated = found ? headers.bytes() : Math.max(PartHeaders.BYTES_MAX, start + TCP_BYTES_MAX);
    int each = type == Segmenter.GSO_UDP ? frame.gsoSize() & -8 : frame.gsoSize();
    int segments = Math.ceilDiv(found ? length - repeated : length, Math.max(1, each));
    return length + (Math.clamp(segments, 1, Segmenter.SEGMENTS_MAX) - 1L) * repeated;
  }
}
