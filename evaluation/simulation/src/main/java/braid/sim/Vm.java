package braid.sim;

import braid.port.Ethernet;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A guest: outlives the node process that serves it. It sends numbered frames of some flows all
/// the time, and checks those from the network.
final class Vm {
  private static final long MS = 1_000_000;

  private final String name;
  private final long mac;
  private final FrameLedger ledger;
  private final EventQueue time;
  private final RandomGenerator random;
  private final Plan plan;
  private final int incoming;
  private final BitSet got = new BitSet();
  private @Nullable VmPort port;

  /// The last port.
  private @Nullable VmPort last;

  private boolean busy;

  /// @param ledger  of what it sends
  /// @param incoming stream of what is sent to it
  Vm(
      String name,
      long mac,
      FrameLedger ledger,
      int incoming,
      EventQueue time,
      RandomGenerator random,
      Plan plan) {
    this.name = name;
    this.mac = mac;
    this.ledger = ledger;
    this.incoming = incoming;
    this.time = time;
    this.random = random;
    this.plan = plan;
    time.after(random.nextLong(MS), this::beat);
  }

  String name() {
    return name;
  }

  long mac() {
    return mac;
  }

  FrameLedger account() {
    return ledger;
  }

  /// A process serves it from now on, null for none.
  void port(@Nullable VmPort next) {
    port = next;
    last = next == null ? last : next;
  }

  /// Pauses the guest's processors, or lets them go on.
  void busy(boolean on) {
    busy = on;
    VmPort to = port;
    if (to != null && !on) {
      to.wake();
    }
  }

  boolean takes() {
    return !busy;
  }

  private void beat() {
    VmPort to = port;
    if (to != null && takes()) {
      int count = 1 + random.nextInt(plan.burst());
      for (int i = 0; i < count && to.offers(); i++) {
        int number = ledger.accepted() + to.ready();
        int flow = random.nextInt(Plan.FLOWS);
        int bytes = random.nextInt(10) == 0 ? 60 + random.nextInt(700) : 60 + random.nextInt(80);
        to.offer(Frames.numbered(Peer.MAC, mac, ledger.stream(), flow, number, bytes), flow);
      }
    }
    time.after(MS + random.nextLong(2 * MS), this::beat);
  }

  /// Its first frame, which shows its addresses to the network and the bond.
  byte[] hello() {
    return Frames.arp(Ethernet.BROADCAST, 1, mac, Frames.ip(mac), 0, Frames.ip(Peer.MAC));
  }

  /// A frame comes to it.
  void receives(byte[] frame) {
    if (!Frames.group(frame) && Frames.mac(frame, 0) != mac) {
      throw new Violation("guest " + name + " got a frame for another MAC");
    }
    int number = Frames.number(frame, incoming);
    if (number == Frames.NONE) {
      int type = Frames.type(frame);
      if (type != Ethernet.TYPE_IPV4 && type != Ethernet.TYPE_ARP && type != Ethernet.TYPE_RARP) {
        throw new Violation("guest " + name + " got a frame of type " + Integer.toHexString(type));
      }
      return;
    }
    if (got.get(number) && !plan.doubling()) {
      throw new Violation("guest " + name + " got frame " + number + " twice");
    }
    got.set(number);
  }

  /// All its buffers are back.
  void assertBalanced() {
    if (last != null && !last.balanced()) {
      throw new Violation("buffers of guest " + name + " are missing");
    }
  }

  /// It got every number from `first` up to `end`, exclusive.
  void assertGot(int first, int end) {
    int missing = got.nextClearBit(first);
    if (missing < end) {
      throw new Violation(
          "guest %s did not get frame %d of %d to %d though all was well"
              .formatted(name, missing, first, end));
    }
  }
}
