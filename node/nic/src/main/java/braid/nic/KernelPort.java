package braid.nic;

import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.iovec;
import braid.kernel.net.FrameFile;
import braid.kernel.net.PacketSocket;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.wake.WakeSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A network interface of the kernel as a port: a TAP, or an existing interface by a packet socket.
/// It exchanges frames with their virtio_net_hdr and without segmentation.
///
/// **Out of the kernel** go [FrameReads], in batches through the io_uring.
///
/// **Into the kernel.** [#send] queues one write for each frame, all of them submitted by the
/// worker in one system call. A frame's pieces stay where they are, in the guest's pages: the
/// kernel copies them once into its own buffer. Frames are released in the order in which they were
/// sent, each when the kernel has taken it. UDP frames that an old kernel does not cut are cut
/// here.
///
/// **Thread**: the worker's of the ring. **Ownership**: the memory of received frames is the
/// caller's and outlives this; the file is closed with this.
public final class KernelPort implements UplinkPort {
  /// Memory of one received frame: header and the longest frame.
  public static final int FRAME_BYTES = FrameReads.FRAME_BYTES;

  /// Most frames on their way into the kernel.
  static final int WRITES_MAX = 256;

  /// Header, head and pieces.
  private static final int VECTORS = 2 + Frame.PIECES_MAX;

  private static final long VECTOR_BYTES = iovec.sizeof();
  private static final long WRITE_BYTES = VECTORS * VECTOR_BYTES;
  private static final long BASE = iovec.iov_base$offset();
  private static final long LENGTH = iovec.iov_len$offset();

  /// How soon we look again when all frames of the pool are out and the file has more.
  private static final long STARVED_NANOS = 1_000_000;

  /// How long [#drain] waits at a time, and how often.
  private static final long DRAIN_NANOS = 10_000_000;

  private static final int DRAIN_WAITS = 500;

  private final String name;
  private final IoUring ring;
  private final Clock clock;
  private final FrameReads reads;
  private final SendLimit limit;
  private final PortCounters counters = new PortCounters();
  private final Counter dropFull = counters.counter("tx_drop_full");
  private final Counter dropBusy = counters.counter("tx_drop_busy");
  private final Counter dropDown = counters.counter("tx_drop_interface_down");
  private final Counter dropHeader = counters.counter("tx_drop_header_invalid");
  private final Counter dropLong = counters.counter("tx_drop_too_long");
  private final Counter dropError = counters.counter("tx_drop_error");

  private final MemorySegment vectors = Mapping.sparse(WRITES_MAX * WRITE_BYTES, Arena.ofAuto());
  private final Write[] writes = new Write[WRITES_MAX];

  /// Writes so far; the next one uses slot `queued % WRITES_MAX`.
  private long queued;

  /// Writes whose frames were released.
  private long released;

  private FrameFile file;

  /// Null when the kernel cuts UDP frames itself.
  private final @Nullable UsoWriter uso;

  private final TcpJoiner joiner = new TcpJoiner();
  private volatile boolean joins;
  private LinkState link = LinkState.UP;

  /// A port over `file`, which is closed with it.
  ///
  /// @param name   the port's
  /// @param ring   of the worker that owns this port
  /// @param clock  the worker's
  /// @param memory of [#memoryFor] bytes at least, for received frames; native, 8-byte aligned
  public KernelPort(String name, FrameFile file, IoUring ring, Clock clock, MemorySegment memory) {
    this(name, file, ring, clock, memory, file.cutsUdp());
  }

  /// A port for a kernel that cuts UDP frames, or does not.
  KernelPort(
      String name,
      FrameFile file,
      IoUring ring,
      Clock clock,
      MemorySegment memory,
      boolean cutsUdp) {
    this(name, file, ring, clock, memory, cutsUdp, FRAME_BYTES);
  }

  private KernelPort(
      String name,
      FrameFile file,
      IoUring ring,
      Clock clock,
      MemorySegment memory,
      boolean cutsUdp,
      int frameBytes) {
    this.name = name;
    this.file = file;
    this.uso = cutsUdp ? null : new UsoWriter();
    this.ring = ring;
    this.clock = clock;
    this.limit = new SendLimit(ring, clock, counters.counter("tx_blocked"));
    this.reads = new FrameReads(file, ring, memory, frameBytes, counters);
    for (int i = 0; i < WRITES_MAX; i++) {
      writes[i] = new Write(vectors.address() + i * WRITE_BYTES);
    }
  }

  /// Bytes of memory for `frames` received frames that are out at the same time.
  public static long memoryFor(int frames) {
    return FramePool.bytesFor(frames, FRAME_BYTES);
  }

  /// A port that also reads the frames of up to 512 KiB which a NIC's driver may merge (BIG TCP),
  /// and gives their segments. The arguments are the constructor's.
  ///
  /// @param memory of [#nicMemoryFor] bytes at least; most of it is never touched without such
  ///     frames
  public static KernelPort ofNic(
      String name, FrameFile file, IoUring ring, Clock clock, MemorySegment memory) {
    return new KernelPort(
        name, file, ring, clock, memory, file.cutsUdp(), ReadSegments.FRAME_BYTES);
  }

