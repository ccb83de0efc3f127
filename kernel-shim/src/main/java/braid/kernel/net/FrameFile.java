package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.uring.IoUring;
import java.util.List;

/// A descriptor of the kernel that gives one Ethernet frame with each read and takes one with each
/// write: a [Tap], or a [PacketSocket].
///
/// A virtio_net_hdr is before each frame, so that checksums are left undone and frames of 64 KiB
/// uncut. **Thread**: that of the ring for all that has to do with reads, any for the rest.
public sealed interface FrameFile extends Wire permits Tap, PacketSocket {
  /// Bytes of the virtio_net_hdr_v1 before each frame that is read.
  int HEADER_BYTES = 12;

  /// Most reads that are under way at the same time.
  int READS_MAX = 64;

  /// The descriptor, non-blocking; stays owned by this.
  Fd fd();

  /// The descriptor to write to, which may be another one.
  default Fd writeFd() {
    return fd();
  }

  @Override
  List<? extends FrameFile> queues();

  /// Makes it writable only while less than `bytes` of its frames wait in the kernel; a write waits
  /// from twice as much on. It may wait for the kernel's lock of all interfaces.
  ///
  /// @param bytes 0 for no limit
  /// @return false when it cannot have a limit, or its interface is gone
  boolean limitSending(int bytes);

  /// How many bytes of the header go before each frame that is written: all of them, or only those
  /// before num_buffers.
  int writtenHeaderBytes();

  /// The kernel cuts UDP frames that are written uncut (USO), as it does TCP's: since Linux 6.2.
  boolean cutsUdp();

  /// Queues a read that waits for a frame, and puts it behind its header into native memory;
  /// num_buffers is not written.
  ///
  /// @param index      0 to [#READS_MAX] - 1, of no read that is under way
  /// @param bytes      room at `address`; both are unchecked, also in [#readNow]
  /// @param completion asks [#bytesRead]
  /// @return the operation, or [IoUring#NONE] when the ring is full
  long read(IoUring ring, int index, long address, int bytes, IoUring.Completion completion);

  /// The same without waiting: it ends with EAGAIN when there is no frame. Where the kernel cannot
  /// do that through the ring, it is done here and now, and has completed when this returns.
  long readNow(IoUring ring, int index, long address, int bytes, IoUring.Completion completion);

  /// What a read brought; only in its completion.
  ///
  /// @param result the completion's
  /// @return bytes of header and frame, or the negative error number: EAGAIN when there was none,
  ///     EINVAL and EMSGSIZE when one was lost that has no header or no room, ECANCELED, others
  ///     when the interface is gone
  long bytesRead(int index, int result);

  /// The VLAN tag that the kernel took out of the frame that this read brought: type in the upper
  /// 16 bits, priority and VLAN in the lower; 0 for none.
  int tag(int index);

  /// Frames that were lost so far because they were not read in time, as far as known.
  long overruns();
}
