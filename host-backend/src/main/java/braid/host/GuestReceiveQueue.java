package braid.host;

import braid.host.memory.DirtyLog;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.Segmenter;
import braid.port.wire.VlanTag;
import braid.virtio.Feature;
import braid.virtio.SpecLimits;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import org.jspecify.annotations.Nullable;

/// The guest's receive queue from the device's side: frames are copied into the guest's buffers.
///
/// **Theory of operation.** [#enqueue] writes header and frame one after the other into chains.
/// With mergeable buffers it takes as many chains as the frame needs, the header in the first, and
/// writes their number into num_buffers; otherwise the whole frame must fit into one. When there
/// are too few chains, those taken are put back, and the caller keeps the frame for later. A guest
/// without their bit gets GSO frames cut into segments; a large frame may then be half delivered
/// when buffers run out, and [#enqueue] goes on where it stopped.
///
/// Buffers are in as many descriptors as the driver likes. A buffer too small for any frame is
/// returned empty, the frame meant for it is dropped, and the queue goes on with the next.
///
/// **Never**: system calls; allocation, except while [GuestPool] grows. **Thread**: the worker's.
final class GuestReceiveQueue {
  /// The frame is delivered (or its last segment is).
  static final int DONE = 0;

  /// Too few buffers now: try again.
  static final int NO_BUFFER = 1;

  /// A buffer's address is not known yet: try again after the IOTLB update.
  static final int MISS = 2;

  /// The guest broke the ring.
  static final int BROKEN = 3;

  /// It will never fit.
  static final int TOO_LARGE = 4;

  /// Its offload cannot be done for this guest.
  static final int BAD_OFFLOAD = 5;

  /// Longer than the MTU that this guest negotiated.
  static final int EXCEEDS_MTU = 6;

  /// Many of its segments are delivered, and the rest can be: try again when the other ports had
  /// their turn.
  static final int MORE = 7;

  private static final int HEADER = Frame.HEADER_BYTES;

  /// Bytes that a buffer should have behind the header without mergeable buffers (VIRTIO
  /// 5.1.6.3.1).
  private static final int FRAME_LEAST = 1514;

  /// Most segments delivered in one call.
  private static final int SEGMENTS_A_TURN = 128;

  /// Reading a buffer of more descriptors takes as long as delivering many frames.
  private static final int LONG_CHAIN = 256;

  /// Most descriptors read for one frame that takes several buffers: as many as one may have.
  private static final int DESCRIPTORS_MAX = SpecLimits.QUEUE_SIZE_MAX;

  /// Most pages that a frame is scattered over; see [CpuThrottle#PAGE].
  private static final int PAGES_MAX = 1024;

  private static final int PAGE_BITS = 12;

  private final DeviceQueue queue;
  private final boolean bounded;
  private final VirtioHeader header;

  /// Bytes before each frame.
  private final int before;

  /// Null when the guest wants none.
  private final @Nullable HashReport report;

  private final Segmenter segmenter;
  private final PlainDelivery plain;
  private final DirtyLog log;
  private final GuestPool pool;

  // The chain with the header, and the one being written: the same for a frame of one buffer.
  private final Chain first;
  private final Chain more;
  private Chain chain;
  private int chains;
  private int piece;
  private int pieceDone;
  private int trouble;

  /// Longest frame without VLAN tags.
  private int longest = Integer.MAX_VALUE;

  private boolean cutting;

  /// How many buffers were too few for the next frame; 0 when it was not tried.
  private int tooFew;

  /// Descriptors read for the present frame, and pages written.
  private int descriptors;

  private int pages;
  private long page;
  private final CpuThrottle effort;

  /// A queue over a ring that has just been started.
  ///
  /// @param features what was negotiated
  /// @param device   the guest's
  /// @param clock    the worker's
  GuestReceiveQueue(DeviceQueue queue, long features, VhostNetDevice device, Clock clock) {
    this.effort = new CpuThrottle(clock);
    this.queue = queue;
    this.header = new VirtioHeader(features);
    this.before = header.bytes();
    this.report = Feature.HASH_REPORT.in(features) ? device.report() : null;
    this.bounded = Feature.MTU.in(features);
    this.pool = device.pool();
    this.log = device.space().log();
    this.plain = new PlainDelivery(queue, header, report, pool, log);
    this.segmenter = new Segmenter(pool.segment());
    this.first = pool.first();
    this.more = pool.more();
    this.chain = first;
  }

  /// The ring, for its notifications and its position.
  DeviceQueue queue() {
    return queue;
  }

