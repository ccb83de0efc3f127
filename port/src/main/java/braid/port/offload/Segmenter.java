package braid.port.offload;

import braid.port.Frame;
import braid.port.Memory;

/// Cuts a TCP or UDP frame that is larger than the wire allows into segments, or with UFO into
/// fragments, for receivers that do not do that themselves.
///
/// **Theory of operation.** [#start] gathers the first bytes of a GSO frame in memory of ours and
/// finds its headers there ([PartHeaders]). Each [#build] makes one whole segment, the one at
/// the present position: the headers copied and corrected, the payload gathered from head and
/// pieces. The receiver has nothing left to finish: the segment's virtio_net_hdr is plain.
/// [#advance] moves on; a segment that found no room is built again later, so the memory it is
/// built in can be shared by all receivers.
///
/// A sender could ask for one-byte segments and so turn 64 KiB into megabytes; [#SEGMENTS_MAX]
/// limits that. One thread; allocates only when made.
public final class Segmenter {
  /// Most segments of one frame: 64 KiB with 8 bytes in each, which is the least that Linux sends
  /// (`tcp_min_snd_mss` of 48 and 40 bytes of options).
  public static final int SEGMENTS_MAX = 8192;

  /// gso_type of UDP fragmentation, and of UDP segmentation.
  static final int GSO_UDP = 3;

  static final int GSO_UDP_L4 = 5;

  private final Frame scratch;
  private final PartHeaders tcp = new SegmentHeaders(false);
  private final PartHeaders udp = new SegmentHeaders(true);
  private final PartHeaders fragments = new FragmentHeaders();
  private PartHeaders headers = tcp;

  private Frame frame;
  private int headerBytes;
  private int segmentBytes;
  private int payloadBytes;
  private int payloadDone;
  private int index;

  // Where the payload of the present segment begins, and where it ends once it is built; piece -1
  // stands for the head.
  private int piece;
  private int pieceDone;
  private int endPiece;
  private int endDone;
  private int built;

  /// A segmenter that builds in `memory`.
  public Segmenter(SegmentMemory memory) {
    scratch = memory.frame();
    frame = scratch;
  }

  /// Takes a frame to cut, whose virtio_net_hdr asks for that; it stays the caller's.
  ///
  /// @param segmentBytes gso_size: payload of each segment
  /// @return false when the headers are not those of a frame that can be cut
  public boolean start(Frame gso, int segmentBytes) {
    frame = gso;
    seek(0);
    int seen = Math.min(PartHeaders.BYTES_MAX, gso.length());
    gather(scratch.head(), seen);
    scratch.headLength(seen);
    headers =
        switch (gso.gsoType()) {
          case GSO_UDP -> fragments;
          case GSO_UDP_L4 -> udp;
          default -> tcp;
        };
    if (segmentBytes <= 0 || !headers.find(scratch, gso)) {
      return false;
    }
    headerBytes = headers.bytes();
    payloadBytes = gso.length() - headerBytes;
    int each = headers.payload(segmentBytes);
    if (each == 0
        || payloadBytes <= 0
        || (payloadBytes + each - 1) / each > SEGMENTS_MAX
        || headerBytes + headers.added() + Math.min(each, payloadBytes) > Frame.BYTES_MAX) {
      return false;
    }
    this.segmentBytes = each;
    payloadDone = 0;
    index = 0;
    seek(headerBytes);
    return true;
  }

  /// Goes on with the present segment in a copy of the frame that is being cut. The copy stays the
  /// caller's, and the original is not read again.
  public void continueIn(Frame copy) {
    frame = copy;
    seek(headerBytes + payloadDone);
  }

  /// The present position is byte `offset` of the frame.
  private void seek(int offset) {
    piece = -1;
    pieceDone = offset;
    while (piece + 1 < frame.pieces() && pieceDone >= lengthOf(piece)) {
      pieceDone -= lengthOf(piece);
      piece++;
    }
  }

  private int lengthOf(int i) {
    return i < 0 ? frame.headLength() : frame.pieceLength(i);
  }

  private long addressOf(int i) {
    return i < 0 ? frame.head() : frame.pieceAddress(i);
  }

  /// There is another segment.
  public boolean more() {
    return payloadDone < payloadBytes;
  }

  /// Builds the present segment. The frame that comes back is scratch: valid until the next segment
  /// is built in the same memory, and never released.
  public Frame build() {
    int bytes = Math.min(segmentBytes, payloadBytes - payloadDone);
    boolean last = payloadDone + bytes == payloadBytes;
    long to = scratch.head();
    int before = headerBytes + headers.added();
    // Set first, because it refuses a segment that does not fit.
    scratch.headLength(before + bytes);
    copyHeaders(to);
    gather(to + before, bytes);
    built = bytes;
    scratch.plainHeader();
    headers.correct(to, index, payloadDone, bytes, last);
    return scratch;
  }

  /// The segment built last is delivered: the next one is the present one.
  public void advance() {
    payloadDone += built;
    index++;
    piece = endPiece;
    pieceDone = endDone;
  }

  /// Headers that reach into a piece are read from there again, and may have changed since they
  /// were looked at; then the receiver simply gets what the sender wrote.
  private void copyHeaders(long to) {
    int own = Math.min(headerBytes, frame.headLength());
    Memory.copy(frame.head(), to, own);
    for (int i = 0; own < headerBytes; i++) {
      int here = Math.min(headerBytes - own, frame.pieceLength(i));
      Memory.copy(frame.pieceAddress(i), to + own, here);
      own += here;
    }
  }

  /// Copies `bytes` bytes from the present position on.
  private void gather(long to, int bytes) {
    long at = to;
    int left = bytes;
    int from = piece;
    int done = pieceDone;
    while (left > 0) {
      int now = Math.min(left, lengthOf(from) - done);
      Memory.copy(addressOf(from) + done, at, now);
      at += now;
      left -= now;
      done += now;
      if (done == lengthOf(from)) {
        from++;
        done = 0;
      }
    }
    endPiece = from;
    endDone = done;
  }
}
