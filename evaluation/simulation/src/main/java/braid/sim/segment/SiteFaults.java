package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;

import braid.port.Ethernet;
import braid.sim.segment.Site.Address;
import braid.sim.segment.SiteFault.Kind;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.beacon.BeaconSettings.Load;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Makes a site's faults happen. The state of each port is derived from all faults that are active,
/// so that they may overlap in any way.
final class SiteFaults {
  private static final long HOSTILE = 0x5254_0000_2000L;

  /// A queue takes this long to fill.
  private static final long FILL_NANOS = 200 * MS;

  /// With traffic, it begins this long before a change and lasts as long after it.
  private static final long TRAFFIC_NANOS = 1_500 * MS;

  private final SiteNetwork network;
  private final SegmentWorld world;
  private final Runnable changed;
  private final List<SiteFault> active;

  /// The active faults that are in their second phase, such as a blocked port after its cable.
  private final Set<SiteFault> secondPhase = new HashSet<>();

  private int traffic;

  /// @param changed called when the state of the network has changed, except by a port that flaps
  SiteFaults(SiteNetwork network, Runnable changed) {
    this.network = network;
    this.world = network.world;
    this.changed = changed;
    this.active = network.faults;
  }

  /// Schedules a fault, counted from `delay` after now.
  void schedule(SiteFault fault, long delay) {
    long start = delay + fault.atMillis() * MS;
    change(start, () -> active.add(fault));
    change(start + SiteFault.LASTS_NANOS, () -> active.remove(fault));
    switch (fault.kind()) {
      case CABLE_THEN_BLOCKED, REBOOTING_SWITCH, EARLY_PORT, REBOOT ->
          change(start + fault.amount() * SECOND, () -> secondPhase.add(fault));
      case FLAPPING -> repeat(fault, start, fault.amount() * MS, () -> flap(fault));
      case SATURATED -> repeat(fault, start, 20 * MS, () -> saturate(fault));
      case LATE_PROCESS ->
          repeat(
              fault,
              start,
              SECOND,
              () -> node(fault).stalledUntil = world.clock.nanos() + fault.amount() * MS);
      case HOSTILE_GUEST -> repeat(fault, start, 50 * MS, () -> attack(node(fault)));
      default -> {}
    }
  }

  private BeaconNode node(SiteFault fault) {
    return world.nodes.get(fault.target());
  }

  private void change(long after, Runnable change) {
    world.after(
        after,
        () -> {
          change.run();
          derive();
          changed.run();
        });
    if (network.site.busy()) {
      world.after(after - TRAFFIC_NANOS, () -> traffic(1));
      world.after(after + TRAFFIC_NANOS, () -> traffic(-1));
    }
  }

  private void traffic(int change) {
    traffic += change;
    world.busy = traffic > 0;
    world.nodes.forEach(this::deriveLoad);
    world.changed();
  }

  private void deriveLoad(BeaconNode node) {
    BeaconNic uplink = node.nics.getFirst();
    boolean carries = uplink.equals(node.via()) && (traffic > 0 || uplink.jack.queueNanos > 0);
    if (uplink.jack.inbound == null && uplink.jack.outbound == null) {
      uplink.load = carries ? Load.BUSY : Load.IDLE; // otherwise PortTraffic reports it
    }
  }

  private void repeat(SiteFault fault, long first, long period, Runnable action) {
    world.after(
        first,
        () -> {
          if (active.contains(fault)) {
            action.run();
            repeat(fault, period, period, action);
          }
        });
  }

  private void flap(SiteFault fault) {
    if (!secondPhase.remove(fault)) {
      secondPhase.add(fault);
    }
    derive();
  }

  /// A full queue drops a fifth of the frames.
  private void saturate(SiteFault fault) {
    BeaconNode node = node(fault);
    Jack jack = node.nics.getFirst().jack;
    long full = fault.amount() * MS;
    long before = jack.queueNanos;
    boolean used = node.nics.getFirst().equals(node.via());
    jack.queueNanos = used ? Math.min(full, before + full * 20 * MS / FILL_NANOS) : 0;
    jack.overflowPercent = jack.queueNanos == full ? 20 : 0;
    if ((before == 0) != (jack.queueNanos == 0)) {
      deriveLoad(node);
      node.follow();
    }
  }

