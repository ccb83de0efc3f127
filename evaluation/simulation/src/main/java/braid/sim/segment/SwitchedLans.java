package braid.sim.segment;

import braid.port.Clock;
import braid.port.Ethernet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Separate LANs, each of two switches and a link between them, with ports that fail in several
/// ways. The switches always know where a station is.
final class SwitchedLans {
  private static final long LATENCY_NANOS = 100_000;

  /// A port of a switch.
  static final class Jack {
    final long mac;
    final Set<Integer> blockedVlans = new HashSet<>();
    Consumer<byte[]> station = _ -> {};

    /// Whether another address than [#mac] is behind it.
    LongPredicate behind = _ -> false;

    int lan;
    boolean secondSwitch;
    boolean carrier = true;
    boolean dropsOut;
    boolean dropsIn;

    /// It exchanges nothing with other isolated ports.
    boolean isolated;

    int mtu = 9000;

    /// The share of frames that it loses in each direction, 0 to 100.
    int lossPercent;

    /// It alternates between working and silence.
    boolean flaps;

    /// How long the frames that it sends wait in a queue that its host cannot see.
    long queueNanos;

    /// The share of the frames that it sends which that queue drops, 0 to 100.
    int overflowPercent;

    /// The switch's queue for it and its host's send queue, while data fills them.
    @Nullable PortQueue inbound;

    @Nullable PortQueue outbound;

    /// The frames of [SwitchedLans#offer] that wait in [#outbound].
    int queued;

    // The counters of its host's interface.
    long receivedBytes;
    long receivedFrames;
    long sentBytes;

    private long lastSentAt;

    private Jack(long mac, int lan) {
      this.mac = mac;
      this.lan = lan;
    }

    void countReceived(long frames, int bytesEach) {
      receivedFrames += frames;
      receivedBytes += frames * bytesEach;
    }

    /// Drops everything, or nothing, while the carrier stays.
    void silent(boolean on) {
      dropsOut = on;
      dropsIn = on;
    }

    boolean works() {
      return carrier && !dropsOut && !dropsIn;
    }

    /// Whether it works, and not just for a moment.
    boolean steady() {
      return works() && !flaps;
    }

    boolean disturbed() {
      return lossPercent > 0 || flaps;
    }

    private boolean carries(byte[] frame) {
      int type = u16(frame, Ethernet.TYPE);
      boolean tagged = Ethernet.tag(type);
      int header = Ethernet.HEADER_BYTES + (tagged ? Ethernet.TAG_BYTES : 0);
      return carrier
          && frame.length - header <= mtu
          && !(tagged && blockedVlans.contains(u16(frame, Ethernet.HEADER_BYTES)));
    }
  }

  private record Delivery(long at, long order, Runnable arrive) implements Comparable<Delivery> {
    @Override
    public int compareTo(Delivery other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final Clock clock;
  private final RandomGenerator random;
  private final List<Jack> jacks = new ArrayList<>();
  private final Queue<Delivery> underWay = new PriorityQueue<>();
  private long sent;

  /// The link between the two switches is cut.
  boolean split;

  SwitchedLans(Clock clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  Jack plug(int lan) {
    Jack jack = new Jack(0x0200_0000_0001L + jacks.size(), lan);
    jacks.add(jack);
    return jack;
  }

  List<Jack> jacks() {
    return jacks;
  }

  /// Plugs in a host that answers ARP for `address`.
  Jack host(int lan, int address) {
    return host(lan, address, false);
  }

  /// The same.
  ///
  /// @param strict it answers only senders of its own subnet
  Jack host(int lan, int address, boolean strict) {
    Jack jack = plug(lan);
    ArpResponder host = new ArpResponder(jack.mac, address, strict);
    jack.station = frame -> host.answer(frame).ifPresent(reply -> send(jack, reply));
    return jack;
  }

  /// Sends an ARP reply.
  void arp(Jack from, int address, long to) {
    send(from, new ArpResponder(from.mac, address, false).reply(to));
  }

  static boolean isArp(byte[] frame) {
    return u16(frame, Ethernet.TYPE) == Ethernet.TYPE_ARP;
  }

  private static int u16(byte[] frame, int at) {
    return (frame[at] & 0xff) << 8 | (frame[at + 1] & 0xff);
  }

  static long mac(byte[] frame, int at) {
    return ByteBuffer.wrap(frame).getLong(at) >>> 16;
  }

  /// Whether the switches pass frames between two ports, if those work.
  boolean connects(Jack one, Jack other) {
    return one.lan == other.lan
        && !(split && one.secondSwitch != other.secondSwitch)
        && !(one.isolated && other.isolated);
  }

  /// Sends a frame through its host's send queue, and returns whether that has accepted it.
  boolean offer(Jack from, byte[] frame) {
    PortQueue queue = from.outbound;
    if (queue != null && queue.drops(frame.length, random)) {
      return false;
    }
    long leavesAt = queue == null ? clock.nanos() : queue.add(clock.nanos());
    if (leavesAt == clock.nanos() && from.queued == 0) {
      send(from, frame);
    } else {
      from.queued++;
      at(
          leavesAt,
          () -> {
            from.queued--;
            send(from, frame);
          });
    }
    return true;
  }

  void send(Jack from, byte[] frame) {
    from.sentBytes += frame.length;
    long destination = mac(frame, Ethernet.DESTINATION);
    if (from.dropsOut
        || !from.carries(frame)
        || loses(from.lossPercent)
        || loses(from.overflowPercent)) {
      return;
    }
    // A queue keeps the order of its frames.
    from.lastSentAt = Math.max(from.lastSentAt, clock.nanos() + from.queueNanos);
    boolean group = Ethernet.group(destination);
    boolean arp = isArp(frame); // beacons go only to the ports' own addresses
    for (Jack to : jacks) {
      if ((group || to.mac == destination || (arp && to.behind.test(destination)))
          && !to.equals(from)
          && connects(from, to)
          && !to.dropsIn
          && to.carries(frame)
          && !loses(to.lossPercent)) {
        at(from.lastSentAt + LATENCY_NANOS, () -> enqueue(to, frame));
      }
    }
  }

  private void enqueue(Jack to, byte[] frame) {
    PortQueue queue = to.inbound;
    if (queue == null) {
      arrive(to, frame);
    } else if (!queue.drops(frame.length, random)) {
      at(
          queue.add(clock.nanos()),
          () -> {
            if (!to.dropsIn) {
              arrive(to, frame);
            }
          });
    }
  }

  private static void arrive(Jack to, byte[] frame) {
    to.countReceived(1, frame.length);
    to.station.accept(frame);
  }

  private void at(long time, Runnable action) {
    underWay.add(new Delivery(time, sent++, action));
  }

  private boolean loses(int percent) {
    return percent > 0 && random.nextInt(100) < percent;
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
