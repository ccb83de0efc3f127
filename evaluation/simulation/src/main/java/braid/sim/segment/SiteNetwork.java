package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.MS;
import static braid.sim.segment.SegmentWorld.SECOND;

import braid.port.Ethernet;
import braid.sim.segment.Site.Address;
import braid.sim.segment.Site.Place;
import braid.sim.segment.SiteFault.Kind;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.plan.StandbyCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A [Site] as nodes and switch ports in a [SegmentWorld], with what its hosts do by themselves:
/// they send ARP, get DHCP leases, and check their standby members.
final class SiteNetwork {
  static final int GATEWAY = 0x0a00_0001;

  /// How long the check with IP packets needs for a verdict.
  static final long CHECK_NANOS = 20 * SECOND;

  private static final long CHATTER_NANOS = 20 * SECOND;
  private static final long GATEWAY_GUEST = 0x5254_0000_1000L;
  private static final StandbyCheck BLOCKED =
      new StandbyCheck(StandbyCheck.Outcome.BLOCKED, "passes no IP packets");

  final Site site;
  final SegmentWorld world;
  final List<Jack> pcs = new ArrayList<>();

  /// The faults that are active.
  final List<SiteFault> faults = new ArrayList<>();

  /// The servers of [Kind#EARLY_PORT], by the host that talks to each.
  final Map<BeaconNode, Jack> servers = new HashMap<>();

  /// The port of a gateway that is outside.
  final @Nullable Jack gatewayJack;

  /// The gateway's power is on.
  boolean gatewayUp = true;

  /// A guest has claimed to be the gateway.
  boolean impostor;

  private final ArpResponder gatewayGuest;
  private final long[] checkedSince;

  SiteNetwork(Site site, SegmentWorld world) {
    this.site = site;
    this.world = world;
    this.checkedSince = new long[site.hosts().size()];
    world.directoryNanos = site.directoryMillis() * MS;
    Site.Gateway gateway = site.gateway();
    this.gatewayGuest = new ArpResponder(GATEWAY_GUEST, GATEWAY, gateway.strict());
    this.gatewayJack =
        gateway.place() == Place.OUTSIDE ? world.lans.host(0, GATEWAY, gateway.strict()) : null;
    site.hosts().forEach(this::addHost);
    for (Site.Pc pc : site.pcs()) {
      int address = GATEWAY + 200 + pcs.size();
      Jack jack = world.lans.host(0, address, pc.strict());
      jack.secondSwitch = pc.secondSwitch();
      pcs.add(jack);
      chatter(() -> world.lans.arp(jack, address, Ethernet.BROADCAST));
    }
    for (SiteFault fault : site.faults()) {
      if (fault.kind() == Kind.EARLY_PORT) {
        servers.computeIfAbsent(world.nodes.get(fault.target()), this::addServer);
      }
    }
    placeGateway();
    everySecond();
  }

  private Jack addServer(BeaconNode client) {
    Jack jack = world.lans.host(0, serverAddress(client));
    jack.secondSwitch = host(client).secondSwitch();
    return jack;
  }

  int serverAddress(BeaconNode client) {
    return GATEWAY + 220 + world.nodes.indexOf(client);
  }

  /// Whether a NIC's host exchanges packets with its server through that NIC.
  boolean talksToServer(BeaconNic nic) {
    Jack server = servers.get(nic.node);
    return server != null
        && nic.node.running()
        && nic.address != 0
        && !nic.borrowing()
        && reaches(nic.node, nic, server);
  }

  /// Whether a fault of this kind is active.
  boolean has(Kind kind) {
    for (SiteFault fault : faults) {
      if (fault.kind() == kind) {
        return true;
      }
    }
    return false;
  }

  /// Whether a fault of this kind is active at a host.
  boolean has(Kind kind, BeaconNode node) {
    for (SiteFault fault : faults) {
      if (fault.kind() == kind && world.nodes.get(fault.target()).equals(node)) {
        return true;
      }
    }
    return false;
  }

  private void addHost(Site.Host host) {
    int index = world.nodes.size();
    BeaconNode node = world.node();
    node.bridge = host.bridge();
    node.controlNanos = world.random.nextLong(100 * MS);
    node.config = node.config.withReselect(site.reselect());
    BeaconNic uplink = node.nic(0);
    uplink.jack.secondSwitch = host.secondSwitch();
    uplink.jack.isolated = site.isolated();
    // Beacons of a bridge come from its standby port, whatever the NIC's address is.
    uplink.hostMac =
        host.bridge() ? 0x0277_0000_0000L + (host.ownMac() ? 256 : 0) + index : uplink.jack.mac;
    if (host.secondNic()) {
      node.nic(0).jack.secondSwitch = !host.secondSwitch();
    }
    if (host.address() != Address.NONE) {
      configureAddress(node, true);
    }
    ArpResponder guest = new ArpResponder(0x5254_0000_0100L + index, GATEWAY + 100 + index, false);
    node.stations.add(guest);
    if (host.bridge()) {
      node.stations.add(new ArpResponder(uplink.hostMac, uplink.address, false));
    }
    chatter(() -> broadcast(node, guest.reply(Ethernet.BROADCAST)));
  }

