package braid.ssi.bond;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.wire.LocalAddresses;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A host on a bond, a learning switch, and stations that keep neighbour caches as RFC 826 and RFC
/// 4861 say: they send to the MAC that they have learned, and to no other.
/// ```
/// host 10.0.0.1, fd00::1 ─ Bond ─┬─ m0 ─┐
///                                └─ m1 ─┴─ switch ─┬─ station 10.0.0.10, fd00::10
///                                                  └─ station 10.0.0.11, fd00::11
/// ```
final class NeighbourLab implements BondListener {
  static final long MS = 1_000_000;
  static final long HOST = 0x5254_0012_3456L;
  static final String HOST_V4 = "00000000000000000000ffff0a000001";
  static final String HOST_V6 = "fd000000000000000000000000000001";
  static final long MEMBER = 0x0200_0000_c000L;
  private static final long TURN = MS;
  private static final int DATA_BYTES = 200;
  private static final int DATA = 0x11;
  private static final int ARP_BYTES = 42;

  final SimClock clock = new SimClock(1_000_000_000_000L);
  final Pools pools;
  Bond bond;
  final List<PipePort> ports = new ArrayList<>();
  final List<Station> stations = new ArrayList<>();

  /// Numbers of the data frames that the host got, in order, and the member of each.
  final List<Integer> got = new ArrayList<>();

  /// The host that got the last of them.
  long receiver;

  final Map<Integer, Integer> ways = new HashMap<>();

  /// Members whose cable is cut behind the switch, without a sign.
  final Set<Integer> cut = new HashSet<>();

  /// Members at whose ports the switch drops ARP and neighbour discovery that state an alias.
  final Set<Integer> inspected = new HashSet<>();

  /// The requests that the bond has sent, in order.
  final List<Request> requests = new ArrayList<>();

  /// An ARP request or a neighbour solicitation at a member's port.
  record Request(int member, long at, long to, long stated) {}

  /// MACs that the host has, itself and what is behind a bridge in it.
  final Set<Long> hosts = new HashSet<>(Set.of(HOST));

  /// The MAC of the host that has each IP address.
  final Map<String, Long> owners = new HashMap<>(Map.of(HOST_V4, HOST, HOST_V6, HOST));

  /// The address that busy stations send to; null while there is no load.
  String loaded;

  /// Frames that the bond put on the wire.
  final List<byte[]> wire = new ArrayList<>();

  /// How many stations the bond said it had when it refused one.
  final List<Integer> refusals = new ArrayList<>();

  private final int vlan;
  private final Map<Long, Object> learned = new HashMap<>();
  private final Frame[] batch = new Frame[256];
  private final List<Bond> bonds = new ArrayList<>();
  private final Object elsewhere = new Object();
  private boolean movedAway;
  private int number;
  private int sender;
  private int nextStation = 10;

  /// A station of the LAN.
  final class Station {
    final long mac;
    final String v4;
    final String v6;
    final Map<String, Long> cache = new HashMap<>();

    /// MACs that hosts stated to it, in order.
    final List<Long> heard = new ArrayList<>();

    boolean deaf;

    /// It takes part in the load.
    boolean busy = true;

    /// It believes only what is addressed to it, and so ignores gratuitous ARP.
    boolean strict;

    /// Its packets come from other networks.
    boolean router;

    Station(int i) {
      mac = 0x0011_2233_0000L + i;
      v4 = "00000000000000000000ffff0a0000%02x".formatted(i);
      v6 = "fd0000000000000000000000000000%02x".formatted(i);
    }

    /// Sends a numbered frame to the host, or asks for it first and sends nothing.
    ///
    /// @return its number, -1 when it only asked
    int sends(String host) {
      Long to = cache.get(host);
      if (to == null) {
        lan(tagged(asks(host)), this);
        return -1;
      }
      String from = host.startsWith("fd") ? v6 : v4;
      lan(tagged(data(to, mac, router ? from.substring(0, 26) + "990001" : from, host)), this);
      return number;
    }

    private byte[] asks(String host) {
      return host.startsWith("fd")
          ? solicitation(0x3333_ff00_0001L, mac, v6, host, mac)
          : Neighbours.arp(Ethernet.BROADCAST, 1, mac, v4, 0, host);
    }

