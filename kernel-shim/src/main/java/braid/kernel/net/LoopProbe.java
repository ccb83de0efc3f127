package braid.kernel.net;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.Poll;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.iovec;
import braid.kernel.jextract.msghdr;
import braid.kernel.jextract.sockaddr_ll;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Sends small frames out of interfaces, and reports where they come back in.
///
/// A frame goes straight to the wire, past the bridge that the interface is a port of. If it comes
/// back by any port of that bridge, the bridge itself receives it, because it is sent to a group
/// address that switches flood. Other traffic is not affected.
///
/// One thread, except [#wake] and [#close].
public final class LoopProbe implements AutoCloseable {
  /// A probe that came in.
  ///
  /// @param link   index of the interface; of the bridge, when one of its ports received it
  /// @param source the address that it comes from, in the low 48 bits
  /// @param number what was given to [#send]
  public record Echo(int link, long source, long number) {}

  /// Local experimental EtherType 1 (IEEE 802-2014, 9.2.4).
  private static final short TYPE = (short) Sys.ETH_P_802_EX1();

  /// A group address without members: locally administered, so that switches flood it.
  public static final long GROUP = 0x03_62_72_61_69_64L;

  private static final byte[] TEXT = "braid loop probe".getBytes(StandardCharsets.US_ASCII);
  private static final int TEXT_AT = 14;
  private static final int NUMBER_AT = TEXT_AT + TEXT.length;
  private static final int FRAME_BYTES = 60;
  private static final int MAC_BYTES = 6;
  private static final int READABLE = 2;
  private static final ValueLayout.OfShort SHORT =
      ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  private final Fd fd;
  private final EventFd wake = EventFd.create();
  private final Arena arena = Arena.ofAuto();
  private final MemorySegment frame = arena.allocate(FRAME_BYTES, 8);
  private final MemorySegment address = sockaddr_ll.allocate(arena);
  private final MemorySegment piece = iovec.allocate(arena);
  private final MemorySegment message = msghdr.allocate(arena);

  private LoopProbe(Fd fd) {
    this.fd = fd;
    iovec.iov_base(piece, frame);
    iovec.iov_len(piece, FRAME_BYTES);
  }

  /// Begins to listen, in the network namespace of the calling thread.
  ///
  /// @throws LinuxException EPERM without CAP_NET_RAW
  public static LoopProbe open() {
    int protocol = Short.toUnsignedInt(Short.reverseBytes(TYPE));
    return new LoopProbe(
        new Fd(
            Linux.check(
                LinuxSocket.socket(Sys.AF_PACKET(), Sys.SOCK_RAW() | Sys.SOCK_CLOEXEC(), protocol),
                "socket",
                "look for loops")));
  }

  private void describe() {
    msghdr.msg_name(message, address);
    msghdr.msg_namelen(message, (int) sockaddr_ll.sizeof());
    msghdr.msg_iov(message, piece);
    msghdr.msg_iovlen(message, 1);
  }

  /// Writes the six bytes of a MAC address at an offset.
  static void putMac(MemorySegment frame, long at, long mac) {
    frame.set(SHORT, at, (short) (mac >>> 32));
    frame.set(SHORT, at + 2, (short) (mac >>> 16));
    frame.set(SHORT, at + 4, (short) mac);
  }

  /// Sends a probe from the interface's own address.
  ///
  /// @param number identifies it
  /// @return false when it could not be sent: no carrier, or the interface is gone
  public boolean send(Link link, long number) {
    frame.fill((byte) 0);
    putMac(frame, 0, GROUP);
    putMac(frame, MAC_BYTES, link.mac());
    frame.set(SHORT, 2 * MAC_BYTES, TYPE);
    MemorySegment.copy(TEXT, 0, frame, ValueLayout.JAVA_BYTE, TEXT_AT, TEXT.length);
    frame.set(LONG, NUMBER_AT, number);
    address.fill((byte) 0);
    sockaddr_ll.sll_family(address, (short) Sys.AF_PACKET());
    sockaddr_ll.sll_ifindex(address, link.index());
    describe();
    return LinuxSocket.sendmsg(fd, message.address(), Sys.MSG_NOSIGNAL()) == FRAME_BYTES;
  }

  /// Waits for the next probe of any node.
  ///
  /// @param milliseconds how long at most
  /// @return null when there was none in that time, or [#wake] was called
  public @Nullable Echo receive(int milliseconds) {
    int ready = Poll.any(milliseconds, Sys.POLLIN(), wake.fd(), fd);
    wake.drain();
    if ((ready & READABLE) == 0) {
      return null;
    }
    describe();
    long bytes = LinuxSocket.recvmsg(fd, message.address(), 0);
    boolean probe =
        bytes >= NUMBER_AT + Long.BYTES
            && frame.get(LONG, 0) >>> Short.SIZE == GROUP
            && frame.asSlice(TEXT_AT, TEXT.length).mismatch(MemorySegment.ofArray(TEXT)) < 0;
    return new Echo(
        sockaddr_ll.sll_ifindex(address),
        frame.get(LONG, MAC_BYTES) >>> Short.SIZE,
        probe ? frame.get(LONG, NUMBER_AT) : 0);
  }

  /// Lets [#receive] return; any thread.
  public void wake() {
    wake.signal();
  }

  /// Stops listening; no thread may be in [#receive].
  @Override
  public void close() {
    fd.close();
    wake.close();
  }
}