  /// As [#memoryFor], for [#ofNic].
  public static long nicMemoryFor(int frames) {
    return FramePool.bytesFor(frames, ReadSegments.FRAME_BYTES);
  }

  /// Sets the MTU of the NIC that receives the frames, in bytes. A longer TCP packet is taken as
  /// merged by that NIC, and is passed on as a GSO frame. At first none is. Any thread.
  public void receiveMtu(int bytes) {
    reads.mtu(bytes);
  }

  /// Sets whether adjacent TCP segments of one [#send] are written as one GSO frame, as by Linux's
  /// GRO. It is off at first. The counters still count each segment. Any thread.
  public void joinSegments(boolean on) {
    joins = on;
  }

  @Override
  public String name() {
    return name;
  }

  // Out of the kernel

  @Override
  public int receive(Frame[] into, int max) {
    return reads.receive(into, max);
  }

  @Override
  public boolean arm() {
    return reads.more();
  }

  /// Lets the node's own modules put its pump to sleep, if it has no [#sendLimit].
  @SuppressWarnings("exports")
  public WakeSource wakeSource() {
    return reads;
  }

  /// Frames return to the pool without notice, so look again soon when the file may have some.
  @Override
  public long deadline() {
    return reads.starved() ? clock.nanos() + STARVED_NANOS : limit.deadline();
  }

  // Into the kernel

  @Override
  public void send(Frame[] frames, int count) {
    boolean joining = joins && count <= room();
    int i = 0;
    while (i < count) {
      int end = joining ? joiner.join(frames, i, count, VECTORS - 1) : i + 1;
      if (end == i + 1) {
        send(frames[i]);
      } else {
        sendJoined(frames, i, end);
      }
      i = end;
    }
  }

  /// Each frame takes a slot, but only the first is written, with the payload of the others.
  private void sendJoined(Frame[] frames, int from, int end) {
    Write first = writes[(int) (queued % WRITES_MAX)];
    int count = first.describe(frames[from], false);
    for (int i = from; i < end; i++) {
      limit.sent(frames[i]);
      Write slot = writes[(int) (queued++ % WRITES_MAX)];
      slot.frame = frames[i];
      slot.done = false;
      slot.joined = i + 1 < end ? writes[(int) (queued % WRITES_MAX)] : null;
      if (i > from) {
        count = first.append(count, frames[i], joiner.headerBytes());
      }
    }
    if (ring.writev(file.writeFd(), first.vector, count, first) == IoUring.NONE) {
      first.complete(-Sys.EAGAIN(), 0);
    }
  }

  private void send(Frame frame) {
    limit.sent(frame);
    Write write = writes[(int) (queued % WRITES_MAX)];
    if (uso != null && UsoWriter.wanted(frame) && inFlight() < WRITES_MAX) {
      cut(frame, uso, write);
      return;
    }
    if (inFlight() == WRITES_MAX || !write.start(frame)) {
      dropFull.add(1);
      frame.release();
      return;
    }
    queued++;
  }

  /// Writes a frame in segments, after the frames that were sent before it.
  private void cut(Frame frame, UsoWriter writer, Write write) {
    ring.submit();
    int result;
    try {
      result = writer.write(frame, file);
      Memory.settle();
    } catch (InternalError fault) {
      // A guest's page is gone while we copied from it.
      Worker.lost(fault, frame);
      return;
    }
    queued++;
    write.finish(frame, result);
  }

  @Override
  public int room() {
    return Math.min(WRITES_MAX - inFlight(), ring.available());
  }

  @Override
  public int byteRoom() {
    return limit.room();
  }

  /// How much it leaves in the kernel's queues; no limit at first.
  public SendLimit sendLimit() {
    return limit;
  }

  /// The worker submits for all ports at once.
  @Override
  public void flush() {
    limit.flush(file.writeFd());
  }

  /// Frames that were sent and are not released yet.
  public int inFlight() {
    return (int) (queued - released);
  }

  @Override
  public int outstanding() {
    return reads.outstanding();
  }

  /// Frames that [#send] accepted and the kernel has not taken.
  @Override
  public int pending() {
    return inFlight();
  }

  /// Waits until the kernel has taken every frame, so that memory that they lie in may go.
  ///
  /// @throws LinuxException ETIME when it does not
  public void drain() {
    for (int i = 0; i < DRAIN_WAITS && inFlight() > 0; i++) {
      ring.await(DRAIN_NANOS);
    }
    if (inFlight() > 0) {
      throw new LinuxException("io_uring_enter", Sys.ETIME(), "write the last frames to " + file);
    }
  }

  private void releaseInOrder() {
    while (released < queued) {
      Write oldest = writes[(int) (released % WRITES_MAX)];
      if (!oldest.done) {
        return;
      }
      released++;
      oldest.release();
    }
  }