  /// The largest packet that may be passed, for a guest that negotiated MTU.
  void mtu(int bytes) {
    longest = bounded ? Ethernet.HEADER_BYTES + bytes : Integer.MAX_VALUE;
  }

  /// Which of the negotiated offloads the guest takes from now on.
  void offloads(long on) {
    header.offloads(on);
  }

  /// Delivers frames as long as each fits, as it is, into a buffer of one piece. The frames stay
  /// the caller's; the first that is left is for [#enqueue(Frame)].
  ///
  /// @return how many were delivered
  int enqueue(Frame[] frames, int from, int to) {
    if (cutting || tooFew > 0) {
      return 0;
    }
    int done = plain.enqueue(frames, from, to, longest);
    descriptors = 0;
    effort.add(done, CpuThrottle.DESCRIPTOR);
    return done;
  }

  /// Bytes of the frames that the last call of [#enqueue(Frame[], int, int)] delivered, if any.
  long bytes() {
    return plain.bytes();
  }

  /// Delivers a frame, or as much of it as there are buffers for. The frame stays the caller's. On
  /// [#NO_BUFFER], [#MISS] and [#MORE] the next call must be for the same frame.
  ///
  /// @return [#DONE], or the obstacle
  int enqueue(Frame frame) {
    boolean told = false;
    try {
      int result = tried(frame);
      Memory.settle();
      told = true;
      return result;
    } finally {
      if (!told) {
        // The memory of the frame or of the guest is gone: the chains go back.
        queue.rewind(chains);
        chains = 0;
      }
    }
  }

  private int tried(Frame frame) {
    if (tooFew > 0 && queue.available() <= tooFew) {
      return NO_BUFFER;
    }
    tooFew = 0;
    int result =
        cutting
            ? putSegments()
            : switch (header.forGuest(frame)) {
              case AS_IT_IS -> putWhole(frame);
              case CUT -> cut(frame);
              case WHOLE -> putCopy(frame);
              case IMPOSSIBLE -> BAD_OFFLOAD;
            };
    if (result == NO_BUFFER) {
      tooFew = queue.ready();
    }
    return result;
  }

  /// The frame of the next [#enqueue(Frame)] was replaced by this copy of it.
  void continueIn(Frame copy) {
    if (cutting) {
      segmenter.continueIn(copy);
    }
  }

  /// Forgets a frame that was half delivered: its holder gave up.
  void forget() {
    cutting = false;
    tooFew = 0;
  }

  private int putCopy(Frame frame) {
    Frame copy = pool.segment().frame();
    return copy.copyOf(frame) && header.forGuest(copy) == VirtioHeader.Delivery.AS_IT_IS
        ? putWhole(copy)
        : BAD_OFFLOAD;
  }

  private int cut(Frame frame) {
    if (!segmenter.start(frame, header.segmentBytes(frame))) {
      return BAD_OFFLOAD;
    }
    cutting = true;
    return putSegments();
  }

  private int putSegments() {
    for (int i = 0; i < SEGMENTS_A_TURN; i++) {
      int result = putWhole(segmenter.build());
      if (result == NO_BUFFER || result == MISS) {
        return result;
      }
      segmenter.advance();
      if (result != DONE || !segmenter.more()) {
        cutting = false;
        return result;
      }
    }
    return MORE;
  }

  /// The guest makes reading its buffers expensive: it gets few frames at a time.
  boolean longChains() {
    return descriptors > LONG_CHAIN;
  }

  /// The expensive work that the guest causes.
  CpuThrottle effort() {
    return effort;
  }

  /// The frame has to be delivered whole and is longer than the guest's MTU (VIRTIO 5.1.4.1). Tags
  /// belong to the Ethernet header.
  private boolean exceedsMtu(Frame frame) {
    if (NetHeader.gsoType(Memory.getLong(frame.base())) != NetHeader.GSO_NONE) {
      return false;
    }
    return frame.length() - VlanTag.bytes(frame) > longest;
  }

  private int putWhole(Frame frame) {
    if (frame.length() > longest && exceedsMtu(frame)) {
      return EXCEEDS_MTU;
    }
    chains = 0;
    descriptors = 0;
    pages = 0;
    if (!nextChain()) {
      return notDone();
    }
    int total = before + frame.length();
    if (!header.mergeable() && chain.writableBytes() < total) {
      trouble = TOO_LARGE;
      if (chain.writableBytes() >= Math.min(before, HEADER) + FRAME_LEAST) {
        // Another frame may fit into it.
        queue.rewind(1);
        chains = 0;
      }
      return notDone();
    }
    if (chain.length(0) >= total && before == HEADER) {
      // Nearly always: one buffer, one piece of memory.
      frame.copyTo(chain.address(0));
      log.wrote(chain.address(0), total);
      Memory.settle();
      chains = 0;
      queue.complete(chain.head(), total);
      return DONE;
    }
    return scatter(frame);
  }

