package braid.vm.sockets;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A learning Ethernet switch whose ports can be limited and blocked. It copies each frame, so no
/// port can hold another's buffers, and it takes no offloads. It belongs to one worker.
///
/// Like a managed switch it answers ARP for an address of its own, at once and whatever waits at
/// the port. So neither a full queue nor a slow gateway makes a port look silent.
final class LanSwitch implements Pump {
  /// The switch's own address, 10.77.0.254.
  static final int ADDRESS = 10 << 24 | 77 << 16 | 254;

  static final long MAC = 0x0200_0000_00feL;

  private static final int FRAME_BYTES = 2048;
  private static final int POOL_FRAMES = 4096;
  private static final int BATCH = 32;

  /// When the table is full, new addresses replace the oldest.
  private static final int ADDRESSES = 512;

  private static final long GROUP_BIT = 1L << 40;
  private static final int ARP_OPERATION = 20;
  private static final int ARP_SENDER_MAC = 22;
  private static final int ARP_SENDER_IP = 28;
  private static final int ARP_TARGET_MAC = 32;
  private static final int ARP_TARGET_IP = 38;
  private static final int ARP_END = 42;

  /// One port and its state.
  static final class Link {
    private final Port port;
    private final RateQueue inward = new RateQueue();
    private final RateQueue outward = new RateQueue();
    private boolean blocked;
    private long bytesIn;
    private long bytesOut;

    private Link(Port port) {
      this.port = port;
    }

    /// Sets whether the port drops all frames, those that wait included.
    void block(boolean on) {
      blocked = on;
      if (on) {
        inward.clear();
        outward.clear();
      }
    }

    void limit(int megabits) {
      inward.limit(megabits);
      outward.limit(megabits);
    }

    long bytesIn() {
      return bytesIn;
    }

    long bytesOut() {
      return bytesOut;
    }
  }

  private final Clock clock;
  private final FramePool pool;
  private final List<Link> links = new ArrayList<>();
  private final long[] addresses = new long[ADDRESSES];
  private final @Nullable Link[] places = new @Nullable Link[ADDRESSES];
  private final Frame[] batch = new Frame[BATCH];
  private final Frame[] single = new Frame[1];
  private int learned;

  /// @param arena for its frames, which it may use until its last turn
  LanSwitch(Clock clock, Arena arena) {
    this.clock = clock;
    pool =
        new FramePool(
            arena.allocate(FramePool.bytesFor(POOL_FRAMES, FRAME_BYTES), 64), FRAME_BYTES, 0);
  }

  Link add(Port port) {
    links.add(new Link(port));
    return links.getLast();
  }

  @Override
  public int pump() {
    long now = clock.nanos();
    int moved = 0;
    for (int i = 0; i < links.size(); i++) {
      Link from = links.get(i);
      moved += receive(from);
      for (Frame frame = from.inward.poll(now); frame != null; frame = from.inward.poll(now)) {
        from.bytesIn += frame.length();
        forward(from, frame);
        moved++;
      }
    }
    for (int i = 0; i < links.size(); i++) {
      Link to = links.get(i);
      for (Frame frame = to.outward.poll(now); frame != null; frame = to.outward.poll(now)) {
        send(to, frame);
        moved++;
      }
      to.port.flush();
    }
    return moved;
  }

  private int receive(Link from) {
    int count = from.port.receive(batch, BATCH);
    for (int i = 0; i < count && !from.blocked; i++) {
      Frame copy = copyOf(batch[i]);
      if (copy != null && asksForSwitch(copy)) {
        answer(from, copy);
      } else if (copy != null) {
        from.inward.add(copy);
      }
    }
    Frame.release(batch, 0, count);
    return count;
  }

  private @Nullable Frame copyOf(Frame frame) {
    Frame copy = frame.length() < Ethernet.HEADER_BYTES ? null : pool.take();
    if (copy != null && !copy.copyOf(frame)) {
      copy.release();
      return null;
    }
    return copy;
  }

  private static boolean asksForSwitch(Frame frame) {
    return frame.length() >= ARP_END
        && frame.u16(Ethernet.TYPE) == Ethernet.TYPE_ARP
        && frame.u16(ARP_OPERATION) == 1
        && frame.i32(ARP_TARGET_IP) == ADDRESS;
  }

  /// Turns the request into its reply (RFC 826).
  private void answer(Link to, Frame arp) {
    arp.putMac(Ethernet.DESTINATION, arp.mac(ARP_SENDER_MAC));
    arp.putMac(Ethernet.SOURCE, MAC);
    arp.put16(ARP_OPERATION, 2);
    arp.putMac(ARP_TARGET_MAC, arp.mac(ARP_SENDER_MAC));
    arp.put32(ARP_TARGET_IP, arp.i32(ARP_SENDER_IP));
    arp.putMac(ARP_SENDER_MAC, MAC);
    arp.put32(ARP_SENDER_IP, ADDRESS);
    send(to, arp);
  }

  private void forward(Link from, Frame frame) {
    learn(frame.mac(Ethernet.SOURCE), from);
    int entry = find(frame.mac(Ethernet.DESTINATION));
    Link known = entry < 0 ? null : places[entry];
    for (int i = 0; i < links.size(); i++) {
      Link to = links.get(i);
      if (!to.equals(from) && !to.blocked && (known == null || to.equals(known))) {
        Frame copy = copyOf(frame);
        if (copy != null) {
          to.outward.add(copy);
        }
      }
    }
    frame.release();
  }

  private void learn(long source, Link from) {
    if ((source & GROUP_BIT) == 0) {
      int entry = find(source);
      if (entry < 0) {
        entry = learned;
        learned = (learned + 1) % ADDRESSES;
      }
      addresses[entry] = source;
      places[entry] = from;
    }
  }

  private int find(long address) {
    for (int entry = 0; entry < ADDRESSES && places[entry] != null; entry++) {
      if (addresses[entry] == address) {
        return entry;
      }
    }
    return -1;
  }

  /// A NIC without a free buffer drops the frame, as a real one does.
  private void send(Link to, Frame frame) {
    to.bytesOut += frame.length();
    single[0] = frame;
    to.port.send(single, 1);
  }

  @Override
  public boolean arm() {
    boolean waiting = false;
    for (int i = 0; i < links.size(); i++) {
      waiting |= links.get(i).port.arm();
    }
    return waiting;
  }

  @Override
  public long deadline() {
    long now = clock.nanos();
    long next = Long.MAX_VALUE;
    for (int i = 0; i < links.size(); i++) {
      Link link = links.get(i);
      next = Math.min(next, link.port.deadline());
      next = Math.min(next, Math.min(link.inward.deadline(now), link.outward.deadline(now)));
    }
    return next;
  }
}
