package braid.tck.hostile;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.socket.UnixSocket;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.FrontEnd;
import braid.tck.wire.Libc;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.util.List;
import java.util.Random;

/// A session of random messages, ring contents and endings: each step is legal, odd or hostile,
/// with any result; only the other guests must not be affected.
///
/// A [Script] gives the same steps each time. One thread.
final class RandomSession {

  private static final int ACCESS_READ_WRITE = 3;
  private static final int IOTLB_UPDATE = 2;
  private static final int IOTLB_INVALIDATE = 3;
  private static final int PACKED_AVAIL = 1 << 7;
  private static final int PACKED_USED = 1 << 15;
  private static final int SEND_MILLIS = 500;
  private static final long EVERY_PROTOCOL_FEATURE = 0x1_ffff & ~(1L << 14);

  private final Random random;
  private final KitGuest guest;

  /// Of packed rings, counted through all rounds.
  private final int[] written = new int[2];

  private RandomSession(KitGuest guest, Random random) {
    this.random = random;
    this.guest = guest;
  }

  /// Runs one session to its end.
  ///
  /// @param quick do not wait for the device's reactions
  /// @return steps until the device ended it
  static int run(Subject subject, Script script, boolean quick) {
    Random random = new Random(script.beginning());
    boolean platform = random.nextBoolean();
    long wanted =
        Bits.MRG_RXBUF
            | Bits.INDIRECT
            | (platform ? Bits.ACCESS_PLATFORM : 0)
            | (random.nextBoolean() ? Bits.PACKED : 0);
    List<UnixSocket> pair = UnixSocket.pair();
    try (KitGuest guest = KitGuest.negotiated(subject, wanted, EVERY_PROTOCOL_FEATURE)) {
      guest.link().sendPatience(SEND_MILLIS);
      guest.link().send(Request.SET_BACKEND_REQ_FD, new byte[0], pair.getFirst().fd());
      RandomSession mixture = new RandomSession(guest, random);
      guest.shareMemory();
      mixture.iotlb(IOTLB_UPDATE, 0, KitGuest.BYTES);
      guest.link().send(Request.SET_STATUS, new PayloadBytes().u64(0xf).done());
      guest.startRings();
      if (quick) {
        guest.link().quick();
      }
      return mixture.steps(script);
    } finally {
      pair.forEach(UnixSocket::close);
    }
  }

  private int steps(Script script) {
    int taken = 0;
    for (long step : script.steps()) {
      if (guest.link().hungUp()) {
        return taken;
      }
      taken++;
      random.setSeed(step);
      int kind = Script.kind(random);
      transmit();
      step(kind);
    }
    random.setSeed(script.beginning());
    if (random.nextInt(4) == 0) {
      // Gone in the middle of a message.
      byte[] header = new PayloadBytes().u32(Request.SET_VRING_NUM).u32(1).u32(8).done();
      guest.link().raw(header, new byte[random.nextInt(8)], List.of());
    }
    return taken;
  }

