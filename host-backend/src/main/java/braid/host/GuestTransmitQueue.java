package braid.host;

import braid.host.memory.GuestMemory;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.virtio.Feature;
import braid.virtio.ring.Burst;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import org.jspecify.annotations.Nullable;

/// The guest's transmit queue from the device's side: chains become frames.
///
/// **Theory of operation.** [#dequeue] takes a chain, copies virtio_net_hdr and the first bytes of
/// the frame (at most [Frame#HEAD_BYTES]) once into memory of ours, where the guest cannot change
/// them any more, and leaves the rest where it is as pieces of the frame. The header is checked in
/// the copy, so the receiver of the frame can rely on it. When the port that got the frame releases
/// it, its head is completed; the ring puts heads back in order, and [QueuePair#flush] shows the
/// guest all of them at once.
///
/// Two kinds of frames are copied whole into memory of ours ([GatherBuffer]). A driver may cut a
/// frame into as many pieces as its queue has entries, which are more than a [Frame] carries. And
/// the pages of a guest behind an IOMMU may be taken back at any time, after which we must not
/// touch them, while a frame may be out for long. A guest has at most [#GATHERED_MAX] bytes of such
/// memory in use, and waits when that is used up.
///
/// A queue whose session has ended is *detached*: frames still out come back to it, and only their
/// memory is freed.
///
/// **Never**: allocation, except while the worker's [GuestPool] grows; system calls, a second look
/// at guest memory. **Thread**: the worker's.
final class GuestTransmitQueue {
  /// Most chains looked at in one call without giving a frame: a guest that offers invalid frames
  /// as fast as they are dropped must not hold up the worker.
  private static final int DROPS_MAX = 64;

  /// A chain of more descriptors ends a batch: reading it takes as long as many others.
  private static final int LONG_CHAIN = 256;

  /// Most pages that a frame of many pieces lies in: each may have to be brought in, which takes as
  /// long as copying many frames.
  private static final int PAGES_MAX = 1024;

  /// One segment for each of so many bytes is ordinary; more are [CpuThrottle].
  private static final int SEGMENT_BYTES = 512;

  /// How soon chains that found no frame are looked at again.
  private static final long STARVED_NANOS = 1_000_000;

  /// Most memory for copied frames that a guest has in use: eight of the longest, or 256 of those
  /// of an ordinary MTU.
  private static final int GATHERED_MAX = 8 * Frame.BYTES_MAX;

  private final DeviceQueue queue;
  private final VirtioHeader header;

  /// Bytes before each frame, and with those that are copied of it.
  private final int before;

  private final int copied;
  private final PortCounters counters;
  private final Drops drops;
  private final GuestPool pool;
  private final FramesOut out;
  private final Chain[] chains;
  private final Clock clock;
  private final CpuThrottle effort;

  /// The stock whose memory the next chain waits for; null when it does not wait.
  private @Nullable GatherStock gatherWanted;

  /// The guest is behind an IOMMU.
  private final boolean translated;

  private int lastResult;

  /// Bytes of the frames that this call of [#dequeue] has made.
  private long frameBytes;

  @SuppressWarnings({"unused", "FieldCanBeLocal"}) // so that the touching is not optimised away
  private long touched;

  /// A queue over a ring that has just been started.
  ///
  /// @param queue    the ring
  /// @param features what was negotiated
  /// @param counters of the port: rx_frames, rx_bytes
  /// @param drops    of the port, by reason
  /// @param pool     the worker's
  /// @param clock    the worker's
  /// @throws NoMemoryException when there are no frames for one more queue
  GuestTransmitQueue(
      DeviceQueue queue,
      long features,
      PortCounters counters,
      Drops drops,
      GuestPool pool,
      Clock clock) {
    this.clock = clock;
    this.effort = new CpuThrottle(clock);
    this.queue = queue;
    this.header = new VirtioHeader(features);
    this.before = header.bytes();
    this.copied = before + Frame.HEAD_BYTES;
    this.translated = Feature.ACCESS_PLATFORM.in(features);
    this.counters = counters;
    this.drops = drops;
    this.pool = pool;
    this.out = new FramesOut(queue, pool);
    this.chains = pool.transmitted();
  }

