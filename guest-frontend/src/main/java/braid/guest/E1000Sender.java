package braid.guest;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.PortCounters;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// The transmit ring of an [E1000Port].
///
/// A frame takes an entry for each page that it lies in. An entry, little-endian (82574 datasheet,
/// 7.2.11): 0 address u64, 8 length u20, type u4, command u8, 12 status u8, options u8, tag u16.
/// Before a frame that the device is to finish comes a [E1000Context], unless the last one says the
/// same.
///
/// The device writes a status only for the last entry of a frame, which asks for it, and sends in
/// order, so frames come back in order.
///
/// **Thread**: the port's worker. **Never** here: allocation after construction.
final class E1000Sender {
  private static final int ENTRIES = 4096;
  private static final int ENTRY_BYTES = 16;

  /// Most frames that the device has at a time.
  private static final int SLOTS = 128;

  /// QEMU's model loses a frame of which an entry reaches into another page.
  private static final int PAGE = 4096;

  /// Entries of a frame: its parts, the pages that 64 KiB reach into, and a context.
  private static final int PER_FRAME = 2 * DriverQueues.DIRECT_ENTRIES + 1;

  private static final int STATUS = 12;
  private static final int DONE = 1;
  private static final long DATA = 1L << 20;
  private static final long END = 1L << 24;
  private static final long ADD_FCS = 1L << 25;
  private static final long REPORT = 1L << 27;

  private final long ring;
  private final long delta;
  private final FramePlaces places;
  private final @Nullable Frame[] frames = new Frame[SLOTS];

  /// By slot: the entry after the frame's last.
  private final int[] end = new int[SLOTS];

  private final Counter txFrames;
  private final Counter txBytes;
  private final Counter dropFull;
  private final Counter dropHeader;

  /// Frames ever given to the device, and taken back: slot `given % SLOTS` is next.
  private long given;

  private long done;

  /// The next entry to fill, and the first that the device still has.
  private int next;

  private int oldest;

  /// The tail that the device knows.
  private int told;

  private final E1000Context context = new E1000Context();

  E1000Sender(DmaMemory memory, PortCounters counters) {
    ring = memory.take((long) ENTRIES * ENTRY_BYTES, 4096).address();
    delta = memory.iovaDelta();
    places = new FramePlaces(memory, SLOTS, counters);
    places.delta(delta);
    txFrames = counters.txFrames;
    txBytes = counters.txBytes;
    dropFull = counters.counter("tx_drop_full");
    dropHeader = counters.counter("tx_drop_header");
  }

  void start(E1000Registers registers) {
    registers.ring(E1000Registers.TDBAL, ring + delta, ENTRIES * ENTRY_BYTES);
    registers.set(E1000Registers.TXDCTL, E1000Registers.TXDCTL_REQUIRED);
    registers.write(E1000Registers.TIPG, E1000Registers.TIPG_VALUE);
  }

  /// Where the frames lie.
  FramePlaces places() {
    return places;
  }

  private long at(int entry) {
    return ring + (long) entry * ENTRY_BYTES;
  }

  private static int after(int entry) {
    return (entry + 1) % ENTRIES;
  }

  private int free() {
    return (oldest - next - 1 + ENTRIES) % ENTRIES;
  }

  /// How many frames can be given now.
  int room() {
    return Math.min(SLOTS - inFlight(), free() / PER_FRAME);
  }

  /// Frames that the device has.
  int inFlight() {
    return (int) (given - done);
  }

  /// The device has a frame that lies there.
  boolean reads(DmaMapping range) {
    for (Frame sent : frames) {
      if (sent != null && range.has(sent)) {
        return true;
      }
    }
    return false;
  }

  /// Gives a frame to the device, or drops, counts and releases it.
  void give(Frame frame) {
    if (room() == 0) {
      drop(frame, dropFull);
      return;
    }
    if (!context.describe(frame)) {
      drop(frame, dropHeader);
      return;
    }
    int slot = (int) (given % SLOTS);
    int parts = places.describe(frame, slot);
    if (parts == FramePlaces.NOWHERE) {
      context.forget();
      drop(frame, dropFull);
      return;
    }
    if (context.news()) {
      Memory.putLong(at(next), context.first());
      Memory.putLong(at(next) + 8, context.second());
      next = after(next);
    }
    context.prepare(places.head() + Frame.HEADER_BYTES);
    describe(parts, context.options());
    txFrames.add(1);
    txBytes.add(frame.length());
    frames[slot] = frame;
    end[slot] = next;
    given++;
  }

  private static void drop(Frame frame, Counter why) {
    why.add(1);
    frame.release();
  }

  private void describe(int parts, long options) {
    for (int i = 0; i < parts; i++) {
      // The device knows no virtio_net_hdr.
      int skipped = i == 0 ? Frame.HEADER_BYTES : 0;
      long from = places.addresses()[i] + skipped;
      int left = places.lengths()[i] - skipped;
      while (left > 0) {
        int here = Math.min(left, PAGE - (int) (from & (PAGE - 1)));
        long last = i == parts - 1 && here == left ? END | REPORT : 0;
        Memory.putLong(at(next), from);
        Memory.putLong(at(next) + 8, here | DATA | ADD_FCS | last | options);
        next = after(next);
        from += here;
        left -= here;
      }
    }
  }

  /// Shows the device what it was given.
  void publish(E1000Registers registers) {
    if (next != told) {
      VarHandle.releaseFence();
      registers.write(E1000Registers.TDT, next);
      told = next;
    }
  }

  /// The oldest frame was sent.
  boolean ready() {
    if (given == done) {
      return false;
    }
    int last = (end[(int) (done % SLOTS)] - 1 + ENTRIES) % ENTRIES;
    return (Memory.getByte(at(last) + STATUS) & DONE) != 0;
  }

  /// Releases the frames that were sent.
  void complete() {
    while (ready()) {
      VarHandle.acquireFence();
      back();
    }
  }

  private void back() {
    int slot = (int) (done % SLOTS);
    Frame frame = frames[slot];
    frames[slot] = null;
    places.free(slot);
    oldest = end[slot];
    done++;
    if (frame != null) {
      frame.release();
    }
  }

  /// The device was reset: what it had comes back.
  void stop() {
    while (given != done) {
      back();
    }
  }
}
