package braid.daemon.diagnosis.drill;

import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Sends ICMP echo requests from an interface of the host to one host of the LAN. One thread.
final class HostPing implements AutoCloseable {
  private static final int ICMP_AT = Ethernet.HEADER_BYTES + Ipv4Packets.HEADER_BYTES;
  private static final int ECHO_REQUEST = 8;
  private static final int ECHO_REPLY = 0;

  /// The identifier and the sequence number, which a reply repeats.
  private static final int NUMBER_AT = ICMP_AT + 4;

  private final Link link;
  private final int sender;
  private final int target;
  private final FrameSocket socket;
  private final Arena arena = Arena.ofConfined();
  private final Frame frame;

  /// @param sender an IPv4 address of `link`, in network order as `target` is
  HostPing(Link link, int sender, int target) {
    this.link = link;
    this.sender = sender;
    this.target = target;
    this.socket = FrameSocket.forIcmp(link);
    int bytes = UplinkEcho.FRAME_BYTES;
    FramePool pool = new FramePool(arena.allocate(FramePool.bytesFor(1, bytes), 64), bytes, 0);
    this.frame = Objects.requireNonNull(pool.take());
  }

  /// Bytes of the largest packet that it can send.
  int mtu() {
    return Math.min(link.mtu(), Ipv4Packets.BYTES_MAX);
  }

  /// Sends one request.
  ///
  /// @param mac   the target's address
  /// @param bytes of the IP packet
  /// @return whether its reply came within `patience`
  boolean answered(long mac, int bytes, Duration patience) {
    long start = Clock.SYSTEM.nanos();
    int number = (int) start;
    Ethernet.write(frame, Ethernet.HEADER_BYTES + bytes, mac, link.mac(), Ethernet.TYPE_IPV4);
    Ipv4Packets.header(frame, Ethernet.HEADER_BYTES, Ipv4Packets.ICMP, sender, target);
    frame.put8(ICMP_AT, ECHO_REQUEST);
    frame.put32(NUMBER_AT, number);
    Ipv4Packets.checksum(frame, ICMP_AT, bytes - Ipv4Packets.HEADER_BYTES, ICMP_AT + 2);
    socket.send(frame);
    long end = start + patience.toNanos();
    for (long left = patience.toNanos(); left > 0; left = end - Clock.SYSTEM.nanos()) {
      if (socket.receive(frame, (int) TimeUnit.NANOSECONDS.toMillis(left) + 1)
          && frame.headLength() >= NUMBER_AT + Integer.BYTES
          && frame.u8(ICMP_AT) == ECHO_REPLY
          && frame.i32(NUMBER_AT) == number) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    socket.close();
    arena.close();
  }
}
