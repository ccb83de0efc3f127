package braid.kernel.net;

import braid.kernel.Fd;
import braid.kernel.jextract.Sys;
import braid.kernel.jextract.iovec;
import braid.kernel.jextract.msghdr;
import braid.kernel.socket.LinuxSocket;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A UDP socket whose sends of up to 64 KiB become datagrams of one size, made by the kernel or by
/// a device that offers it (`UDP_SEGMENT` of udp(7)). It is in the namespace of the thread that
/// makes it.
public final class UsoSocket implements AutoCloseable {
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_DGRAM = 2;
  private static final int SO_BROADCAST = 6;
  private static final int SO_RCVTIMEO = 20;
  private static final int SOL_UDP = 17;
  private static final int UDP_SEGMENT = 103;

  private static final int PATIENCE_SECONDS = 10;

  private final Fd fd;
  private final boolean ipv6;

  /// @param ipv6 its family
  /// @param size payload of each datagram but the last
  public UsoSocket(boolean ipv6, int size) {
    this.ipv6 = ipv6;
    int family = ipv6 ? AF_INET6 : AF_INET;
    fd = new Fd(Linux.check(LinuxSocket.socket(family, SOCK_DGRAM, 0), "socket", "send UDP"));
    set(Sys.SOL_SOCKET(), SO_BROADCAST, 1);
    set(SOL_UDP, UDP_SEGMENT, size);
    set(Sys.SOL_SOCKET(), SO_RCVTIMEO, PATIENCE_SECONDS, 0, 0, 0);
  }

  private void set(int level, int option, int... value) {
    try (Arena arena = Arena.ofConfined()) {
      long at = arena.allocateFrom(ValueLayout.JAVA_INT, value).address();
      int result = LinuxSocket.setsockopt(fd, level, option, at, value.length * Integer.BYTES);
      Linux.check(result, "setsockopt", "send UDP");
    }
  }

  /// Sends `payload` in one call.
  public void send(byte[] payload, InetAddress to, int port) {
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer name = ByteBuffer.allocate(to instanceof Inet6Address ? 28 : 16);
      name.order(ByteOrder.nativeOrder());
      name.putShort((short) (to instanceof Inet6Address ? AF_INET6 : AF_INET));
      name.order(ByteOrder.BIG_ENDIAN).putShort((short) port);
      if (to instanceof Inet6Address six) {
        name.putInt(0).put(to.getAddress()).order(ByteOrder.nativeOrder()).putInt(six.getScopeId());
      } else {
        name.put(to.getAddress());
      }
      MemorySegment data = arena.allocateFrom(ValueLayout.JAVA_BYTE, payload);
      MemorySegment vector = iovec.allocate(arena);
      iovec.iov_base(vector, data);
      iovec.iov_len(vector, payload.length);
      MemorySegment message = msghdr.allocate(arena);
      msghdr.msg_name(message, arena.allocateFrom(ValueLayout.JAVA_BYTE, name.array()));
      msghdr.msg_namelen(message, name.capacity());
      msghdr.msg_iov(message, vector);
      msghdr.msg_iovlen(message, 1);
      Linux.check(LinuxSocket.sendmsg(fd, message.address(), 0), "sendmsg", "send UDP");
    }
  }

  /// Receives what comes to `port`, also for groups that nobody joined.
  public void listen(int port) {
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer any = ByteBuffer.allocate(ipv6 ? 28 : 16).order(ByteOrder.nativeOrder());
      any.putShort((short) (ipv6 ? AF_INET6 : AF_INET));
      any.order(ByteOrder.BIG_ENDIAN).putShort((short) port);
      long name = arena.allocateFrom(ValueLayout.JAVA_BYTE, any.array()).address();
      Linux.check(LinuxSocket.bind(fd, name, any.capacity()), "bind", "receive UDP");
    }
  }

  /// The next datagram; waits ten seconds for it.
  public byte[] receive() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(1 << 16);
      long bytes = LinuxSocket.recv(fd, buffer.address(), buffer.byteSize(), 0);
      Linux.check(bytes, "recv", "receive UDP");
      return buffer.asSlice(0, bytes).toArray(ValueLayout.JAVA_BYTE);
    }
  }

  @Override
  public void close() {
    fd.close();
  }
}
