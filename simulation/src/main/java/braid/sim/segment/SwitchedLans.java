package braid.sim.segment;

import braid.port.Clock;
import braid.port.Ethernet;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/// Separate LANs, each of two switches and a link between them, with ports that fail in several
/// ways.
final class SwitchedLans {
  private static final long LATENCY_NANOS = 100_000;

  /// A port of a switch.
  static final class Jack {
    final long mac;
    final Set<Integer> blockedVlans = new HashSet<>();
    Consumer<byte[]> station = _ -> {};
    int lan;
    boolean secondSwitch;
    boolean carrier = true;
    boolean dropsOut;
    boolean dropsIn;

    /// It exchanges nothing with other isolated ports.
    boolean isolated;

    int mtu = 9000;

    private Jack(long mac, int lan) {
      this.mac = mac;
      this.lan = lan;
    }

    /// Drops everything, or nothing, while the carrier stays.
    void silent(boolean on) {
      dropsOut = on;
      dropsIn = on;
    }

    boolean works() {
      return carrier && !dropsOut && !dropsIn;
    }

    private boolean carries(ByteBuffer frame) {
      boolean tagged = Ethernet.tag(Short.toUnsignedInt(frame.getShort(Ethernet.TYPE)));
      int header = Ethernet.HEADER_BYTES + (tagged ? Ethernet.TAG_BYTES : 0);
      return carrier
          && frame.capacity() - header <= mtu
          && !(tagged && blockedVlans.contains((int) frame.getShort(Ethernet.HEADER_BYTES)));
    }
  }

  private record Delivery(long at, Runnable arrive) {}

  private final Clock clock;
  private final List<Jack> jacks = new ArrayList<>();
  private final Queue<Delivery> underWay = new ArrayDeque<>();

  /// The link between the two switches is cut.
  boolean split;

  SwitchedLans(Clock clock) {
    this.clock = clock;
  }

  Jack plug(int lan) {
    Jack jack = new Jack(0x0200_0000_0001L + jacks.size(), lan);
    jacks.add(jack);
    return jack;
  }

  /// Plugs in a host that answers ARP for `address`.
  Jack host(int lan, int address) {
    Jack jack = plug(lan);
    jack.station =
        bytes -> {
          ByteBuffer frame = ByteBuffer.wrap(bytes);
          if (isArp(bytes) && frame.getShort(20) == 1 && frame.getInt(38) == address) {
            arp(jack, address, mac(bytes, Ethernet.SOURCE));
          }
        };
    return jack;
  }

  /// Sends an ARP reply.
  void arp(Jack from, int address, long to) {
    ByteBuffer frame = ByteBuffer.allocate(Ethernet.SHORTEST_BYTES);
    frame.putLong(0, to << 16).putLong(6, from.mac << 16 | Ethernet.TYPE_ARP);
    frame.putLong(14, 0x0001_0800_0604_0002L).putLong(22, from.mac << 16).putInt(28, address);
    send(from, frame.putLong(32, to << 16).array());
  }

  static boolean isArp(byte[] frame) {
    return ByteBuffer.wrap(frame).getShort(Ethernet.TYPE) == Ethernet.TYPE_ARP;
  }

  static long mac(byte[] frame, int at) {
    return ByteBuffer.wrap(frame).getLong(at) >>> 16;
  }

  void send(Jack from, byte[] bytes) {
    ByteBuffer frame = ByteBuffer.wrap(bytes);
    long destination = mac(bytes, Ethernet.DESTINATION);
    if (from.dropsOut || !from.carries(frame)) {
      return;
    }
    for (Jack to : jacks) {
      if ((to.mac == destination || Ethernet.group(destination))
          && !to.equals(from)
          && to.lan == from.lan
          && !(split && to.secondSwitch != from.secondSwitch)
          && !(to.isolated && from.isolated)
          && !to.dropsIn
          && to.carries(frame)) {
        underWay.add(new Delivery(clock.nanos() + LATENCY_NANOS, () -> to.station.accept(bytes)));
      }
    }
  }

  /// When the next frame arrives.
  long next() {
    Delivery first = underWay.peek();
    return first == null ? Long.MAX_VALUE : first.at;
  }

  /// Delivers the frames that have arrived.
  void deliver() {
    while (next() <= clock.nanos()) {
      underWay.remove().arrive.run();
    }
  }
}
