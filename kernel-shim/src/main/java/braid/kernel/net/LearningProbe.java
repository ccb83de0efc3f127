package braid.kernel.net;

import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.socket.LinuxSocket;
import braid.port.Clock;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/// Finds out whether the switches between two interfaces follow an address that moves, as they must
/// after a failover: announces a test address at the first, then at the second, and sends frames to
/// it. About ten small frames leave each interface; their source addresses are the interfaces' own
/// and the test address, and no host answers them.
///
/// **Thread**: one. Both interfaces are promiscuous until [#close].
public final class LearningProbe implements AutoCloseable {
  /// What the switches do.
  public enum Answer {
    /// No broadcast passes from one interface to the other: they are not on the same LAN.
    APART,
    /// Frames from another address than an interface's own are dropped.
    REFUSES,
    /// Frames to an address go everywhere, though it was announced.
    FLOODS,
    /// Frames go on to the first interface after the second has announced the address.
    STAYS,
    /// Frames go where the address was announced last, and only there.
    FOLLOWS
  }

  /// Local experimental EtherType 1 (IEEE 802-2014, 9.2.4).
  private static final short TYPE = (short) Sys.ETH_P_802_EX1();

  private static final long EVERYBODY = 0xFFFF_FFFF_FFFFL;
  private static final int TRIES = 3;
  private static final int PATIENCE_MILLIS = 200;
  private static final int HEADER_BYTES = 10; // virtio_net_hdr, as PacketSocket asks for it
  private static final int FRAME_BYTES = 60;
  private static final int MAC_BYTES = 6;
  private static final int TYPE_AT = HEADER_BYTES + 2 * MAC_BYTES;
  private static final int NUMBER_AT = TYPE_AT + Short.BYTES;
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  private final Clock clock;
  private final Link first;
  private final Link second;
  private final PacketSocket atFirst;
  private final PacketSocket atSecond;
  private final Arena arena = Arena.ofAuto();
  private final MemorySegment out = arena.allocate(HEADER_BYTES + FRAME_BYTES);
  private final MemorySegment in = arena.allocate(HEADER_BYTES + FRAME_BYTES);
  private long number;

  /// Begins to listen at two interfaces that are up.
  ///
  /// @param number not used by another probe at the same time
  /// @throws braid.kernel.LinuxException as [PacketSocket#open]
  public LearningProbe(Clock clock, Link first, Link second, long number) {
    this.clock = clock;
    this.first = first;
    this.second = second;
    this.number = number;
    this.atFirst = PacketSocket.open(first);
    try {
      this.atSecond = PacketSocket.open(second);
    } catch (RuntimeException e) {
      atFirst.close();
      throw e;
    }
  }

  /// Asks; takes up to two seconds.
  ///
  /// @param address 48 bits, unicast, that nobody uses
  public Answer ask(long address) {
    boolean together =
        passes(atSecond, second.mac(), EVERYBODY, atFirst)
            && passes(atFirst, first.mac(), EVERYBODY, atSecond);
    if (!together) {
      return Answer.APART;
    }
    if (!passes(atFirst, address, EVERYBODY, atSecond)) {
      return Answer.REFUSES;
    }
    // The switch knows that the address is where this comes from, and has nowhere to send it.
    if (always(atFirst, first.mac(), address, atSecond)) {
      return Answer.FLOODS;
    }
    return passes(atSecond, address, EVERYBODY, atFirst)
            && passes(atFirst, first.mac(), address, atSecond)
        ? Answer.FOLLOWS
        : Answer.STAYS;
  }

  private boolean passes(PacketSocket from, long source, long to, PacketSocket at) {
    for (int i = 0; i < TRIES; i++) {
      if (send(from, source, to) && arrives(at, number)) {
        return true;
      }
    }
    return false;
  }

  /// Switches may take a moment to learn: pauses in between.
  private boolean always(PacketSocket from, long source, long to, PacketSocket at) {
    for (int i = 0; i < TRIES; i++) {
      if (!send(from, source, to) || !arrives(at, number)) {
        return false;
      }
      arrives(at, number + 1); // not sent yet
    }
    return true;
  }

  private boolean send(PacketSocket from, long source, long to) {
    number++;
    LoopProbe.putMac(out, HEADER_BYTES, to);
    LoopProbe.putMac(out, HEADER_BYTES + MAC_BYTES, source);
    out.set(SHORT, TYPE_AT, TYPE);
    out.set(LONG, NUMBER_AT, number);
    return LinuxSocket.send(from.fd(), out.address(), out.byteSize(), Sys.MSG_NOSIGNAL())
        == out.byteSize();
  }

  private boolean arrives(PacketSocket at, long wanted) {
    long end = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
    for (long left = PATIENCE_MILLIS; left > 0; ) {
      if (Poll.readable(at.fd(), (int) left)) {
        long bytes = LinuxSocket.recv(at.fd(), in.address(), in.byteSize(), Sys.MSG_DONTWAIT());
        if (bytes >= NUMBER_AT + Long.BYTES
            && in.get(SHORT, TYPE_AT) == TYPE
            && in.get(LONG, NUMBER_AT) == wanted) {
          return true;
        }
      }
      left = TimeUnit.NANOSECONDS.toMillis(end - clock.nanos());
    }
    return false;
  }

  @Override
  public void close() {
    atFirst.close();
    atSecond.close();
  }
}
