package braid.nic;

import braid.kernel.jextract.Sys;
import braid.kernel.net.FrameFile;
import braid.kernel.sys.Linux;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.virtio.net.NetHeader;

/// Cuts UDP frames for a kernel that does not do that itself (Linux before 6.2), and writes the
/// segments.
///
/// Each segment is written before the next one is built, so all are built in the same memory.
/// **Thread**: the worker's.
final class UsoWriter {
  /// Most segments of a frame, each a system call: as many as newer kernels make of one
  /// (`UDP_MAX_SEGMENTS`).
  private static final int SEGMENTS_MAX = 128;

  private final Segmenter segmenter = new Segmenter(new SegmentMemory());

  /// The frame is to be cut, and is UDP.
  static boolean wanted(Frame frame) {
    return frame.gsoType() == NetHeader.GSO_UDP_L4;
  }

  /// Writes all segments of a frame, up to one that the kernel refuses; the frame stays the
  /// caller's.
  ///
  /// @return bytes of the last segment written, or the negative error number
  /// @throws InternalError when memory of the frame is gone
  int write(Frame frame, FrameFile file) {
    int size = NetHeader.gsoSize(Memory.getLong(frame.base()));
    if (size == 0 || frame.length() / size > SEGMENTS_MAX || !segmenter.start(frame, size)) {
      return -Sys.EINVAL();
    }
    int before = file.writtenHeaderBytes();
    long written = 0;
    while (written >= 0 && segmenter.more()) {
      Frame segment = segmenter.build();
      // Before it is sent: memory that is gone reads as anything.
      Memory.settle();
      // All zeros, so that a header of any length may begin in it.
      Memory.putInt(segment.base() + NetHeader.CSUM_OFFSET, 0);
      written = Linux.write(file.writeFd(), segment.head() - before, before + segment.length());
      segmenter.advance();
    }
    return (int) written;
  }
}