    private void hears(byte[] frame) {
      if (deaf) {
        return;
      }
      Neighbours said = Neighbours.read(untagged(frame));
      if (said == null) {
        return;
      }
      boolean toMe = said.to().equals(v4) || said.to().equals(v6);
      if (said.mac() != 0 && (toMe || (!strict && cache.containsKey(said.from())))) {
        cache.put(said.from(), said.mac());
        heard.add(said.mac());
      }
      if (said.question() && toMe) {
        lan(tagged(said.answer(mac)), this);
      }
    }
  }

  NeighbourLab(Pools pools, BondConfig config, int members, int vlan) {
    this.pools = pools;
    this.vlan = vlan;
    for (int i = 0; i < members; i++) {
      PipePort port = new PipePort("m" + i, "far" + i, 1024);
      port.carrier(new LinkState(true, 1000));
      ports.add(port);
    }
    start(config);
  }

  /// Puts a new bond on the ports, which knows nothing of an earlier one.
  void start(BondConfig config) {
    LocalAddresses local =
        new LocalAddresses() {
          @Override
          public boolean contains(long mac) {
            return hosts.contains(mac);
          }

          @Override
          public long first() {
            return HOST;
          }
        };
    bond = new Bond("b", local, config, pools.control, clock, this);
    bonds.add(bond);
    for (int i = 0; i < ports.size(); i++) {
      bond.add(ports.get(i), new MemberConfig("m" + i, MEMBER + i, 0, 0));
    }
    pass(10 * MS);
  }

  void stations(int count) {
    for (int i = 0; i < count; i++) {
      stations.add(new Station(nextStation++));
    }
  }

  private byte[] tagged(byte[] frame) {
    return vlan == 0 ? frame : Neighbours.tagged(frame, vlan);
  }

  private byte[] untagged(byte[] frame) {
    // Of a host that has said nothing yet the VLAN is not known.
    boolean early = Packets.type(frame) == 0x8035;
    return vlan == 0 || early ? frame : Neighbours.untagged(frame, vlan);
  }

  /// A numbered IP packet.
  private byte[] data(long toMac, long fromMac, String from, String to) {
    ByteBuffer out = ByteBuffer.allocate(DATA_BYTES);
    Packets.mac(out, toMac);
    Packets.mac(out, fromMac);
    if (to.startsWith("fd")) {
      out.putShort((short) 0x86dd).putInt(0x6000_0000).putInt(0x0400_1140);
      out.put(HexFormat.of().parseHex(from + to));
    } else {
      out.putShort((short) 0x0800).put((byte) 0x45).put(23, (byte) DATA);
      out.putInt(26, Neighbours.v4(from)).putInt(30, Neighbours.v4(to));
    }
    return out.putInt(DATA_BYTES - 4, ++number).array();
  }

  private static int numberOf(byte[] data) {
    return ByteBuffer.wrap(data).getInt(data.length - 4);
  }

  void pass(long nanos) {
    for (long end = clock.nanos() + nanos; clock.nanos() < end; clock.advance(TURN)) {
      if (loaded != null) {
        fillPorts();
      }
      turn();
    }
  }

  /// Each port takes one frame, which makes 1.6 Mbit/s; its busy stations take turns.
  private void fillPorts() {
    sender++;
    stations.stream()
        .filter(station -> station.busy)
        .collect(
            groupingBy(
                station -> learned.getOrDefault(station.cache.get(loaded), this),
                LinkedHashMap::new,
                toList()))
        .values()
        .forEach(sharing -> sharing.get(sender % sharing.size()).sends(loaded));
  }

  /// The busy stations fill the ports for two seconds, and go on until [#loaded] is cleared.
  void load(String host) {
    meet(host);
    loaded = host;
    pass(2_000 * MS);
  }

  /// The host runs at another port of the switch from now on, and sends only QEMU's RARP there.
  void arriveElsewhere() {
    movedAway = true;
    lan(tagged(Packets.done(Packets.ethernet(Ethernet.BROADCAST, HOST, 0x8035))), elsewhere);
  }

  void turn() {
    int count = bond.receive(batch, batch.length);
    for (int i = 0; i < count; i++) {
      byte[] frame = batch[i].toBytes();
      batch[i].release();
      host(frame);
    }
    bond.flush();
    for (int i = 0; i < ports.size(); i++) {
      int sent = ports.get(i).far().receive(batch, batch.length);
      for (int j = 0; j < sent; j++) {
        byte[] frame = batch[j].toBytes();
        batch[j].release();
        wire.add(frame);
        if (inspect(frame, i) && !cut.contains(i)) {
          lan(frame, ports.get(i));
        }
      }
    }
  }