  /// Takes up to `max` frames.
  ///
  /// What the guest wrote lies in another processor's cache, and fetching a line takes as long as
  /// all other work on a frame. So chains are taken a few at a time, and the first lines of each
  /// are touched before any is copied: the fetches then overlap.
  ///
  /// @param memory what the frames will point into
  /// @return how many; [#lastResult] is what ended the batch early
  int dequeue(Frame[] into, int max, GuestMemory memory) {
    out.throwLost();
    lastResult = DeviceQueue.EMPTY;
    gatherWanted = null;
    return effort.resting() || !queue.busy() ? 0 : dequeueOffered(into, max, memory);
  }

  private int dequeueOffered(Frame[] into, int max, GuestMemory memory) {
    int count = 0;
    int dropped = 0;
    boolean whole = false;
    frameBytes = 0;
    try {
      while (count < max && dropped < DROPS_MAX && gatherWanted == null && !effort.much()) {
        int plain = dequeuePlain(into, count, max, memory);
        count += plain;
        if (plain > 0) {
          continue;
        }
        int most = Math.min(Math.min(max - count, chains.length), out.allowance());
        int taken = most == 0 ? 0 : takeChains(most);
        for (int i = 0; i < taken; i++) {
          Frame frame = take(chains[i], memory);
          if (gatherWanted != null) {
            queue.rewind(taken - i);
            break;
          }
          if (frame != null) {
            into[count++] = frame;
          } else {
            dropped++;
          }
          if (effort.much()) {
            queue.rewind(taken - i - 1);
            break;
          }
        }
        if (taken < chains.length) {
          break;
        }
      }
      whole = true;
    } finally {
      if (!whole) {
        giveUp(into, 0, count);
      }
      effort.settle();
    }
    if (count > 0) {
      counters.rxFrames.add(count);
      counters.rxBytes.add(frameBytes);
    }
    return count;
  }

  /// Makes frames of the chains that are one piece each: nearly all there are.
  ///
  /// @return how many; 0 when the next chain is none of those
  private int dequeuePlain(Frame[] into, int at, int max, GuestMemory memory) {
    Burst burst = pool.burst();
    int taken = queue.take(burst, Math.min(max - at, out.allowance()), false);
    if (taken == 0) {
      return 0;
    }
    long sum = 0;
    for (int i = 0; i < taken; i++) {
      sum += CachePrefetch.read(burst.address(i), burst.length(i));
    }
    touched = sum;
    effort.add(taken, CpuThrottle.DESCRIPTOR);
    int count = 0;
    int done = 0;
    boolean whole = false;
    try {
      while (done < taken && !effort.much()) {
        int simple = copySimple(burst, done, taken);
        // A page that is gone shows here, before a frame is out.
        Memory.settle();
        lendSimple(into, at + count, done, simple, memory);
        count += simple;
        done += simple;
        if (done < taken) {
          Frame frame = plain(burst, done, memory);
          done++;
          if (frame != null) {
            into[at + count++] = frame;
          }
        }
      }
      Memory.settle();
      whole = true;
    } finally {
      queue.rewind(taken - done);
      if (!whole) {
        giveUp(into, at, count);
      }
    }
    return count;
  }

  /// Copies the heads of the next chains of the burst into free frames, as long as they leave
  /// nothing to a device. The frames stay free until [#lendSimple].
  ///
  /// @param from the first of them
  /// @return how many
  private int copySimple(Burst burst, int from, int taken) {
    int most = taken - from;
    out.ready(most);
    for (int i = 0; i < most; i++) {
      long data = burst.address(from + i);
      int length = burst.length(from + i) - before;
      if (length < Ethernet.HEADER_BYTES
          || length > Frame.BYTES_MAX
          || (Memory.getLong(data) & VirtioHeader.OFFLOADS) != 0) {
        return i;
      }
      Frame frame = out.next(i).frame;
      if (!frame.hasPlainHeader()) {
        frame.plainHeader();
      }
      Memory.copy(data + before, frame.head(), Math.min(length, Frame.HEAD_BYTES));
    }
    return most;
  }

