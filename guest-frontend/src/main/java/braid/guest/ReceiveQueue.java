package braid.guest;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.FrameSource;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.virtio.Feature;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.Burst;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.RingFault;
import org.jspecify.annotations.Nullable;

/// A receive queue of a [VirtioNetPort]: a fixed set of buffers that circulate between the device
/// and the holders of their frames.
///
/// **Theory of operation.** Each buffer has one [Frame] over it that never changes. The device
/// fills the buffer: virtio_net_hdr first, the frame after it, just as a [Frame] is laid out, so
/// nothing is copied. With MRG_RXBUF a long frame fills several buffers (VIRTIO 1.3, 5.1.6.4): the
/// first becomes the frame, the rest become its pieces.
///
/// ```
///   buffer:  IDLE ──post──► DEVICE ──received──► HELD ──released──► IDLE
/// ```
/// Buffers of a merged frame hang together in `follower` until the first is released.
///
/// **Trust.** Lengths, ids and num_buffers come from the device. [DriverQueue] checks the first
/// two; num_buffers is read once and checked here, against the limit and against what has arrived,
/// since a device uses all buffers of a frame at once.
///
/// **Thread**: the port's worker. **Never** here: allocation after construction, exceptions.
final class ReceiveQueue implements FrameSource {
  /// [#receive]: the device broke the rules.
  static final int BROKEN = -1;

  /// Bytes of a buffer: 17 of them hold a 64 KiB frame with its header.
  static final int BUFFER_BYTES = 4096;

  /// Bytes from one buffer to the next.
  private static final int STRIDE = FramePool.strideOf(BUFFER_BYTES);

  /// Most buffers of one frame: 65,597 and 12 bytes in buffers of 4096.
  static final int BUFFERS_PER_FRAME_MAX = 17;

  private static final int LEAST_BYTES = Frame.HEADER_BYTES + Ethernet.HEADER_BYTES;

  private static final int NONE = -1;

  private static final byte IDLE = 0;
  private static final byte DEVICE = 1;
  private static final byte HELD = 2;

  /// Native address of the first buffer.
  private final long base;

  private final Frame[] frames;
  private final byte[] state;
  private final int[] follower;
  private final int[] idle;
  private int idleCount;
  private int held;
  private int taken;

  // What came back in one go: the buffers, and the bytes written into each.
  private final Burst back;
  private int backCount;
  private int backNext;

  @SuppressWarnings({"unused", "FieldCanBeLocal"}) // so that the touching is not optimised away
  private long touched;

  private final Counter rxFrames;
  private final Counter rxBytes;
  private final Counter dropShort;
  private final Counter dropMerge;
  private final Counter dropHeader;

  private @Nullable DriverQueue queue;
  private long delta;
  private boolean merge;
  private long features;
  private @Nullable Worker owner;

  /// Lays out the buffers in `memory`.
  ReceiveQueue(DmaMemory memory, int buffers, PortCounters counters) {
    frames = new Frame[buffers];
    state = new byte[buffers];
    follower = new int[buffers];
    idle = new int[buffers];
    back = new Burst(buffers);
    base = memory.take(bytes(buffers), 64).address();
    for (int i = 0; i < buffers; i++) {
      frames[i] = new Frame(this, addressOf(i), BUFFER_BYTES, BUFFERS_PER_FRAME_MAX - 1);
      follower[i] = NONE;
      idle[idleCount++] = buffers - 1 - i;
    }
    rxFrames = counters.rxFrames;
    rxBytes = counters.rxBytes;
    dropShort = counters.shared("rx_drop_short");
    dropMerge = counters.shared("rx_drop_merge");
    dropHeader = counters.shared("rx_drop_header");
  }

  /// The DMA memory that so many buffers take.
  static long bytes(int buffers) {
    return (long) buffers * STRIDE;
  }

  /// Works on a new, empty ring from now on.
  ///
  /// @param deviceDelta what to add to a native address for the device
  /// @param negotiated  feature bits in use
  void attach(DriverQueue fresh, long deviceDelta, long negotiated) {
    queue = fresh;
    delta = deviceDelta;
    features = negotiated;
    merge = Feature.MRG_RXBUF.in(negotiated);
  }

  /// The device was reset or is gone: its buffers are ours again. Frames that are held come back
  /// by themselves.
  void detach() {
    queue = null;
    for (int i = 0; i < state.length; i++) {
      if (state[i] == DEVICE) {
        state[i] = IDLE;
        idle[idleCount++] = i;
      }
    }
  }

  /// Gives all idle buffers to the device; [DriverQueue#publish] is the caller's.
  void post() {
    DriverQueue ring = queue;
    // Idle turns end here: they must not count in the profile of what follows.
    if (ring != null && idleCount > 0) {
      post(ring);
    }
  }

  private void post(DriverQueue ring) {
    for (int i = 0; i < idleCount; i++) {
      int buffer = idle[idleCount - 1 - i];
      back.offer(i, buffer, addressOf(buffer) + delta, BUFFER_BYTES);
    }
    int added = ring.add(back, idleCount, true);
    for (int i = 0; i < added; i++) {
      state[back.head(i)] = DEVICE;
    }
    idleCount -= added;
  }

  /// Takes up to `max` frames, and puts them into `into` from index `from` on.
  ///
  /// The headers that the device wrote lie in another processor's cache, and fetching a line takes
  /// as long as all other work on a frame. So they are touched before the first is looked at: the
  /// fetches then overlap.
  ///
  /// @return how many, or [#BROKEN] ([#taken] then counts the frames taken before)
  int receive(Frame[] into, int from, int max) {
    DriverQueue ring = queue;
    taken = 0;
    if (ring == null) {
      return 0;
    }
    // Idle turns end here: they must not count in the profile of what follows.
    boolean whole = !collect(ring, max) || open(ring, into, from);
    return whole && ring.fault() == RingFault.NONE ? taken : BROKEN;
  }

