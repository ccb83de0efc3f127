package braid.ssi.ip;

import static braid.ssi.ip.IpFrames.PEER;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// An IP host on a pipe, in virtual time, with a socket at port 7. It knows its gateway's address.
final class IpLab implements Udp.Receiver {
  static final long MS = 1_000_000;

  private static final List<byte[]> GREETINGS =
      List.of(
          IpFrames.arp(1, PEER, IpFrames.PEER4, IpFrames.V4),
          IpFrames.solicitation(IpFrames.PEER6, "0101" + PEER),
          IpFrames.solicitation("fe80::1", "0101" + PEER));

  final SimClock clock = new SimClock(0);
  final PipePort port = new PipePort("host", "lan", 512);
  final FramePool pool = pool(64, 2048);
  final FramePool lan = pool(4, 9100);
  final IpHost host;
  final Udp.Socket socket;

  /// What the socket has received, as [#datagram(InetSocketAddress, byte[])] writes it.
  final List<String> received = new ArrayList<>();

  IpLab() {
    IpConfig config = IpConfig.of("10.77.0.50/24", "fd77::50/64", "10.77.0.1", "fd77::1");
    host =
        new IpHost(
            config, port, pool, 0x0200_0000_0050L, () -> 1500, clock, new SplittableRandom(1));
    try {
      socket = host.udp.bind(new InetSocketAddress(7), this);
    } catch (BindException e) {
      throw new UncheckedIOException(e);
    }
    greet();
  }

  /// Makes the gateway tell its addresses.
  void greet() {
    GREETINGS.forEach(this::exchange);
  }

  private static FramePool pool(int frames, int bytes) {
    return new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(frames, bytes), 64), bytes, 0);
  }

  /// Gives the host a frame, and returns those that it sends.
  List<byte[]> exchange(byte[] bytes) {
    return exchange(bytes, _ -> {});
  }

  List<byte[]> exchange(byte[] bytes, Consumer<Frame> header) {
    Frame frame = lan.take();
    frame.write(bytes);
    header.accept(frame);
    port.far().send(new Frame[] {frame}, 1);
    return after(0);
  }

  /// Lets milliseconds pass, and returns the frames that the host has sent.
  List<byte[]> after(long millis) {
    clock.advance(millis * MS);
    host.pump();
    List<byte[]> sent = new ArrayList<>();
    for (Frame[] one = new Frame[1]; port.far().receive(one, 1) == 1; one[0].release()) {
      sent.add(one[0].toBytes());
    }
    return sent;
  }

  long count(String counter) {
    return port.counters().shared(counter).get();
  }

  static String datagram(InetSocketAddress from, byte[] data) {
    String address = HexFormat.of().formatHex(from.getAddress().getAddress());
    return "datagram " + address + ":" + from.getPort() + " " + Arrays.toString(data);
  }

  @Override
  public void datagram(IpPacket packet, int fromPort, int offset, int bytes) {
    byte[] data = new byte[bytes];
    packet.frame.read(offset, data, 0, bytes);
    received.add(datagram(new InetSocketAddress(packet.source.toInet(), fromPort), data));
  }

  @Override
  public void batchEnded() {}

  @Override
  public void refused() {}

  @Override
  public void hostClosed() {}
}