  /// Gives a host its address and default route, or takes them.
  void configureAddress(BeaconNode node, boolean on) {
    BeaconNic uplink = node.nics.getFirst();
    uplink.address = on ? GATEWAY + 1 + world.nodes.indexOf(node) : 0;
    uplink.gateway = on && site.gateway().place() != Place.ABSENT ? GATEWAY : 0;
    node.follow();
  }

  /// Sends a broadcast of one of a node's guests.
  void broadcast(BeaconNode node, byte[] frame) {
    BeaconNic via = node.via();
    if (via != null) {
      via.forward(frame);
      node.nics.getFirst().overhear(frame);
    }
  }

  private void chatter(Runnable send) {
    repeat(SECOND + world.random.nextLong(SECOND), send);
  }

  private void repeat(long first, Runnable send) {
    world.after(
        first,
        () -> {
          send.run();
          repeat(CHATTER_NANOS, send);
        });
  }

  /// Starts or stops a gateway that is a guest.
  void placeGateway() {
    List<ArpResponder> stations = world.nodes.getFirst().stations;
    stations.remove(gatewayGuest);
    if (site.gateway().place() == Place.GUEST && gatewayUp) {
      stations.add(gatewayGuest);
    }
  }

  Site.Host host(BeaconNode node) {
    return site.hosts().get(world.nodes.indexOf(node));
  }

  /// The port by which the gateway is reached now; null if there is none.
  @Nullable Jack gatewayPort() {
    if (site.gateway().place() != Place.GUEST || !gatewayUp) {
      return gatewayUp ? gatewayJack : null;
    }
    BeaconNode holder = world.nodes.getFirst();
    BeaconNic via = holder.via();
    return via == null || blocks(holder, via) ? null : via.jack;
  }

  boolean gatewayWorks() {
    Jack port = gatewayPort();
    return port != null && port.steady();
  }

  /// Whether a NIC's host drops the traffic of `user`.
  boolean blocks(BeaconNode user, BeaconNic nic) {
    return !nic.node.equals(user)
        && (!nic.node.running() || nic.borrowing() || host(nic.node).firewall());
  }

  /// Whether a host's traffic through a NIC gets to a port of the LAN and back.
  boolean reaches(BeaconNode user, BeaconNic nic, Jack port) {
    boolean switched = nic.jack.works() && port.works() && world.lans.connects(nic.jack, port);
    return !blocks(user, nic) && (switched || port.equals(nic.jack));
  }

  boolean reachesGateway(BeaconNode user, BeaconNic nic) {
    boolean holds = user.has(GATEWAY_GUEST);
    Jack port = gatewayPort();
    return holds || (port != null && reaches(user, nic, port));
  }

  private void everySecond() {
    for (int i = 0; i < world.nodes.size(); i++) {
      BeaconNode node = world.nodes.get(i);
      BeaconNic via = node.via();
      BeaconNic uplink = node.nics.getFirst();
      BeaconNic hostsWay = node.bridge ? via : uplink;
      if (via != null && hostsWay != null && reachesGateway(node, hostsWay)) {
        if (uplink.address == 0 && host(node).address() == Address.DHCP) {
          configureAddress(node, true);
        }
        if (uplink.gateway != 0 && node.gatewayMac == 0) {
          node.gatewayMac = gatewayJack == null ? GATEWAY_GUEST : gatewayJack.mac;
          node.follow();
        }
      }
      List<Integer> contacts = talksToServer(uplink) ? List.of(serverAddress(node)) : List.of();
      if (!contacts.equals(uplink.contacts)) {
        uplink.contacts = contacts;
        node.follow();
      }
      checkStandbys(node, i);
    }
    world.after(SECOND, this::everySecond);
  }

  /// The check needs the host's own uplink, and keeps its results while that is broken.
  private void checkStandbys(BeaconNode node, int index) {
    long now = world.clock.nanos();
    if (!node.running() || !node.nics.getFirst().jack.works()) {
      checkedSince[index] = now;
    } else if (now - checkedSince[index] >= CHECK_NANOS) {
      for (BeaconNic nic : world.nics) {
        boolean firewall = !nic.node.equals(node) && host(nic.node).firewall();
        if (firewall && node.checks.put(nic.name, BLOCKED) == null) {
          node.replanSoon();
        }
      }
    }
  }
}