  /// Notes a request, and returns whether the switch lets the frame pass.
  private boolean inspect(byte[] frame, int member) {
    byte[] plain = Packets.type(frame) == 0x8100 ? untagged(frame) : frame;
    Neighbours said = plain.length < ARP_BYTES ? null : Neighbours.read(plain);
    if (said != null && said.question()) {
      requests.add(new Request(member, clock.nanos(), Packets.mac(frame, 0), said.mac()));
    }
    return said == null || !inspected.contains(member) || hosts.contains(said.mac());
  }

  /// The host behind the bond.
  private void host(byte[] frame) {
    byte[] plain = untagged(frame);
    long to = Packets.mac(plain, 0);
    if (!Ethernet.group(to) && !hosts.contains(to)) {
      assertThat(to).as("a destination that is not here").isEqualTo(HOST);
      return;
    }
    Neighbours said = Neighbours.read(plain);
    if (said == null) {
      if (plain.length == DATA_BYTES) {
        got.add(numberOf(plain));
        receiver = Packets.mac(plain, 0);
      }
    } else if (said.question() && hosts.contains(owners.get(said.to()))) {
      sends(said.answer(owners.get(said.to())));
    }
  }

  /// The host sends an untagged frame, which gets its VLAN's tag.
  void sends(byte[] frame) {
    bond.send(new Frame[] {pools.frame(tagged(frame))}, 1);
  }

  /// Another machine of the LAN sends an untagged frame.
  void fromLan(byte[] frame) {
    lan(tagged(frame), this);
  }

  /// A frame from a station or a member enters the switch.
  void lan(byte[] frame, Object from) {
    learned.put(Packets.mac(frame, 6), from);
    long destination = Packets.mac(frame, 0);
    Object to = Ethernet.group(destination) ? null : learned.get(destination);
    for (int i = 0; i < ports.size(); i++) {
      PipePort port = ports.get(i);
      if (port != from && (to == null || to == port) && !cut.contains(i) && port.link().up()) {
        port.far().send(new Frame[] {pools.frame(frame)}, 1);
        note(frame, i);
      }
    }
    if (movedAway && to == elsewhere && untagged(frame).length == DATA_BYTES) {
      got.add(numberOf(frame));
      receiver = destination;
      ways.put(numberOf(frame), 0);
    }
    for (Station station : List.copyOf(stations)) {
      if (station != from && (to == null || to == station)) {
        station.hears(frame);
      }
    }
  }

  private void note(byte[] frame, int member) {
    byte[] plain = untagged(frame);
    if (plain.length == DATA_BYTES) {
      ways.put(numberOf(plain), member);
    }
  }

  /// The switch forgets all it has learned.
  void flush() {
    learned.clear();
  }

  /// The MAC that each station has for an address.
  List<Long> cached(String host) {
    return stations.stream().map(station -> station.cache.get(host)).toList();
  }

  /// Each station sends one frame to the host, and the load pauses meanwhile.
  ///
  /// @return how many came in by each member
  int[] round(String host) {
    int[] by = new int[ports.size()];
    String load = loaded;
    loaded = null;
    for (Station station : stations) {
      int sent = station.sends(host);
      pass(TURN);
      pass(TURN);
      if (sent >= 0) {
        assertThat(got).as("frame of " + station.v4).endsWith(sent);
        assertThat(receiver).as("receiver of " + station.v4).isEqualTo(owners.get(host));
        by[ways.get(sent)]++;
      }
    }
    loaded = load;
    return by;
  }

  /// All stations have learned where the host is.
  void meet(String host) {
    round(host);
    pass(10 * MS);
  }

  void carrier(int member, boolean up) {
    ports.get(member).carrier(new LinkState(up, up ? 1000 : 0));
  }

  long counted(String name) {
    return bond.counters().all().stream()
        .filter(c -> c.name().equals(name))
        .mapToLong(Counter::get)
        .sum();
  }

  static byte[] solicitation(long to, long from, String source, String target, long option) {
    return Neighbours.discovery(to, from, source, target, 135, target, option);
  }

  void close() {
    bonds.forEach(Bond::close);
    ports.forEach(PipePort::drain);
  }

  @Override
  public void activeChanged(ActiveChange change) {}

  @Override
  public void clientsRefused(int known) {
    refusals.add(known);
  }
}
