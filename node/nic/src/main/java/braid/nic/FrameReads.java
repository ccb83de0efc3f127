package braid.nic;

import braid.kernel.jextract.Sys;
import braid.kernel.net.FrameFile;
import braid.kernel.sys.Linux;
import braid.kernel.uring.IoUring;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.PortCounters;
import braid.port.offload.LargeReceive;
import braid.port.wake.WakeSource;
import braid.port.wire.VlanTag;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The frames that a [KernelPort] gets out of the kernel.
///
/// **Theory of operation.** One read waits in the io_uring for the next frame. When it has one,
/// more may be there, so the reads that follow go as a batch: some that do not wait, and behind
/// them one that does. The worker hands them over in the system call that it makes anyway. A batch
/// is twice as long as the last one if that found a frame with each read, otherwise as long as what
/// it found. It begins when all frames of the last one have been received, which keeps them in
/// order. A frame that must be cut ([ReadSegments]) is received segment by segment, as the pool has
/// frames for them.
///
/// **Thread**: the worker's of the ring.
final class FrameReads implements WakeSource {
  /// Memory of one received frame: header and the longest frame.
  static final int FRAME_BYTES = Frame.HEADER_BYTES + Frame.BYTES_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(FrameReads.class);

  private final IoUring ring;
  private final FramePool pool;
  private final int frameBytes;
  private final ReadSegments segments = new ReadSegments();
  private final LargeReceive largeReceive = new LargeReceive();
  private final PortCounters counters;
  private final Counter starved;
  private final Counter full;
  private final Counter header;
  private final Counter tooLong;
  private final Counter segmented;
  private final Read[] reads = new Read[FrameFile.READS_MAX];
  private FrameFile file;
  private Runnable onWork = () -> {};
  private volatile int mtu = Integer.MAX_VALUE;

  /// Reads of this batch, those of them that are done, and those whose frames were received.
  private int begun;

  private int done;
  private int received;

  /// Frames that reads of this batch found without waiting, and whether one found none.
  private int found;

  private boolean empty;

  /// The read that waits.
  private long waiting = IoUring.NONE;

  /// Of the file's overruns, those that were counted.
  private long overruns;

  private boolean gone;

  /// Frames are to wait in the kernel.
  private boolean held;

  /// The frame of the next read is being cut.
  private boolean cutting;

  /// @param memory     for the frames, see [FramePool]
  /// @param frameBytes of each, at least [#FRAME_BYTES]
  FrameReads(
      FrameFile file, IoUring ring, MemorySegment memory, int frameBytes, PortCounters counters) {
    this.file = file;
    this.ring = ring;
    this.pool = new FramePool(memory, frameBytes, 0);
    this.frameBytes = frameBytes;
    this.counters = counters;
    this.starved = counters.counter("rx_starved");
    this.full = counters.counter("rx_drop_full");
    this.header = counters.counter("rx_drop_header_invalid");
    this.tooLong = counters.counter("rx_drop_too_long");
    this.segmented = counters.counter("rx_segmented");
    for (int i = 0; i < reads.length; i++) {
      reads[i] = new Read(i);
    }
  }

  /// See [KernelPort#receiveMtu]; any thread.
  void mtu(int bytes) {
    mtu = bytes;
  }

  @Override
  public void onWork(Runnable wake) {
    onWork = wake;
  }

  @Override
  public boolean idle() {
    return !starved();
  }

  /// The port needs a visit.
  void wake() {
    onWork.run();
  }

  /// Gives frames that have arrived; they are the caller's.
  int receive(Frame[] into, int max) {
    int count = 0;
    while (count < max && ready() && !waitsForFrame()) {
      Frame frame = reads[received].merged ? segment(reads[received]) : reads[received++].give();
      if (frame != null) {
        counters.rxFrames.add(1);
        counters.rxBytes.add(frame.length());
        into[count++] = frame;
      }
    }
    if (received == begun) {
      begin();
      starved.add(starved() ? 1 : 0);
    }
    return count;
  }

  /// The next segment of a read's frame; null when that frame is dropped.
  private @Nullable Frame segment(Read read) {
    if (!cutting) {
      cutting = segments.start(Objects.requireNonNull(read.frame));
      (cutting ? segmented : header).add(1);
    }
    Frame segment = cutting ? pool.take() : null;
    if (segment != null) {
      segments.next(segment);
      read.tagged(segment);
    } else if (cutting) {
      full.add(1);
    }
    if (segment == null || !segments.more()) {
      cutting = false;
      received++;
      read.give().release();
    }
    return segment;
  }

  /// The next frame is to be cut, and a frame for its segment will come back to the pool.
  private boolean waitsForFrame() {
    return ready() && reads[received].merged && pool.available() == 0 && outstanding() > 0;
  }

  /// The next read that found a frame is done.
  private boolean ready() {
    while (received < begun && reads[received].foundNone()) {
      received++;
    }
    return received < begun && reads[received].done;
  }

