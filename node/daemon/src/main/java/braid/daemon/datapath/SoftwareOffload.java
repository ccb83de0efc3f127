package braid.daemon.datapath;

import braid.guest.Offloads;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.Port;
import braid.port.Worker;
import braid.port.offload.Checksum;
import braid.port.offload.SegmentMemory;
import braid.port.offload.Segmenter;
import braid.port.wrap.ThroughPort;
import braid.virtio.net.NetHeader;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Does for a port what its device cannot: finishes checksums, and cuts frames that are larger than
/// the wire allows. Frames that the device can finish pass as they are.
///
/// **Thread**: a [Port]'s.
public final class SoftwareOffload extends ThroughPort {
  /// Segments of the longest frame at an ordinary MTU.
  private static final int SEGMENTS = 48;

  private final Supplier<Offloads> device;
  private final FramePool pool;
  private final Segmenter segmenter = new Segmenter(new SegmentMemory());
  private final Frame[] batch = new Frame[SEGMENTS];
  private final Counter copied;
  private final Counter finished;
  private final Counter dropFull;
  private final Counter dropHeader;

  /// @param device what it can; asked for each batch, as it may have been reset
  /// @param pool   for segments: each has place for the longest that the wire takes
  public SoftwareOffload(Port inner, Supplier<Offloads> device, FramePool pool) {
    super(inner);
    this.device = device;
    this.pool = pool;
    this.copied = inner.counters().shared("tx_copied_bytes");
    this.finished = inner.counters().counter("tx_finished_in_software");
    this.dropFull = inner.counters().counter("tx_drop_no_segment_memory");
    this.dropHeader = inner.counters().shared("tx_drop_header");
  }

  @Override
  public int room() {
    Offloads can = device.get();
    if (can.equals(Offloads.ALL)) {
      return super.room();
    }
    // With TSO only the rare large frames of UDP are cut here: there is room for one.
    return can.tso4() && can.tso6()
        ? Math.max(0, super.room() - SEGMENTS)
        : super.room() / SEGMENTS;
  }

  @Override
  public void send(Frame[] frames, int count) {
    Offloads can = device.get();
    int from = 0;
    while (from < count && able(can, frames[from])) {
      from++;
    }
    super.send(frames, from);
    for (; from < count; from++) {
      Frame frame = frames[from];
      if (able(can, frame)) {
        batch[0] = frame;
        super.send(batch, 1);
      } else {
        finish(frame);
      }
    }
  }

  /// The device can finish the frame.
  private static boolean able(Offloads can, Frame frame) {
    long header = Memory.getLong(frame.base());
    if ((NetHeader.flags(header) & NetHeader.F_NEEDS_CSUM) == 0) {
      return NetHeader.gsoType(header) == NetHeader.GSO_NONE;
    }
    int type = NetHeader.gsoType(header);
    boolean ecn = (type & NetHeader.GSO_ECN) == 0 || can.ecn();
    return can.checksum()
        && ecn
        && switch (type & ~NetHeader.GSO_ECN) {
          case NetHeader.GSO_NONE -> true;
          case NetHeader.GSO_TCPV4 -> can.tso4();
          case NetHeader.GSO_TCPV6 -> can.tso6();
          case NetHeader.GSO_UDP_L4 -> can.uso();
          default -> false;
        };
  }

  private void finish(Frame frame) {
    try {
      long header = Memory.getLong(frame.base());
      boolean sent =
          frame.gsoType() == NetHeader.GSO_NONE ? one(frame, header) : cut(frame, header);
      Memory.settle();
      finished.add(sent ? 1 : 0);
      frame.release();
    } catch (InternalError fault) {
      // A guest's page is gone: its other frames have the same fate, and nobody else's.
      Worker.lost(fault, frame);
    }
  }

  private boolean one(Frame frame, long header) {
    int offset = NetHeader.csumOffset(Memory.getInt(frame.base() + NetHeader.CSUM_OFFSET));
    Frame copy = copy(frame);
    if (copy == null) {
      return false;
    }
    boolean whole = Checksum.complete(copy, NetHeader.csumStart(header), offset);
    copy.plainHeader();
    if (!whole) {
      dropHeader.add(1);
      copy.release();
      return false;
    }
    batch[0] = copy;
    super.send(batch, 1);
    return true;
  }

  private boolean cut(Frame frame, long header) {
    if (!NetHeader.segments(NetHeader.gsoType(header))
        || !segmenter.start(frame, NetHeader.gsoSize(header))) {
      dropHeader.add(1);
      return false;
    }
    while (segmenter.more()) {
      int count = 0;
      while (count < batch.length && segmenter.more()) {
        Frame segment = copy(segmenter.build());
        if (segment == null) {
          super.send(batch, count);
          return false;
        }
        batch[count++] = segment;
        segmenter.advance();
      }
      super.send(batch, count);
    }
    return true;
  }

  private @Nullable Frame copy(Frame frame) {
    Frame copy = pool.take();
    if (copy != null && copy.copyOf(frame)) {
      copied.add(Frame.HEADER_BYTES + frame.length());
      return copy;
    }
    dropFull.add(1);
    if (copy != null) {
      copy.release();
    }
    return null;
  }
}