  private void count(Frame frame, int result) {
    if (result > 0) {
      counters.txFrames.add(1);
      counters.txBytes.add(frame.length());
    } else if (result == -Sys.EAGAIN() || result == -Sys.ENOBUFS() || result == -Sys.ENOMEM()) {
      dropBusy.add(1);
    } else if (result == -Sys.EIO() || result == -Sys.ENETDOWN() || result == -Sys.ENXIO()) {
      dropDown.add(1);
    } else if (result == -Sys.EMSGSIZE()) {
      dropLong.add(1);
    } else if (result == -Sys.EINVAL()) {
      dropHeader.add(1);
    } else {
      dropError.add(1);
    }
  }

  // State

  @Override
  public LinkState link() {
    return reads.gone() ? LinkState.DOWN : link;
  }

  @Override
  public void setLink(LinkState state) {
    link = state;
    reads.wake();
  }

  /// Only [#attach] brings the port back.
  @Override
  public boolean gone() {
    return reads.gone();
  }

  /// Goes on with another file, for instance after the old interface was deleted, and closes the
  /// old one; a command on the worker. The link is up afterwards.
  public void attach(FrameFile other) {
    detach();
    file = other;
    reads.attach(other);
    link = LinkState.UP;
  }

  /// Lets frames that arrive wait in the kernel, or takes them again. [#quiet] is true soon after.
  public void hold(boolean on) {
    reads.hold(on);
  }

  /// No frame that was read is still to be received.
  public boolean quiet() {
    return reads.quiet();
  }

  /// What is behind this port.
  public FrameFile file() {
    return file;
  }

  private void detach() {
    reads.stop();
    limit.cancel();
    limit.resume(0, () -> {});
    for (int i = 0; i < DRAIN_WAITS && (reads.inFlight() > 0 || limit.polling()); i++) {
      ring.await(DRAIN_NANOS);
    }
    drain();
    file.close();
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  /// Ends what is in flight and closes the file; frames that were received stay usable. The
  /// worker's thread, or any after the worker's end.
  @Override
  public void close() {
    detach();
    reads.close();
  }

  /// One frame on its way into the kernel, with its place for iovecs or for a short copy.
  private final class Write implements IoUring.Completion {
    private final long vector;
    private @Nullable Frame frame;
    private boolean done;

    /// The next slot whose frame is part of the same write.
    private @Nullable Write joined;

    Write(long vector) {
      this.vector = vector;
    }

    boolean start(Frame next) {
      long operation = queue(next);
      if (operation == IoUring.NONE) {
        return false;
      }
      frame = next;
      done = false;
      return true;
    }

    private long queue(Frame next) {
      int header = file.writtenHeaderBytes();
      int bytes = header + next.headLength();
      boolean whole = header == Frame.HEADER_BYTES;
      if (next.pieces() == 0 && whole) {
        return ring.write(file.writeFd(), next.base(), bytes, this);
      }
      if (next.pieces() == 0 && bytes <= WRITE_BYTES && file instanceof PacketSocket) {
        // Joining the shorter header and a short frame costs less than the kernel's work on iovecs.
        Memory.putLong(vector, Memory.getLong(next.base()));
        Memory.putInt(vector + Long.BYTES, Memory.getInt(next.base() + Long.BYTES));
        Memory.copy(next.head(), vector + header, next.headLength());
        return ring.send(file.writeFd(), vector, bytes, this);
      }
      return ring.writev(file.writeFd(), vector, describe(next, whole), this);
    }

    /// Fills the iovecs.
    ///
    /// @param whole the header goes out with num_buffers, so that the head follows it
    /// @return how many there are
    private int describe(Frame next, boolean whole) {
      if (whole) {
        return append(0, next, -Frame.HEADER_BYTES);
      }
      put(0, next.base(), file.writtenHeaderBytes());
      return append(1, next, 0);
    }

    /// Adds iovecs for a frame from `offset` of its head on.
    ///
    /// @return how many there are then
    private int append(int used, Frame next, int offset) {
      int count = used;
      put(count++, next.head() + offset, next.headLength() - offset);
      for (int i = 0; i < next.pieces(); i++) {
        put(count++, next.pieceAddress(i), next.pieceLength(i));
      }
      return count;
    }

    private void put(int index, long address, int length) {
      long at = vector + index * VECTOR_BYTES;
      Memory.putLong(at + BASE, address);
      Memory.putLong(at + LENGTH, length);
    }

    /// The frame was written already.
    void finish(Frame next, int result) {
      frame = next;
      complete(result, 0);
    }

    @Override
    public void complete(int result, int flags) {
      for (Write slot = this; slot != null; slot = slot.joined) {
        count(Objects.requireNonNull(slot.frame), result);
        slot.done = true;
      }
      releaseInOrder();
    }

    void release() {
      Frame sent = Objects.requireNonNull(frame);
      frame = null;
      joined = null;
      sent.release();
    }
  }
}