  private int scatter(Frame frame) {
    boolean fits =
        write(frame.base(), Math.min(before, HEADER))
            && (report == null || write(report.write(frame), HashReport.BYTES))
            && write(frame.head(), frame.headLength());
    for (int i = 0; fits && i < frame.pieces(); i++) {
      fits = write(frame.pieceAddress(i), frame.pieceLength(i));
    }
    effort.addPages(pages, frame.length());
    if (!fits) {
      return notDone();
    }
    if (chains > 1) {
      patch(NetHeader.NUM_BUFFERS, chains & 0xff);
      patch(NetHeader.NUM_BUFFERS + 1, chains >>> 8);
    }
    Memory.settle();
    int all = chains;
    chains = 0;
    int[] heads = pool.heads(all);
    int[] written = pool.written(all);
    for (int i = 0; i < all; i++) {
      queue.complete(heads[i], written[i]);
    }
    return DONE;
  }

  /// The chains taken are not enough.
  private int notDone() {
    int all = chains;
    chains = 0;
    if (trouble == TOO_LARGE) {
      int[] heads = pool.heads(all);
      for (int i = 0; i < all; i++) {
        queue.complete(heads[i], 0);
      }
    } else {
      queue.rewind(all);
    }
    return trouble;
  }

  /// Writes to where the last call ended, taking chains as they are needed.
  private boolean write(long from, int bytes) {
    long at = from;
    int left = bytes;
    while (left > 0) {
      if (piece == chain.pieces()) {
        if (!header.mergeable() || !nextChain()) {
          return false;
        }
      }
      if (pieceDone == 0 && !turnsPage()) {
        return false;
      }
      int here = Math.min(left, chain.length(piece) - pieceDone);
      Memory.copy(at, chain.address(piece) + pieceDone, here);
      log.wrote(chain.address(piece) + pieceDone, here);
      at += here;
      left -= here;
      pieceDone += here;
      pool.written(chains)[chains - 1] += here;
      if (pieceDone == chain.length(piece)) {
        piece++;
        pieceDone = 0;
      }
    }
    return true;
  }

  /// A piece begins.
  ///
  /// @return false when the frame is scattered too widely
  private boolean turnsPage() {
    long next = chain.address(piece) >>> PAGE_BITS;
    if (next != page) {
      page = next;
      pages++;
    }
    if (pages <= PAGES_MAX) {
      return true;
    }
    trouble = TOO_LARGE;
    return false;
  }

  /// Writes one byte of the header that is already in the first chain.
  private void patch(int offset, int value) {
    int at = offset;
    int i = 0;
    while (at >= first.length(i)) {
      at -= first.length(i);
      i++;
    }
    Memory.putByte(first.address(i) + at, (byte) value);
    log.wrote(first.address(i) + at, 1);
  }

  private boolean nextChain() {
    if (chains == queue.size()) {
      // The frame does not fit into all the buffers of the queue.
      queue.rewind(chains);
      chains = 0;
      trouble = TOO_LARGE;
      return false;
    }
    chain = chains == 0 ? first : more;
    int result = queue.next(chain);
    if (result != DeviceQueue.TAKEN) {
      trouble =
          switch (result) {
            case DeviceQueue.EMPTY -> NO_BUFFER;
            case DeviceQueue.MISS -> MISS;
            default -> BROKEN;
          };
      return false;
    }
    pool.heads(chains + 1)[chains] = chain.head();
    pool.written(chains + 1)[chains] = 0;
    chains++;
    piece = 0;
    pieceDone = 0;
    descriptors += chain.descriptors();
    effort.add(chain.descriptors(), CpuThrottle.DESCRIPTOR);
    if (chains > 1 && descriptors > DESCRIPTORS_MAX) {
      trouble = TOO_LARGE;
      return false;
    }
    // A receive buffer is for the device to write, and the first one holds the whole header
    // (VIRTIO 1.3, 5.1.6.3.1).
    if (chain.readablePieces() > 0 || chain.writableBytes() < (chains == 1 ? before : 1)) {
      trouble = TOO_LARGE;
      return false;
    }
    return true;
  }
}