  private void attack(BeaconNode node) {
    ArpResponder impostor = new ArpResponder(HOSTILE, SiteNetwork.GATEWAY, false);
    network.impostor = true;
    boolean claims = world.clock.nanos() / SECOND % 2 == 0;
    node.stations.removeIf(station -> station.mac() == HOSTILE);
    node.stations.add(claims ? impostor : new ArpResponder(HOSTILE, 0, false));
    if (claims) {
      network.broadcast(node, impostor.reply(Ethernet.BROADCAST));
    }
    long mac = HOSTILE + world.random.nextInt(1, 1 << 12);
    network.broadcast(
        node, new ArpResponder(mac, world.random.nextInt(), false).reply(Ethernet.BROADCAST));
  }

  private void derive() {
    for (Jack jack : world.lans.jacks()) {
      jack.carrier = true;
      jack.silent(false);
      jack.lossPercent = 0;
      jack.flaps = false;
    }
    world.lans.split = false;
    network.gatewayUp = true;
    Set<BeaconNode> off = new HashSet<>();
    for (SiteFault fault : active) {
      apply(fault, secondPhase.contains(fault), off);
    }
    applyFlapping();
    network.placeGateway();
    for (BeaconNode node : world.nodes) {
      BeaconNic uplink = node.nics.getFirst();
      if (!network.has(Kind.SATURATED, node)) {
        uplink.jack.queueNanos = 0;
        uplink.jack.overflowPercent = 0;
      }
      if (!network.has(Kind.HOSTILE_GUEST, node)) {
        node.stations.removeIf(station -> station.mac() == HOSTILE);
      }
      power(node, !off.contains(node));
      deriveLoad(node);
    }
    world.changed();
  }

  private void apply(SiteFault fault, boolean second, Set<BeaconNode> off) {
    switch (fault.kind()) {
      case CABLE -> port(fault).carrier = false;
      case CABLE_THEN_BLOCKED -> block(port(fault), second);
      case SILENT -> port(fault).silent(true);
      case SENDS_NOTHING -> port(fault).dropsOut = true;
      case RECEIVES_NOTHING -> port(fault).dropsIn = true;
      case LOSS -> port(fault).lossPercent = fault.amount();

      case REBOOT -> {
        if (!second) {
          off.add(node(fault));
          node(fault).nics.forEach(nic -> nic.jack.carrier = false);
        }
      }
      case HUNG_SWITCH, REBOOTING_SWITCH ->
          world.lans.jacks().stream()
              .filter(jack -> jack.secondSwitch == (fault.target() == 1))
              .forEach(jack -> block(jack, second || fault.kind() == Kind.HUNG_SWITCH));
      case EARLY_PORT -> rebootSwitch(port(fault), second);
      case SPLIT -> world.lans.split = true;
      case GATEWAY_DOWN -> {
        network.gatewayUp = false;
        if (network.gatewayJack != null) {
          network.gatewayJack.carrier = false;
        }
      }
      case PC_DOWN -> network.pcs.get(fault.target()).carrier = false;
      case FLAPPING, SATURATED, LATE_PROCESS, HOSTILE_GUEST -> {}
    }
  }

  /// A port that another fault has broken does not flap, so this comes after the others.
  private void applyFlapping() {
    for (SiteFault fault : active) {
      if (fault.kind() == Kind.FLAPPING) {
        Jack jack = port(fault);
        jack.flaps |= jack.works();
        if (secondPhase.contains(fault)) {
          jack.silent(true);
        }
      }
    }
  }

  private void rebootSwitch(Jack early, boolean booted) {
    for (Jack jack : world.lans.jacks()) {
      boolean forwards = booted && (jack.equals(early) || network.servers.containsValue(jack));
      if (jack.secondSwitch == early.secondSwitch && !forwards) {
        block(jack, booted);
      }
    }
  }

  private Jack port(SiteFault fault) {
    return node(fault).nics.getFirst().jack;
  }

  private static void block(Jack jack, boolean carrier) {
    jack.carrier &= carrier;
    jack.silent(true);
  }

  private void power(BeaconNode node, boolean on) {
    if (!on && node.running()) {
      node.stop();
    } else if (on && !node.running()) {
      node.gatewayMac = 0;
      network.configureAddress(node, network.host(node).address() == Address.STATIC);
      node.restart();
    }
  }
}