  /// Takes back up to `max` buffers.
  ///
  /// @return false when there are none
  private boolean collect(DriverQueue ring, int max) {
    backCount = ring.poll(back, max);
    backNext = 0;
    return backCount > 0;
  }

  /// Makes frames of the buffers that came back.
  ///
  /// @return false when the device broke the rules
  private boolean open(DriverQueue ring, Frame[] into, int from) {
    long sum = 0;
    for (int i = 0; i < backCount; i++) {
      sum += Memory.getByte(addressOf(back.head(i)));
    }
    touched = sum;
    int count = 0;
    int bytes = 0;
    boolean whole = true;
    while (whole && backNext < backCount) {
      Frame frame = alone();
      if (frame != null) {
        bytes += frame.length();
        into[from + count++] = frame;
        continue;
      }
      frame = first();
      if (frame == null) {
        continue;
      }
      if (merge && !gather(ring, frame)) {
        frame.release();
        dropMerge.add(1);
        whole = false;
      } else if (sound(frame)) {
        bytes += frame.length();
        into[from + count++] = frame;
      } else {
        frame.release();
        dropHeader.add(1);
      }
    }
    if (count > 0) {
      rxFrames.add(count);
      rxBytes.add(bytes);
    }
    taken = count;
    return whole;
  }

  /// Frames that the last [#receive] took.
  int taken() {
    return taken;
  }

  /// Opens the next frame if there is nothing special about it, as nearly always.
  private @Nullable Frame alone() {
    int buffer = back.head(backNext);
    int filled = back.length(backNext);
    long header = addressOf(buffer);
    if (filled < LEAST_BYTES
        || !NetHeader.alone(
            Memory.getLong(header), Memory.getInt(header + NetHeader.CSUM_OFFSET))) {
      return null;
    }
    backNext++;
    return hold(buffer, filled);
  }

  private Frame hold(int buffer, int filled) {
    state[buffer] = HELD;
    held++;
    Frame frame = frames[buffer].open(buffer);
    frame.headLength(filled - Frame.HEADER_BYTES);
    return frame;
  }

  /// Opens the frame over the buffer that just came back.
  ///
  /// @return null when it is not a frame and was dropped
  private @Nullable Frame first() {
    int buffer = back.head(backNext);
    int filled = back.length(backNext++);
    if (filled < LEAST_BYTES) {
      dropShort.add(1);
      state[buffer] = IDLE;
      idle[idleCount++] = buffer;
      return null;
    }
    return hold(buffer, filled);
  }

  /// Adds the further buffers of a merged frame.
  ///
  /// @return false when the device gave fewer than num_buffers
  private boolean gather(DriverQueue ring, Frame frame) {
    // Read once, because the device could change it later.
    int buffers = Memory.getShort(frame.base() + NetHeader.NUM_BUFFERS) & 0xffff;
    if (buffers == 1) {
      return true;
    }
    if (buffers == 0 || buffers > BUFFERS_PER_FRAME_MAX) {
      return false;
    }
    int last = bufferOf(frame);
    for (int i = 1; i < buffers; i++) {
      if (backNext == backCount && !collect(ring, buffers - i)) {
        return false;
      }
      int buffer = back.head(backNext);
      int filled = back.length(backNext++);
      state[buffer] = HELD;
      held++;
      follower[last] = buffer;
      last = buffer;
      if (filled == 0) {
        return false;
      }
      frame.addPiece(frames[buffer].base(), filled);
    }
    return true;
  }

  /// The header is valid and asks only for negotiated features. Sets num_buffers to 1, as in every
  /// [Frame], and hdr_len to what it can be: a driver must not rely on it (5.1.6.4.2).
  private boolean sound(Frame frame) {
    long header = frame.base();
    if (Memory.getShort(header + NetHeader.NUM_BUFFERS) != 1) {
      Memory.putShort(header + NetHeader.NUM_BUFFERS, (short) 1);
    }
    long first = Memory.getLong(header);
    int told = NetHeader.hdrLen(first);
    int headers =
        NetHeader.gsoType(first) == NetHeader.GSO_NONE ? 0 : Math.min(told, frame.length());
    if (told != headers) {
      Memory.putShort(header + NetHeader.HDR_LEN, (short) headers);
      first ^= (long) (told ^ headers) << 16;
    }
    return NetHeader.checkReceived(first, Memory.getInt(header + 8), frame.length(), 1, features)
        == NetHeader.Fault.NONE;
  }

  /// The buffer of a frame, by its address, because its holder may change the token.
  private int bufferOf(Frame frame) {
    return (int) ((frame.base() - base) / STRIDE);
  }

  private long addressOf(int buffer) {
    return base + (long) buffer * STRIDE;
  }

  @Override
  public void reclaim(Frame frame) {
    checkThread();
    takeBack(frame);
  }

  /// From now on the release of a frame throws on other threads.
  void confine(Worker worker) {
    owner = worker;
  }

  private void checkThread() {
    if (owner != null) {
      owner.checkThread("a received frame");
    }
  }

  private void takeBack(Frame frame) {
    int buffer = bufferOf(frame);
    while (buffer != NONE) {
      int following = follower[buffer];
      follower[buffer] = NONE;
      state[buffer] = IDLE;
      idle[idleCount++] = buffer;
      held--;
      buffer = following;
    }
  }

  @Override
  public int reclaim(Frame[] released, int from, int to) {
    checkThread();
    int i = from;
    while (i < to && released[i].madeBy(this)) {
      takeBack(released[i++]);
    }
    return i - from;
  }

  /// Buffers in frames that are held.
  int held() {
    return held;
  }
}
