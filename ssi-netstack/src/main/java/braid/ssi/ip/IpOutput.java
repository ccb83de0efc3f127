package braid.ssi.ip;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.Port;
import braid.port.offload.Checksum;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Writes the headers of the host's packets, and gives the frames to the port in batches.
final class IpOutput {
  /// The offset of the IP header.
  static final int IP = Ethernet.HEADER_BYTES;

  static final int HOPS = 64;

  final long mac;
  final IpCounters counters;
  private final Port port;
  private final FramePool pool;
  private final IntSupplier mtu;
  private final int poolMtu;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private int count;

  /// How long this batch may become.
  private int room;

  private int identification;

  IpOutput(Port port, FramePool pool, long mac, IntSupplier mtu) {
    this.port = port;
    this.pool = pool;
    this.mac = mac;
    this.mtu = mtu;
    this.counters = new IpCounters(port.counters());
    Frame sample = pool.available() < 4 ? null : pool.take();
    if (sample == null) {
      throw new IllegalArgumentException("an IP host needs a pool with 4 free frames at least");
    }
    this.poolMtu = Math.min(sample.headCapacity() - IP, 0xffff);
    sample.release();
  }

  /// The most bytes behind the IP header of a packet to this address.
  int payloadMax(Ip to) {
    return Math.min(mtu.getAsInt(), poolMtu) - (payload(to) - IP);
  }

  /// The offset of the payload in a frame to this address.
  static int payload(Ip to) {
    return IP + (to.v4() ? IpPacket.V4_BYTES : IpPacket.V6_BYTES);
  }

  boolean hasRoom() {
    if (count >= room) {
      submit();
      room = Math.min(port.room(), batch.length);
    }
    return room > 0;
  }

  /// Takes a frame, or returns null while the port or the pool is exhausted.
  @Nullable Frame tryTake() {
    return hasRoom() ? pool.take() : null;
  }

  /// The same for a frame that cannot wait, whose loss is counted.
  @Nullable Frame take() {
    Frame frame = tryTake();
    counters.noRoom.add(frame == null ? 1 : 0);
    return frame;
  }

  /// Writes all headers but the destination MAC address, for a payload of `bytes`.
  void headers(Frame frame, Ip from, Ip to, int protocol, int bytes, int hops, int trafficClass) {
    frame.plainHeader();
    frame.headLength(payload(to) + bytes);
    frame.putMac(Ethernet.SOURCE, mac);
    if (to.v4()) {
      frame.put16(Ethernet.TYPE, Ethernet.TYPE_IPV4);
      frame.put32(IP, 0x45 << 24 | trafficClass << 16 | (IpPacket.V4_BYTES + bytes));
      // Without the flag DF, because the host does not learn a path's MTU.
      frame.put32(IP + 4, identification++ << 16);
      frame.put32(IP + 8, hops << 24 | protocol << 16);
      from.write(frame, IP + 12);
      to.write(frame, IP + 16);
      long header = frame.head() + IP;
      Memory.putShort(header + 10, (short) ~Checksum.fold(Checksum.sum(header, IpPacket.V4_BYTES)));
    } else {
      frame.put16(Ethernet.TYPE, Ethernet.TYPE_IPV6);
      frame.put32(IP, 6 << 28 | trafficClass << 20);
      frame.put32(IP + 4, bytes << 16 | protocol << 8 | hops);
      from.write(frame, IP + 8);
      to.write(frame, IP + 24);
    }
  }

  /// Writes the checksum of the UDP or ICMP message that begins at `at` and ends the frame.
  static void checksum(Frame frame, int at, int protocol) {
    int field = at + (protocol == IpPacket.UDP ? 6 : 2);
    frame.put16(field, 0);
    long sum = IpPacket.sum(frame, IP, at, frame.headLength() - at, protocol);
    Memory.putShort(frame.head() + field, Checksum.finish(sum));
  }

  void send(Frame frame, long destination) {
    if (count == batch.length) {
      submit();
    }
    frame.putMac(Ethernet.DESTINATION, destination);
    batch[count++] = frame;
  }

  private void submit() {
    // A bond takes each call for traffic, and then checks its members more often.
    if (count > 0) {
      port.send(batch, count);
    }
    count = 0;
    room = 0;
  }

  boolean unflushed() {
    return count > 0;
  }

  void flush() {
    submit();
    port.flush();
  }
}
