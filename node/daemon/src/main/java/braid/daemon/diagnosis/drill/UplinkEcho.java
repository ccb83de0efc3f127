package braid.daemon.diagnosis.drill;

import braid.daemon.datapath.CheckPort;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// The far end of the checks of one bridge: a packet socket on its uplink that returns test
/// packets. It works outside the bridge, so this host's own packet filter cannot make a member
/// fail.
///
/// **Thread**: one; errors are [braid.kernel.LinuxException].
final class UplinkEcho implements AutoCloseable {
  static final int FRAME_BYTES = Ethernet.HEADER_BYTES + Ipv4Packets.BYTES_MAX;

  private static final Duration PATIENCE = Duration.ofMillis(500);

  /// How long after the last packet of a burst an earlier one may still arrive.
  private static final Duration REORDERING = Duration.ofMillis(50);

  private static final int POLL_MILLIS = 2;

  private final NodeThreads threads;
  private final FramePool small;
  private final FramePool large;
  private final long mac;
  private final FrameSocket socket;
  private final Arena arena = Arena.ofConfined();
  private final Frame frame;

  /// @param mac   an address of this host that the LAN knows at the uplink
  /// @param small frames for the way through the member, as `large` are; the worker's
  UplinkEcho(NodeThreads threads, Link uplink, long mac, FramePool small, FramePool large) {
    this.threads = threads;
    this.mac = mac;
    this.small = small;
    this.large = large;
    this.socket = FrameSocket.forAddress(uplink, mac);
    FramePool own =
        new FramePool(arena.allocate(FramePool.bytesFor(1, FRAME_BYTES), 64), FRAME_BYTES, 0);
    this.frame = Objects.requireNonNull(own.take());
  }

  /// The way through one member.
  ///
  /// @param source the address from which packets are sent through it
  RoundTrip through(CheckPort member, long source) {
    return packets -> exchange(member, source, packets);
  }

  private Set<TestPacket> exchange(CheckPort member, long source, List<TestPacket> packets) {
    // Tokens count up from the time, so a late packet of an earlier exchange has none of them.
    long first = Clock.SYSTEM.nanos();
    AtomicIntegerArray back = new AtomicIntegerArray(packets.size());
    boolean sent =
        threads.call(() -> {
          member.listen(source, reply -> note(back, TestPacket.token(reply) - first));
          return send(member, source, packets, first);
        });
    Set<TestPacket> returned = new HashSet<>();
    long end = Clock.SYSTEM.nanos() + PATIENCE.toNanos();
    while (sent && returned.size() < packets.size() && Clock.SYSTEM.nanos() - end < 0) {
      long index = socket.receive(frame, POLL_MILLIS) ? TestPacket.token(frame) - first : -1;
      if (index >= 0 && index < packets.size() && frame.mac(Ethernet.SOURCE) == source) {
        packets.get((int) index).write(frame, mac, source, first + index);
        socket.send(frame);
      }
      for (int i = 0; i < packets.size(); i++) {
        if (back.get(i) != 0 && returned.add(packets.get(i)) && i == packets.size() - 1) {
          end = Clock.SYSTEM.nanos() + REORDERING.toNanos();
        }
      }
    }
    return returned;
  }

  private static void note(AtomicIntegerArray back, long index) {
    if (index >= 0 && index < back.length()) {
      back.set((int) index, 1);
    }
  }

  /// On the worker.
  ///
  /// @return false when some packet could not be sent
  private boolean send(CheckPort member, long source, List<TestPacket> packets, long first) {
    boolean all = true;
    for (int i = 0; all && i < packets.size(); i++) {
      TestPacket packet = packets.get(i);
      Frame out = (packet.bytes() > TestPacket.SMALL.bytes() ? large : small).take();
      if (out != null) {
        packet.write(out, source, mac, first + i);
      }
      all = out != null && member.offer(out);
    }
    member.flush();
    return all;
  }

  @Override
  public void close() {
    socket.close();
    arena.close();
  }
}
