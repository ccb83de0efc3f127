package braid.tck.wire;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.socket.LinuxSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A packet socket (packet(7)) on a TAP whose descriptor another process holds. Packets keep their
/// virtio-net header and their VLAN tag. It never blocks. One thread.
public final class TapSocket implements AutoCloseable {
  private static final int AF_PACKET = 17;
  private static final int SOCK_RAW_CLOEXEC = 3 | 0x80000;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVBUF = 8;
  private static final int SO_SNDBUF = 7;
  private static final int SOL_PACKET = 263;
  private static final int PACKET_AUXDATA = 8;
  private static final int PACKET_VNET_HDR = 15;
  private static final int PACKET_IGNORE_OUTGOING = 23;
  private static final short ETH_P_ALL = 3;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int TP_STATUS_VLAN_VALID = 1 << 4;

  /// The kernel's header has no num_buffers.
  private static final int HEADER = 10;

  private static final int ADDRESSES = 12;
  private static final int TAG = 4;
  private static final int QUEUE_BYTES = 4 << 20;

  private final Fd fd;
  private final Arena arena = Arena.ofConfined();
  private final MemorySegment buffer = arena.allocate(1 << 17);

  /// struct msghdr: 16 msg_iov | 24 msg_iovlen | 32 msg_control | 40 msg_controllen.
  private final MemorySegment message = arena.allocate(56, Long.BYTES);

  /// struct cmsghdr, then tpacket_auxdata: 16 tp_status | 32 tp_vlan_tci | 34 tp_vlan_tpid.
  private final MemorySegment control = arena.allocate(40, Long.BYTES);

  private TapSocket(Fd fd) {
    this.fd = fd;
    MemorySegment vector =
        arena.allocateFrom(ValueLayout.JAVA_LONG, buffer.address(), buffer.byteSize());
    message.set(ValueLayout.ADDRESS, 16, vector);
    message.set(ValueLayout.JAVA_LONG, 24, 1);
    message.set(ValueLayout.ADDRESS, 32, control);
  }

  /// Opens a socket on the interface with that index.
  ///
  /// @throws LinuxException EPERM without CAP_NET_RAW
  public static TapSocket open(int index) {
    TapSocket socket =
        new TapSocket(new Fd(check("socket", LinuxSocket.socket(AF_PACKET, SOCK_RAW_CLOEXEC, 0))));
    try {
      socket.bind(index);
      return socket;
    } catch (RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private void bind(int index) {
    set(SOL_SOCKET, SO_RCVBUF, QUEUE_BYTES);
    set(SOL_SOCKET, SO_SNDBUF, QUEUE_BYTES);
    set(SOL_PACKET, PACKET_VNET_HDR, 1);
    set(SOL_PACKET, PACKET_AUXDATA, 1);
    set(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
    // struct sockaddr_ll: 0 sll_family | 2 sll_protocol | 4 sll_ifindex
    MemorySegment address = arena.allocate(20, Integer.BYTES);
    address.set(ValueLayout.JAVA_SHORT, 0, (short) AF_PACKET);
    address.set(ValueLayout.JAVA_SHORT, 2, Short.reverseBytes(ETH_P_ALL));
    address.set(ValueLayout.JAVA_INT, 4, index);
    check("bind", LinuxSocket.bind(fd, address.address(), (int) address.byteSize()));
  }

  private void set(int level, int option, int value) {
    long address = arena.allocateFrom(ValueLayout.JAVA_INT, value).address();
    check("setsockopt", LinuxSocket.setsockopt(fd, level, option, address, Integer.BYTES));
  }

  private static int check(String call, long result) {
    if (result < 0) {
      throw new LinuxException(call, (int) -result, "use a packet socket on the TAP");
    }
    return (int) result;
  }

  /// Queues a packet for the process that reads the TAP.
  ///
  /// @throws LinuxException when the kernel refuses or drops it
  public void send(Packet packet) {
    byte[] frame = packet.frame();
    MemorySegment.copy(packet.header(), 0, buffer, ValueLayout.JAVA_BYTE, 0, HEADER);
    MemorySegment.copy(frame, 0, buffer, ValueLayout.JAVA_BYTE, HEADER, frame.length);
    check(
        "send", LinuxSocket.send(fd, buffer.address(), (long) HEADER + frame.length, MSG_DONTWAIT));
  }

  /// Takes the next packet that was written to the TAP, or returns null.
  public @Nullable Packet receive() {
    message.set(ValueLayout.JAVA_LONG, 40, control.byteSize());
    long length = LinuxSocket.recvmsg(fd, message.address(), MSG_DONTWAIT);
    if (length < HEADER + ADDRESSES) {
      return null;
    }
    byte[] header =
        Arrays.copyOf(buffer.asSlice(0, HEADER).toArray(ValueLayout.JAVA_BYTE), Packet.HEADER);
    byte[] frame = buffer.asSlice(HEADER, length - HEADER).toArray(ValueLayout.JAVA_BYTE);
    boolean tagged = (control.get(ValueLayout.JAVA_INT, 16) & TP_STATUS_VLAN_VALID) != 0;
    return new Packet(header, tagged ? withTag(frame) : frame);
  }

  /// Puts back the tag that the kernel has taken out.
  private byte[] withTag(byte[] frame) {
    return ByteBuffer.allocate(frame.length + TAG)
        .put(frame, 0, ADDRESSES)
        .putShort(control.get(ValueLayout.JAVA_SHORT, 34))
        .putShort(control.get(ValueLayout.JAVA_SHORT, 32))
        .put(frame, ADDRESSES, frame.length - ADDRESSES)
        .array();
  }

  @Override
  public void close() {
    fd.close();
    arena.close();
  }
}