  /// Hands out the frames that [#copySimple] has filled. This is a loop of its own because the
  /// call of a copy makes the compiler keep all other values on the stack.
  private void lendSimple(Frame[] into, int at, int from, int count, GuestMemory memory) {
    Burst burst = pool.burst();
    long sum = 0;
    for (int i = 0; i < count; i++) {
      GuestFrame slot = out.next(i);
      int length = burst.length(from + i) - before;
      out.lendNext(slot, burst.head(from + i), memory, Math.min(length, Frame.HEAD_BYTES));
      if (length > Frame.HEAD_BYTES) {
        slot.frame.addPiece(burst.address(from + i) + copied, length - Frame.HEAD_BYTES);
      }
      into[at + i] = slot.frame;
      sum += length;
    }
    out.went(count, memory);
    frameBytes += sum;
  }

  /// A chain of a burst that [#copySimple] left, as a frame; null when it was dropped.
  private @Nullable Frame plain(Burst burst, int i, GuestMemory memory) {
    long from = burst.address(i);
    int bytes = burst.length(i);
    int head = burst.head(i);
    if (bytes < before + Ethernet.HEADER_BYTES || bytes > before + Frame.BYTES_MAX) {
      return drop(head, bytes < before + Ethernet.HEADER_BYTES ? drops.tooShort : drops.tooLong);
    }
    GuestFrame slot = out.take(null);
    Frame frame = slot.frame;
    int own = Math.min(bytes, copied);
    boolean sound = false;
    try {
      Memory.putLong(frame.base(), Memory.getLong(from));
      Memory.putInt(frame.base() + 8, Memory.getInt(from + 8));
      Memory.copy(from + before, frame.head(), own - before);
      frame.headLength(own - before);
      if (bytes > own) {
        frame.addPiece(from + own, bytes - own);
      }
      sound = header.fromGuest(frame);
    } finally {
      if (!sound) {
        frame.release();
      }
    }
    if (!sound) {
      return drop(head, drops.header);
    }
    made(frame, bytes);
    out.lend(slot, head, memory);
    return frame;
  }

  /// Notes a frame that is to go out.
  ///
  /// @param bytes of its chain
  private void made(Frame frame, int bytes) {
    frameBytes += bytes - before;
    int segments = header.segments(frame);
    effort.add(Math.max(0, segments - bytes / SEGMENT_BYTES), CpuThrottle.SEGMENT);
  }

  /// The guest's memory is gone: these frames are not passed on.
  private static void giveUp(Frame[] frames, int from, int count) {
    for (int i = from; i < from + count; i++) {
      frames[i].release();
    }
  }

  private int takeChains(int most) {
    int ready = queue.ready();
    // The driver's index is in the line that it writes most: read it only when nothing is left.
    int wanted = Math.min(most, ready > 0 ? ready : queue.available());
    queue.prefetch(wanted);
    int taken = 0;
    // Called at least once: next() tells why there is nothing.
    while (taken < Math.max(1, wanted)) {
      int result = queue.next(chains[taken]);
      if (result != DeviceQueue.TAKEN) {
        lastResult = result;
        break;
      }
      if (chains[taken++].descriptors() > LONG_CHAIN) {
        break;
      }
    }
    long sum = 0;
    for (int i = 0; i < taken; i++) {
      Chain chain = chains[i];
      if (chain.readablePieces() == 0) {
        continue;
      }
      long at = chain.address(0);
      // Two lines: drivers put the header right before the frame, and the frame on a line of its
      // own.
      sum += Memory.getByte(at) + Memory.getByte(at + Math.min(chain.length(0), copied) - 1);
    }
    touched = sum;
    return taken;
  }

