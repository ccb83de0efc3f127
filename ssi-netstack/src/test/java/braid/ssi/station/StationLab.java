package braid.ssi.station;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.pipe.PipePort;
import braid.port.time.SimClock;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.Packets;
import braid.ssi.bond.Pools;
import braid.ssi.monitor.Carrier;
import braid.ssi.vswitch.Switch;
import braid.ssi.vswitch.SwitchConfig;
import braid.ssi.vswitch.SwitchPortConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Guests, their switch and a bond of two members with default settings, in virtual time. Both
/// members lead to one learning switch of the LAN, which floods as real ones do.
final class StationLab {
  static final long MS = 1_000_000;
  static final long SECOND = 1_000 * MS;
  static final long ALL = Ethernet.BROADCAST;
  static final long CLIENT = 0x0200_0000_0fffL;
  static final BondConfig CONFIG = BondConfig.DEFAULT.withMonitors(Carrier.ONLY);

  /// The port of the LAN's switch that is no member's.
  private static final int OUTSIDE = 2;

  /// A frame that the bond sent to the LAN.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Sent(long at, int member, byte[] bytes) {
    long source() {
      return mac(bytes, Ethernet.SOURCE);
    }

    boolean rarp() {
      return type(bytes) == Ethernet.TYPE_RARP;
    }
  }

  private record Key(int vlan, long mac) {}

  private record Place(int port, long at) {}

  final SimClock clock = new SimClock(1_000 * SECOND);
  final Switch hub;
  final Bond bond;
  final List<Sent> sent = new ArrayList<>();
  long ageingNanos = 300 * SECOND;

  /// Unicast frames from outside that the LAN's switch has flooded.
  int flooded;

  private final Pools pools;
  private final List<PipePort> members = new ArrayList<>();
  private final Map<Port, List<byte[]>> received = new HashMap<>();
  private final Map<Key, Place> places = new HashMap<>();
  private final Frame[] batch = new Frame[64];

  StationLab(Pools pools, BondConfig config) {
    this.pools = pools;
    hub = new Switch("sw", SwitchConfig.DEFAULT, clock);
    hub.carrier(LinkState.UP);
    bond = new Bond("b", hub, config, pools.control, clock, _ -> {});
    for (int i = 0; i < 2; i++) {
      members.add(new PipePort("m" + i, "p" + i, 256));
      members.get(i).carrier(new LinkState(true, 1000));
      bond.add(members.get(i), new MemberConfig("m" + i, 0x0200_0000_c000L + i, 0, 0));
    }
    pass(2 * SECOND);
    assertThat(bond.activeMember()).isEqualTo("m0");
  }

  /// A guest that may use VLANs; any source address unless `macs` are given.
  Port guest(String name, long... macs) {
    return hub.attach(name, SwitchPortConfig.guest(macs).trunk(true));
  }

  void send(Port guest, byte[] frame) {
    guest.send(new Frame[] {pools.frame(frame)}, 1);
    turn();
  }

  /// A machine of the LAN sends.
  void lan(byte[] frame) {
    forward(OUTSIDE, frame);
    turn();
  }

  /// What a guest has received since the last call.
  List<byte[]> received(Port guest) {
    List<byte[]> frames = received.remove(guest);
    return frames == null ? List.of() : frames;
  }

  /// Whether a frame from the LAN for `mac` reaches `guest`.
  boolean reaches(Port guest, int vlan, long mac) {
    received(guest);
    lan(tagged(vlan, Packets.numbered(mac, CLIENT, 0)));
    return received(guest).stream().anyMatch(frame -> mac(frame, 0) == mac);
  }

  /// The first member fails, and the LAN's switch does not notice: it is further away.
  void failOver() {
    sent.clear();
    received.clear();
    members.getFirst().carrier(LinkState.DOWN);
    turn();
  }

  /// Lets time pass as a worker does: it sleeps until the bond's deadline.
  void pass(long nanos) {
    long end = clock.nanos() + nanos;
    turn();
    while (clock.nanos() < end) {
      clock.advance(Math.clamp(bond.deadline(), clock.nanos() + 1, end) - clock.nanos());
      turn();
    }
  }

  private void turn() {
    bond.send(batch, hub.uplink().receive(batch, batch.length));
    hub.uplink().send(batch, bond.receive(batch, batch.length));
    for (int i = 0; i < members.size(); i++) {
      int member = i;
      take(
          members.get(i).far(),
          frame -> {
            sent.add(new Sent(clock.nanos(), member, frame));
            forward(member, frame);
          });
    }
    hub.uplink().send(batch, bond.receive(batch, batch.length));
    for (Port guest : hub.ports()) {
      take(guest, frame -> received.computeIfAbsent(guest, _ -> new ArrayList<>()).add(frame));
    }
  }

  /// Drops what the bond has sent on the first member; allocates nothing.
  void discardSent() {
    Frame.release(batch, 0, members.getFirst().far().receive(batch, batch.length));
  }

  private void take(Port port, Consumer<byte[]> each) {
    Frame[] one = new Frame[1];
    while (port.receive(one, 1) == 1) {
      byte[] bytes = one[0].toBytes();
      one[0].release();
      each.accept(bytes);
    }
  }

  private void forward(int from, byte[] frame) {
    places.put(new Key(vlan(frame), mac(frame, Ethernet.SOURCE)), new Place(from, clock.nanos()));
    Place place = places.get(new Key(vlan(frame), mac(frame, 0)));
    boolean known = place != null && clock.nanos() - place.at < ageingNanos;
    flooded += from == OUTSIDE && !known && !Ethernet.group(mac(frame, 0)) ? 1 : 0;
    for (int to = 0; to < members.size(); to++) {
      if (to != from && (!known || place.port == to) && members.get(to).link().up()) {
        members.get(to).far().send(new Frame[] {pools.frame(frame)}, 1);
      }
    }
  }

  void close() {
    bond.close();
    members.forEach(PipePort::drain);
  }

  static byte[] tagged(int vlan, byte[] frame) {
    return vlan == 0 ? frame : tagged(Ethernet.TYPE_VLAN, vlan, frame);
  }

  static byte[] tagged(int type, int vlan, byte[] frame) {
    return ByteBuffer.allocate(frame.length + 4)
        .put(frame, 0, 12)
        .putInt(type << 16 | vlan)
        .put(frame, 12, frame.length - 12)
        .array();
  }

  static long mac(byte[] frame, int at) {
    return ByteBuffer.wrap(frame).getLong(at) >>> 16;
  }

  static int vlan(byte[] frame) {
    return Ethernet.tag(Packets.type(frame)) ? ByteBuffer.wrap(frame).getShort(14) : 0;
  }

  /// The type behind any tag.
  static int type(byte[] frame) {
    return ByteBuffer.wrap(frame).getShort(vlan(frame) == 0 ? 12 : 16) & 0xffff;
  }
}