  /// One of [Script#KINDS].
  private void step(int kind) {
    int ring = random.nextInt(3);
    FrontEnd link = guest.link();
    switch (kind) {
      case 0 -> link.send(Request.SET_MEM_TABLE, KitGuest.memoryTable(), guest.file().fd());
      case 1 -> link.send(Request.REM_MEM_REG, region());
      case 2 -> link.send(Request.ADD_MEM_REG, region(), guest.file().fd());
      case 3 -> link.send(Request.SET_FEATURES, new PayloadBytes().u64(features()).done());
      case 4 -> link.send(Request.GET_VRING_BASE, new PayloadBytes().u32(ring).u32(0).done());
      case 5 ->
          link.send(
              Request.SET_VRING_ENABLE, new PayloadBytes().u32(ring).u32(random.nextInt(2)).done());
      case 6 ->
          link.send(
              Request.SET_STATUS, new PayloadBytes().u64(random.nextBoolean() ? 0xf : 0).done());
      case 7 -> link.send(Request.GET_STATUS, new byte[0]);
      case 8, 9 -> iotlb(IOTLB_UPDATE, page(), pages());
      case 10, 11 -> iotlb(IOTLB_INVALIDATE, page(), pages());
      case 12 -> kickFd(ring);
      case 13 -> callFd(ring);
      case 14 -> link.send(Request.SET_VRING_ADDR, KitGuest.ringAddresses(random.nextInt(2)));
      case 15 -> link.send(Request.RESET_DEVICE, new byte[0]);
      case 16 ->
          link.send(Request.NET_SET_MTU, new PayloadBytes().u64(68 + random.nextInt(1433)).done());
      case 17 -> guest.ring(random.nextInt(2)).jump(random.nextInt(1000));
      case 18 -> shrink();
      case 19 -> descriptors();
      case 20 ->
          link.send(Request.GET_CONFIG, new PayloadBytes().u32(0).u32(16).u32(0).zeros(16).done());
      case 21 -> endlessKick(ring);
      case 22 -> channel();
      case 23 -> link.send(Request.SET_VRING_KICK, new PayloadBytes().u64(0x100 | ring).done());
      default -> link.send(Request.SET_VRING_BASE, new PayloadBytes().u32(ring).u32(0).done());
    }
    while (random.nextInt(3) > 0 && !link.hungUp() && !link.endedNow()) {
      guest.kick(random.nextInt(2));
    }
  }

  private long features() {
    return Bits.VERSION_1
        | (random.nextBoolean() ? Bits.PROTOCOL : 0)
        | (random.nextBoolean() ? Bits.ACCESS_PLATFORM : 0)
        | (random.nextBoolean() ? Bits.MRG_RXBUF : 0)
        | (random.nextInt(4) == 0 ? Bits.PACKED : 0);
  }

  private long page() {
    return (long) random.nextInt(0x300) << 12;
  }

  private long pages() {
    return random.nextInt(4) == 0 ? 0 : (1L + random.nextInt(16)) << 12;
  }

  /// Request.ADD_MEM_REG, Request.REM_MEM_REG: 8 bytes of padding, then the region.
  private static byte[] region() {
    return new PayloadBytes()
        .u64(0)
        .u64(KitGuest.GUEST_BASE)
        .u64(KitGuest.BYTES)
        .u64(KitGuest.USER_BASE)
        .u64(0)
        .done();
  }

  /// IOTLB_MSG: 0 iova, 8 size, 16 user address, 24 permissions u8, 25 type u8. Ring addresses are
  /// user addresses in [KitGuest#ringAddresses], so I/O virtual ones are made the same; buffers
  /// have guest addresses, which are mapped too.
  private void iotlb(int type, long offset, long bytes) {
    for (long base : new long[] {KitGuest.USER_BASE, KitGuest.GUEST_BASE}) {
      long user = KitGuest.USER_BASE + offset;
      long permissions = random.nextInt(8) == 0 ? random.nextInt(4) : ACCESS_READ_WRITE;
      guest
          .link()
          .send(
              Request.IOTLB_MSG,
              new PayloadBytes()
                  .u64(base + offset)
                  .u64(bytes)
                  .u64(user)
                  .u64(permissions | (long) type << 8)
                  .done());
    }
  }

  private void kickFd(int ring) {
    try (EventFd other = EventFd.create()) {
      guest.link().send(Request.SET_VRING_KICK, new PayloadBytes().u64(ring).done(), other.fd());
      other.signal();
    }
  }

  /// An eventfd that stays signalled however often it is read.
  private void endlessKick(int ring) {
    try (Fd semaphore = Libc.semaphore()) {
      Libc.add(semaphore, -2L);
      guest.link().send(Request.SET_VRING_KICK, new PayloadBytes().u64(ring).done(), semaphore);
    }
  }

