package braid.sim.segment;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.beacon.BeaconFilter;
import braid.ssi.beacon.BeaconMonitor;
import braid.ssi.beacon.BeaconPeer;
import braid.ssi.beacon.BeaconReport;
import braid.ssi.beacon.BeaconSettings;
import braid.ssi.beacon.NicFacts;
import braid.ssi.monitor.ProbeBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;

/// A NIC with its real filter and monitor. It checks what the monitor sends: no other source
/// address than the interface's, and at most ten ARP requests in a second.
final class BeaconNic {
  private static final int ARP_PER_SECOND = 10;

  final String name;
  final BeaconNode node;
  final Jack jack;
  final BeaconFilter filter;

  /// Of its interface.
  int mtu = 1500;

  int gateway;
  String network = "";

  /// False for a node of a version without beacons.
  boolean beacons = true;

  /// Sees what the monitor sends.
  Consumer<byte[]> sniffer = _ -> {};

  private final SegmentWorld world;
  private final JackPort data;
  private final JackPort wire;
  private final Queue<Long> arpAt = new ArrayDeque<>();
  private final Frame[] batch = new Frame[8];
  private UUID key;
  private BeaconMonitor monitor;

  BeaconNic(SegmentWorld world, BeaconNode node, String name, Jack jack) {
    this.world = world;
    this.node = node;
    this.name = name;
    this.jack = jack;
    this.data = new JackPort(name, jack, world.frames, _ -> {});
    this.wire = new JackPort(name, jack, world.frames, frame -> send(frame.toBytes()));
    this.filter = new BeaconFilter(data);
    jack.station =
        frame ->
            (SwitchedLans.mac(frame, Ethernet.DESTINATION) == jack.mac ? wire : data)
                .arrived.add(frame);
    restart();
  }

  /// Its node starts again, with a new key and no evidence.
  void restart() {
    key = new UUID(world.random.nextLong(), world.random.nextLong());
    arpAt.clear();
    var parts =
        new BeaconMonitor.Parts(filter, wire, world.frames, new ProbeBudget(), key, _ -> false);
    monitor =
        new BeaconMonitor(parts, settings(List.of()), world.clock, world.random, world::changed);
    filter.monitor(monitor);
  }

  private BeaconSettings settings(List<BeaconPeer> peers) {
    return new BeaconSettings(jack.mac, mtu, 0, 0, gateway, peers, world.vlans);
  }

  private void send(byte[] frame) {
    SegmentWorld.require(
        SwitchedLans.mac(frame, Ethernet.SOURCE) == jack.mac, () -> name + " adds a source MAC");
    if (SwitchedLans.isArp(frame)) {
      long now = world.clock.nanos();
      arpAt.removeIf(at -> now - at > SegmentWorld.SECOND);
      arpAt.add(now);
      SegmentWorld.require(arpAt.size() <= ARP_PER_SECOND, () -> name + " sends too much ARP");
    }
    sniffer.accept(frame);
    world.lans.send(jack, frame);
  }

  void configure(List<BeaconPeer> peers) {
    monitor.configure(settings(beacons ? peers : List.of()));
  }

  BeaconReport report() {
    return monitor.report();
  }

  BeaconPeer asPeer() {
    return new BeaconPeer(jack.mac, key, jack.carrier, report().segment());
  }

  NicFacts facts() {
    return new NicFacts(name, jack.carrier, beacons, network, gateway, report());
  }

  void pump() {
    Frame.release(batch, 0, filter.receive(batch, batch.length));
    monitor.pump();
  }

  long deadline() {
    return monitor.arm() || data.arm() ? world.clock.nanos() : monitor.deadline();
  }
}