  /// Frames wait to be received, or the ring had no place for a read.
  boolean more() {
    if (!ready() && received == begun) {
      begin();
    }
    return (ready() && !waitsForFrame()) || (received == begun && !gone && !held && !starved());
  }

  /// There may be frames, and none of the pool to read them into.
  boolean starved() {
    return (received == begun && !gone && pool.available() == 0) || waitsForFrame();
  }

  /// The interface was deleted, or [#stop] was called.
  boolean gone() {
    return gone;
  }

  /// Frames that were received and are not released yet.
  int outstanding() {
    int here = 0;
    for (int i = received; i < begun; i++) {
      here += reads[i].frame == null ? 0 : 1;
    }
    return pool.size() - pool.available() - here;
  }

  private void begin() {
    if (gone || held) {
      return;
    }
    int wanted = found == begun - 1 ? Math.min(2 * begun, reads.length) : found + 1;
    int count = Math.min(wanted, Math.min(pool.available(), ring.available()));
    begun = 0;
    done = 0;
    received = 0;
    found = 0;
    empty = false;
    while (begun < count - 1 && !empty) {
      reads[begun++].begin(false);
    }
    if (count > 0) {
      reads[begun++].begin(true);
    }
  }

  /// Ends what is under way; no more is read until [#attach].
  void stop() {
    wake();
    gone = true;
    ring.cancel(waiting);
  }

  /// Lets frames wait in the kernel from now on, or reads them again.
  void hold(boolean on) {
    held = on;
    wake();
    if (on) {
      ring.cancel(waiting);
    }
  }

  /// No read is under way, and what they found has been received.
  boolean quiet() {
    return inFlight() == 0 && !ready();
  }

  /// Reads that are under way.
  int inFlight() {
    return begun - done;
  }

  /// Goes on with another file, when none is [#inFlight] after [#stop].
  void attach(FrameFile other) {
    file = other;
    overruns = 0;
    gone = false;
    wake();
  }

  /// Drops what nobody received, when none is [#inFlight] after [#stop].
  void close() {
    cutting = false;
    while (ready()) {
      reads[received++].give().release();
    }
  }

  /// One read at a time.
  private final class Read implements IoUring.Completion {
    private final int index;
    private @Nullable Frame frame;
    private boolean waits;
    private boolean done;

    /// Its frame must be cut.
    private boolean merged;

    private int tag;

    Read(int index) {
      this.index = index;
    }

    void begin(boolean wait) {
      Frame into = Objects.requireNonNull(pool.take());
      frame = into;
      waits = wait;
      done = false;
      long operation =
          wait
              ? file.read(ring, index, into.base(), frameBytes, this)
              : file.readNow(ring, index, into.base(), frameBytes, this);
      if (operation == IoUring.NONE) {
        complete(-Sys.EAGAIN(), 0);
      } else if (wait) {
        waiting = operation;
      }
    }

    boolean foundNone() {
      return done && frame == null;
    }

    Frame give() {
      Frame given = Objects.requireNonNull(frame);
      frame = null;
      return given;
    }

    @Override
    public void complete(int result, int flags) {
      done = true;
      FrameReads.this.done++;
      wake();
      long bytes = file.bytesRead(index, result);
      Frame read = Objects.requireNonNull(frame);
      if (bytes > Frame.HEADER_BYTES && filled(read, bytes)) {
        found += waits ? 0 : 1;
      } else {
        frame = null;
        read.release();
        if (bytes < 0) {
          failed((int) -bytes);
        }
      }
      if (overruns != file.overruns()) {
        full.add(file.overruns() - overruns);
        overruns = file.overruns();
      }
    }

    /// @return false when the frame must be dropped
    private boolean filled(Frame read, long bytes) {
      // The kernel leaves num_buffers as it was.
      read.oneBuffer();
      read.headLength((int) bytes - Frame.HEADER_BYTES);
      tag = file.tag(index);
      largeReceive.normalize(read, mtu);
      merged = segments.wanted(read);
      if (!merged && read.length() + (tag == 0 ? 0 : Ethernet.TAG_BYTES) > Frame.BYTES_MAX) {
        tooLong.add(1);
        return false;
      }
      return merged || tagged(read);
    }

    /// Puts back the VLAN tag that the kernel took out; false, and counted, when that fails.
    boolean tagged(Frame read) {
      if (tag != 0 && VlanTag.insert(read, tag >>> 16, tag & 0xffff) != VlanTag.Edit.DONE) {
        header.add(1);
        return false;
      }
      return true;
    }

    private void failed(int error) {
      if (error == Sys.EAGAIN()) {
        empty = true;
      } else if (error == Sys.EINVAL()) {
        header.add(1);
      } else if (error == Sys.EMSGSIZE()) {
        tooLong.add(1);
      } else if (error != Sys.EINTR() && error != Sys.ECANCELED() && !gone) {
        gone = true;
        LOG.warn("{} is gone: read failed with {}", file, Linux.errorName(error));
      }
    }
  }
}
