package braid.tck.hostile;

import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/// A guest with rings of the largest size, whose chains are legal but cost the device far more than
/// their frames. It offers as fast as it can and ignores the returned chains.
///
/// ```
///  file ring i at i x 0x100000: descriptors, 0x080000 available, 0x0a0000 used 0x200000 indirect
///         tables, receive and transmit 0x300000 buffers, the same: twice 64 MiB of untouched pages
/// ```
/// One thread.
final class HeavyGuest implements AutoCloseable {
  static final int SIZE = 32_768;
  static final long BUFFERS = 0x300000;
  private static final long TABLE = 0x200000;
  private static final long SPAN = 0x100000;
  private static final long AVAIL = 0x80000;
  private static final long USED = 0xa0000;
  private static final long TABLE_BYTES = 0x80000;
  private static final long BUFFERS_BYTES = 64L << 20;
  private static final long BYTES = BUFFERS + 2 * BUFFERS_BYTES;
  private static final VarHandle U16 = ValueLayout.JAVA_SHORT.varHandle();

  private final KitGuest guest;
  private final MemFd file;
  private final Mapping mapping;
  private final int[] offered = new int[2];

  /// Connects and starts both rings, with nothing in them.
  HeavyGuest(Subject subject) {
    guest =
        KitGuest.negotiated(
            subject, Bits.INDIRECT | Bits.MRG_RXBUF | Bits.CSUM | Bits.HOST_TSO4, 0);
    file = MemFd.createUnsealed("braid-tck-heavy", BYTES);
    mapping = file.map();
    try {
      guest.require(Bits.INDIRECT, 0);
      start();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void start() {
    byte[] table =
        new PayloadBytes()
            .u32(1)
            .u32(0)
            .u64(KitGuest.GUEST_BASE)
            .u64(BYTES)
            .u64(KitGuest.USER_BASE)
            .u64(0)
            .done();
    guest.must(Request.SET_MEM_TABLE, table, file.fd());
    for (int i = 0; i < 2; i++) {
      long at = KitGuest.USER_BASE + i * SPAN;
      Outcome sized =
          guest.link().ask(Request.SET_VRING_NUM, new PayloadBytes().u32(i).u32(SIZE).done());
      if (sized == Outcome.REFUSED || sized == Outcome.ENDED) {
        throw new NotApplicable("the device takes no queue of size " + SIZE);
      }
      guest.must(Request.SET_VRING_BASE, new PayloadBytes().u32(i).u32(0).done());
      guest.must(Request.SET_VRING_CALL, new PayloadBytes().u64(i).done(), guest.call(i).fd());
      guest.must(Request.SET_VRING_ADDR, KitGuest.ringAddresses(i, at, at + USED, at + AVAIL));
      guest.must(Request.SET_VRING_KICK, new PayloadBytes().u64(i).done(), guest.kickFd(i));
      guest.enable(i);
    }
  }

  private MemorySegment memory() {
    return mapping.segment();
  }

  /// Writes a ring's indirect table, which all of its descriptors refer to: `empty` descriptors of
  /// no bytes, then `pieces` of `bytes` each, with `step` from one to the next.
  void table(int ring, int empty, int pieces, int bytes, int step) {
    int count = empty + pieces;
    long table = TABLE + (ring == KitGuest.RX ? 0 : TABLE_BYTES);
    long buffers = BUFFERS + (ring == KitGuest.RX ? BUFFERS_BYTES : 0);
    int write = ring == KitGuest.RX ? GuestRing.WRITE : 0;
    for (int i = 0; i < count; i++) {
      long at = KitGuest.guestAddress(buffers + (long) Math.max(0, i - empty) * step);
      int flags = write | (i < count - 1 ? GuestRing.NEXT : 0);
      GuestRing.desc(memory(), table + 16L * i, at, i < empty ? 0 : bytes, flags, i + 1);
    }
    for (int i = 0; i < SIZE; i++) {
      long at = ring * SPAN + 16L * i;
      int all = GuestRing.INDIRECT;
      GuestRing.desc(memory(), at, KitGuest.guestAddress(table), 16L * count, all, 0);
    }
  }

  /// Offers every entry of a ring that the device does not have, and kicks.
  ///
  /// @return how many chains have come back so far, modulo 65536
  int offer(int ring) {
    long at = ring * SPAN;
    int back = (short) U16.getAcquire(memory(), at + USED + 2) & 0xffff;
    int free = SIZE - ((offered[ring] - back) & 0xffff);
    for (int i = 0; i < free; i++) {
      int entry = offered[ring] & (SIZE - 1);
      memory().set(ValueLayout.JAVA_SHORT, at + AVAIL + 4 + 2L * entry, (short) entry);
      offered[ring]++;
    }
    U16.setRelease(memory(), at + AVAIL + 2, (short) offered[ring]);
    guest.kick(ring);
    return back;
  }

  /// Writes the first bytes of the buffers: a header, and a frame to the peer.
  void frame(int flags, int gsoType, int gsoSize) {
    guest.require(gsoType == 0 ? 0 : Bits.CSUM | Bits.HOST_TSO4, 0);
    MemorySegment at = memory().asSlice(BUFFERS, 128);
    at.set(ValueLayout.JAVA_BYTE, 0, (byte) flags);
    at.set(ValueLayout.JAVA_BYTE, 1, (byte) gsoType);
    at.set(ValueLayout.JAVA_SHORT_UNALIGNED, 2, (short) 54);
    at.set(ValueLayout.JAVA_SHORT_UNALIGNED, 4, (short) gsoSize);
    at.set(ValueLayout.JAVA_SHORT_UNALIGNED, 6, (short) 34);
    at.set(ValueLayout.JAVA_SHORT_UNALIGNED, 8, (short) 16);
    KitGuest.mac(at, KitGuest.NET_HEADER_BYTES, guest.subject().peer());
    KitGuest.mac(at, KitGuest.NET_HEADER_BYTES + 6, guest.subject().mac());
    at.set(ValueLayout.JAVA_SHORT_UNALIGNED, KitGuest.NET_HEADER_BYTES + 12, (short) 0x0008);
    at.set(ValueLayout.JAVA_BYTE, KitGuest.NET_HEADER_BYTES + 14, (byte) 0x45);
    at.set(ValueLayout.JAVA_BYTE, KitGuest.NET_HEADER_BYTES + 23, (byte) 6);
    at.set(ValueLayout.JAVA_BYTE, KitGuest.NET_HEADER_BYTES + 46, (byte) 0x50);
  }

  /// The device has hung up.
  boolean ended() {
    return guest.link().endedNow();
  }

  @Override
  public void close() {
    guest.close();
    mapping.close();
    file.close();
  }
}
