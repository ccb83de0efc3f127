package braid.sim.segment;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.Bond;
import braid.ssi.BondConfig;
import braid.ssi.MemberConfig;
import braid.ssi.beacon.GatewayComparison;
import braid.ssi.beacon.HomeLan;
import braid.ssi.beacon.MemberRanking;
import braid.ssi.beacon.NicFacts;
import braid.ssi.monitor.Carrier;
import braid.ssi.wire.LocalAddresses;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A node with its NICs and a real bond of `*`. The fabric never fails here.
final class BeaconNode {
  private static final long GUEST = 0x5254_0000_0001L;
  private static final int CONTROL_FRAMES = 320;
  private static final int CONTROL_BYTES = 192;

  final String name;
  final List<BeaconNic> nics = new ArrayList<>();
  final Bond bond;
  final Map<String, MemberRanking.Verdict> verdicts = new LinkedHashMap<>();
  MemberRanking.Use use = MemberRanking.Use.ALL;
  int guestMtu = 1500;

  /// Its process gets no processor until then.
  long stalledUntil = Long.MIN_VALUE;

  /// How often the bond has changed its active member.
  int changes;

  private final SegmentWorld world;
  private final Map<String, BeaconNic> members = new LinkedHashMap<>();
  private final Frame[] batch = new Frame[1];
  private GatewayComparison gateways = new GatewayComparison();
  private HomeLan home = new HomeLan();

  BeaconNode(SegmentWorld world, String name) {
    this.world = world;
    this.name = name;
    long bytes = FramePool.bytesFor(CONTROL_FRAMES, CONTROL_BYTES);
    this.bond =
        new Bond(
            name,
            LocalAddresses.of(GUEST),
            BondConfig.DEFAULT.withMonitors(new Carrier()),
            new FramePool(Arena.ofAuto().allocate(bytes, 64), CONTROL_BYTES, 0),
            world.clock,
            _ -> changes++);
  }

  /// Adds a NIC on that LAN.
  BeaconNic nic(int lan) {
    BeaconNic nic = new BeaconNic(world, this, name + nics.size(), world.lans.plug(lan));
    nics.add(nic);
    world.nics.add(nic);
    return nic;
  }

  void restart() {
    nics.forEach(BeaconNic::restart);
    gateways = new GatewayComparison();
    home = new HomeLan();
  }

  BeaconNic active() {
    return Objects.requireNonNull(members.get(bond.activeMember()), name + " has no member");
  }

  /// Adds, removes and ranks the members as the daemon does.
  void follow(Map<BeaconNic, NicFacts> published) {
    gateways.update(published.values(), world.clock.nanos());
    Map<BeaconNic, NicFacts> map = new LinkedHashMap<>(published);
    map.replaceAll((_, facts) -> gateways.apply(facts));
    List<NicFacts> own = nics.stream().map(BeaconNic::facts).map(gateways::apply).toList();
    home.update(own, List.copyOf(map.values()), world.clock.nanos());
    MemberRanking ranking = new MemberRanking(home, use, guestMtu, world.vlans);
    List<NicFacts> seated = new ArrayList<>();
    map.forEach(
        (nic, facts) -> {
          if (!ranking.excludes(facts)) {
            seated.add(facts);
            seat(nic);
          } else if (members.remove(nic.name) != null) {
            bond.remove(nic.name);
          }
        });
    verdicts.clear();
    for (MemberRanking.Verdict verdict : ranking.rank(seated)) {
      verdicts.put(verdict.nic().name(), verdict);
      bond.standing(verdict.nic().name(), verdict.standing());
    }
  }

  private void seat(BeaconNic nic) {
    if (members.put(nic.name, nic) == null) {
      int distance = nics.contains(nic) ? 0 : 1;
      bond.add(
          new JackPort(nic.name, nic.jack, world.frames, _ -> {}),
          new MemberConfig(nic.name, nic.jack.mac + (1 << 16), 0, distance, false));
    }
  }

  /// Its guest sends a frame through the active member's NIC.
  void sendData() {
    BeaconNic nic = members.get(bond.activeMember());
    if (nic != null) {
      batch[0] = Objects.requireNonNull(world.frames.take());
      Ethernet.write(batch[0], Ethernet.SHORTEST_BYTES, GUEST + 1, GUEST, Ethernet.TYPE_IPV4);
      nic.filter.send(batch, 1);
    }
  }

  void pump() {
    if (world.clock.nanos() >= stalledUntil) {
      nics.forEach(BeaconNic::pump);
      bond.receive(batch, 0);
    }
  }

  long deadline() {
    long at = bond.deadline();
    for (BeaconNic nic : nics) {
      at = Math.min(at, nic.deadline());
    }
    return Math.max(at, stalledUntil);
  }
}
