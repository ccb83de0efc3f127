package braid.vm.reach;

import braid.kernel.net.FrameSocket;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// A program that plays all stations of a [Site], each at an interface of its network namespace.
///
/// For each line on its input, every station sends a UDP packet of each service to each target. It
/// answers with a line that says who has received which. The line `all` selects all services, and any
/// other line only those that no rule filters.
public final class Stations {
  /// Each host has two guests, a second address behind the first guest's port, and a macvlan on its
  /// bridge, whose frames take the way of the host's own.
  static final List<String> NAMES =
      List.of(
          "pc0", "pc1", "a0", "a0.2", "b0", "h0", "a1", "a1.2", "b1", "h1", "a2", "a2.2", "b2",
          "h2");

  /// The stations, and then three addresses that are no station's.
  static final int TARGETS = NAMES.size() + 3;

  /// A kind of packet.
  ///
  /// @param vlan 0 for none
  record Service(int port, int vlan) {
    boolean unfiltered() {
      return port == 7000;
    }
  }

  static final List<Service> SERVICES =
      List.of(
          new Service(7000, 0), new Service(7000, 20), new Service(7001, 0), new Service(7002, 0));

  /// One packet that has arrived; all are indexes.
  record Reception(int sender, int target, int service, int receiver) {
    static Reception of(int bit) {
      int packet = bit / NAMES.size();
      int pair = packet / SERVICES.size();
      return new Reception(
          pair / TARGETS, pair % TARGETS, packet % SERVICES.size(), bit % NAMES.size());
    }

    /// Otherwise the receiver has only overheard it.
    boolean addressed() {
      return target == receiver || target == BROADCAST || target == MULTICAST;
    }

    @Override
    public String toString() {
      String to =
          target < NAMES.size()
              ? NAMES.get(target)
              : List.of("all", "a group", "nobody").get(target - NAMES.size());
      return "%s gets %s from %s to %s"
          .formatted(NAMES.get(receiver), SERVICES.get(service), NAMES.get(sender), to);
    }
  }

  private static final int BROADCAST = NAMES.size();
  private static final int MULTICAST = BROADCAST + 1;
  private static final int MARK = 0x7265_6163;
  private static final int PAYLOAD_AT = 42;

  private final List<FrameSocket> sockets = new ArrayList<>();
  private final Frame frame =
      Objects.requireNonNull(
          new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 256), 64), 256, 0).take());
  private final BitSet received = new BitSet();
  private int round;

  private Stations() {
    try (Netlink netlink = new Netlink()) {
      for (String name : NAMES) {
        Link link = netlink.requireLink(name.split("\\.", -1)[0]);
        FrameSocket socket = new FrameSocket(Ethernet.TYPE_IPV4);
        socket.bind(link);
        sockets.add(socket);
      }
    }
  }

  static long mac(int station) {
    return 0x0200_00aa_0010L + station;
  }

  /// Runs until its input ends.
  public static void main(String[] args) throws IOException {
    Stations stations = new Stations();
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      BitSet matrix = stations.exchange(line.equals("all"));
      System.out.println("matrix " + Base64.getEncoder().encodeToString(matrix.toByteArray()));
    }
  }

  private BitSet exchange(boolean all) {
    round++;
    received.clear();
    for (int sender = 0; sender < NAMES.size(); sender++) {
      for (int service = 0; service < SERVICES.size(); service++) {
        for (int target = 0; target < TARGETS; target++) {
          if (target != sender && (all || SERVICES.get(service).unfiltered())) {
            send(sender, target, service);
          }
        }
      }
      collect(0);
    }
    while (collect(10)) {
      // Packets that pass a node are late. The caller repeats the exchange if some are missing.
    }
    return received;
  }

  private boolean collect(int milliseconds) {
    boolean any = false;
    for (int receiver = 0; receiver < sockets.size(); receiver++) {
      while (sockets.get(receiver).receive(frame, receiver == 0 && !any ? milliseconds : 0)) {
        if (frame.i32(PAYLOAD_AT) == MARK && frame.i32(PAYLOAD_AT + 4) == round) {
          received.set(frame.i32(PAYLOAD_AT + 8) * NAMES.size() + receiver);
          any = true;
        }
      }
    }
    return any;
  }

  private void send(int sender, int target, int service) {
    int vlan = SERVICES.get(service).vlan();
    int at = vlan == 0 ? 0 : 4;
    frame.headLength(60 + at);
    frame.putMac(
        Ethernet.DESTINATION,
        target == BROADCAST
            ? Ethernet.BROADCAST
            : target == MULTICAST ? 0x0100_5e00_00fbL : mac(target));
    frame.putMac(Ethernet.SOURCE, mac(sender));
    frame.put32(Ethernet.TYPE, Ethernet.TYPE_VLAN << 16 | vlan);
    int destination = target == MULTICAST ? 0xe000_00fb : 0x0a63_0000 + target;
    int[] ip = {0x4500_002e, 0, 0x0111_0000, 0x0a63_0000 + sender, destination};
    int sum = IntStream.of(ip).map(word -> (word >>> 16) + (word & 0xffff)).sum();
    ip[2] |= ~((sum & 0xffff) + (sum >>> 16)) & 0xffff;
    frame.put16(Ethernet.TYPE + at, Ethernet.TYPE_IPV4);
    for (int i = 0; i < ip.length; i++) {
      frame.put32(Ethernet.HEADER_BYTES + at + 4 * i, ip[i]);
    }
    frame.put32(PAYLOAD_AT + at - 8, 7000 << 16 | SERVICES.get(service).port());
    frame.put32(PAYLOAD_AT + at - 4, 26 << 16);
    frame.put32(PAYLOAD_AT + at, MARK);
    frame.put32(PAYLOAD_AT + at + 4, round);
    frame.put32(PAYLOAD_AT + at + 8, (sender * TARGETS + target) * SERVICES.size() + service);
    sockets.get(sender).send(frame);
  }
}