  /// Another channel for the device's requests, whose other end is open, full or gone.
  private void channel() {
    List<UnixSocket> pair = UnixSocket.pair();
    Fd end = pair.getFirst().fd();
    if (random.nextBoolean()) {
      Libc.fill(end);
    }
    guest.link().send(Request.SET_BACKEND_REQ_FD, new byte[0], end);
    pair.forEach(UnixSocket::close);
  }

  /// The device gets a full eventfd, or a socket without a reader, for its calls.
  private void callFd(int ring) {
    byte[] payload = new PayloadBytes().u64(ring).done();
    if (random.nextBoolean()) {
      try (EventFd full = EventFd.create()) {
        Libc.add(full.fd(), -2L);
        guest.link().send(Request.SET_VRING_CALL, payload, full.fd());
      }
    } else {
      List<UnixSocket> pair = UnixSocket.pair();
      Fd end = pair.getFirst().fd();
      Libc.fill(end);
      guest.link().send(Request.SET_VRING_CALL, payload, end);
      pair.forEach(UnixSocket::close);
    }
  }

  /// The memory file loses its end, all of it, or nothing but a moment.
  private void shrink() {
    if (random.nextInt(3) > 0) {
      return;
    }
    long bytes = random.nextBoolean() ? 0 : page();
    guest.file().resize(bytes);
    if (random.nextBoolean()) {
      guest.file().resize(KitGuest.BYTES);
    }
  }

  /// A chain of any length, legal or not, in the transmit or the receive ring.
  private void descriptors() {
    int index = random.nextInt(2);
    if (guest.has(Bits.PACKED)) {
      packed(index, 1 + random.nextInt(GuestRing.SIZE));
      return;
    }
    GuestRing ring = guest.ring(index);
    int length = 1 + random.nextInt(GuestRing.SIZE);
    int write = index == KitGuest.RX ? GuestRing.WRITE : 0;
    for (int i = 0; i < length; i++) {
      boolean last = i == length - 1;
      boolean odd = random.nextInt(200) == 0;
      int flags = write | (last ? 0 : GuestRing.NEXT) | (odd ? random.nextInt(8) : 0);
      long address = KitGuest.guestAddress(odd ? random.nextLong() : KitGuest.txBuffer(i & 63));
      ring.desc(i, address, 1 + random.nextInt(odd ? 1 << 30 : 64), flags, (i + 1) & 0xff);
    }
    ring.offer(0);
    ring.publish();
    guest.kick(index);
  }

  /// Descriptors of a packed ring (VIRTIO 2.8.13) where the device expects them, the first one
  /// last; mostly legal, and without regard to what the device still has.
  private void packed(int index, int count) {
    GuestRing ring = guest.ring(index);
    int write = index == KitGuest.RX ? GuestRing.WRITE : 0;
    for (int i = count - 1; i >= 0; i--) {
      int at = written[index] + i;
      int slot = at % GuestRing.SIZE;
      boolean odd = random.nextInt(200) == 0;
      int flags =
          (at / GuestRing.SIZE % 2 == 0 ? PACKED_AVAIL : PACKED_USED)
              | write
              | (i < count - 1 && random.nextBoolean() ? GuestRing.NEXT : 0)
              | (odd ? random.nextInt(1 << 16) : 0);
      long address = KitGuest.guestAddress(odd ? random.nextLong() : KitGuest.txBuffer(slot));
      ring.desc(slot, address, odd ? random.nextInt() : guest.frame(slot, i), slot, flags);
    }
    written[index] += count;
    // In a packed ring this changes when the driver wants to be called.
    ring.publish();
    guest.kick(index);
  }

  private void transmit() {
    if (guest.has(Bits.PACKED)) {
      packed(KitGuest.TX, 4);
      return;
    }
    GuestRing ring = guest.ring(KitGuest.TX);
    for (int i = 0; i < 4; i++) {
      int slot = random.nextInt(GuestRing.SIZE);
      ring.desc(slot, KitGuest.guestAddress(KitGuest.txBuffer(slot)), guest.frame(slot, i), 0, 0);
      ring.offer(slot);
    }
    ring.publish();
    guest.kick(KitGuest.TX);
  }
}