  /// What the last [#dequeue] ended with: [DeviceQueue#EMPTY], [DeviceQueue#MISS] or
  /// [DeviceQueue#BROKEN].
  int lastResult() {
    return lastResult;
  }

  /// Takes and throws away what the guest sends while the queue is disabled (vhost-user "Ring
  /// states": process without side effects).
  void discard() {
    lastResult = DeviceQueue.EMPTY;
    if (effort.resting()) {
      return;
    }
    for (int i = 0; i < DROPS_MAX && !effort.much(); i++) {
      lastResult = queue.next(chains[0]);
      if (lastResult != DeviceQueue.TAKEN) {
        break;
      }
      effort.add(chains[0].descriptors(), CpuThrottle.DESCRIPTOR);
      drop(chains[0], drops.disabled);
    }
    effort.settle();
  }

  /// The chain as a frame, null when it was dropped or has to wait.
  private @Nullable Frame take(Chain chain, GuestMemory memory) {
    effort.add(chain.descriptors(), CpuThrottle.DESCRIPTOR);
    long bytes = chain.readableBytes();
    if (bytes < before + Ethernet.HEADER_BYTES || chain.writableBytes() > 0) {
      return drop(chain, bytes < before + Ethernet.HEADER_BYTES ? drops.tooShort : drops.writable);
    }
    if (bytes > before + Frame.BYTES_MAX) {
      return drop(chain, drops.tooLong);
    }
    GatherBuffer buffer = null;
    if (bytes > copied && (translated || chain.pieces() > Frame.PIECES_MAX)) {
      int pages = ChainFrames.pages(chain);
      if (pages > PAGES_MAX) {
        return drop(chain, drops.pieces);
      }
      GatherStock from = pool.gather((int) bytes - copied);
      buffer = out.gathered() + from.bytes() <= GATHERED_MAX ? from.take() : null;
      if (buffer == null) {
        // When one of our buffers comes back, we look again; if we have none, others have them all.
        gatherWanted = out.gathered() > 0 ? from : null;
        return gatherWanted != null ? null : drop(chain, drops.pieces);
      }
      effort.addPages(pages, (int) bytes);
    } else {
      effort.addPages(chain.pieces(), (int) bytes);
    }
    GuestFrame slot = out.take(buffer);
    Frame frame = slot.frame;
    boolean sound = false;
    try {
      ChainFrames.fill(chain, frame, before, (int) bytes, buffer);
      sound = header.fromGuest(frame);
    } finally {
      if (!sound) {
        frame.release();
      }
    }
    if (!sound) {
      return drop(chain, drops.header);
    }
    made(frame, (int) bytes);
    out.lend(slot, chain.head(), memory);
    return frame;
  }

  private @Nullable Frame drop(Chain chain, Counter reason) {
    return drop(chain.head(), reason);
  }

  private @Nullable Frame drop(int head, Counter reason) {
    reason.add(1);
    queue.complete(head, 0);
    return null;
  }

  /// Before the worker sleeps: the guest must kick for its next chain.
  ///
  /// @return true when one can be taken already
  boolean arm() {
    out.throwLost();
    return queue.arm() && !starved() && !effort.resting();
  }

  /// When to look at waiting chains without a kick; usually never.
  long deadline() {
    return starved() ? clock.nanos() + STARVED_NANOS : effort.deadline();
  }

  /// Chains wait for frames, or for memory, that are still in use.
  boolean starved() {
    GatherStock wanted = gatherWanted;
    boolean gatherWaits =
        wanted != null && (out.gathered() + wanted.bytes() > GATHERED_MAX || !wanted.available());
    return gatherWaits || out.allowance() == 0;
  }

  /// The frames that other ports hold.
  FramesOut out() {
    return out;
  }

  /// From now on the ring is not touched any more.
  void detach() {
    out.detach();
  }
}
