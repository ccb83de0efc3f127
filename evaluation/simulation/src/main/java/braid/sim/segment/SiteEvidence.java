package braid.sim.segment;

import braid.sim.segment.Site.Address;
import braid.sim.segment.Site.Place;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.bond.Reselect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Knows the true state of a site, and from it what the nodes can be expected to find out. It never
/// asks a monitor or a plan.
final class SiteEvidence {
  private final SiteNetwork network;
  private final SegmentWorld world;

  /// The nodes that have restarted, and so have lost what they knew when the site had settled.
  private final Set<BeaconNode> restarted = new HashSet<>();

  /// The NICs that have restarted, and have since had no peer that knows the segment of the LAN.
  private final Set<BeaconNic> apart = new HashSet<>();

  /// A PC that has stopped answering a NIC is forgotten until it is heard again.
  private record Acquaintance(BeaconNic nic, Jack pc) {}

  private final Set<Acquaintance> forgotten = new HashSet<>();

  SiteEvidence(SiteNetwork network) {
    this.network = network;
    this.world = network.world;
  }

  /// Notes the present state; to be called after each change and each move.
  void update() {
    for (BeaconNic nic : world.nics) {
      if (!nic.node.running()) {
        restarted.add(nic.node);
        apart.add(nic);
      } else if (apart.contains(nic) && !apart.containsAll(peers(nic))) {
        apart.remove(nic);
      }
      for (int i = 0; i < network.pcs.size(); i++) {
        Jack pc = network.pcs.get(i);
        boolean answers = answers(nic, pc, network.site.pcs().get(i).strict());
        if (!nic.node.running() || (nic.jack.steady() && !answers) || nic.jack.disturbed()) {
          forgotten.add(new Acquaintance(nic, pc));
        }
      }
    }
  }

  /// Whether some NIC is as good as isolated, because it has not met the others since its boot.
  boolean anyApart() {
    return apart.stream().anyMatch(nic -> nic.node.running());
  }

  /// Whether a NIC's port forwards, and is on the gateway's side if the LAN is split.
  boolean works(BeaconNic nic) {
    return nic.jack.steady() && !(beyondSplit(nic) && gatewaySideKnown());
  }

  /// If no node can see the gateway, or a guest imitates it, neither side is the better one.
  boolean gatewaySideKnown() {
    if (network.gatewayJack != null) {
      return !network.impostor
          && world.nics.stream().anyMatch(nic -> nic.node.running() && gatewayAnswers(nic));
    }
    BeaconNode holder = world.nodes.getFirst();
    return !network.impostor
        && holder.nics.getFirst().equals(holder.via())
        && (holder.bridge || holder.nics.size() == 1)
        && witnessed(holder.active())
        && world.nodes.stream().anyMatch(node -> node.running() && node.gatewayMac != 0);
  }

  /// Whether a NIC would carry a host's traffic, once that NIC's own bridge is back on it.
  boolean couldCarry(BeaconNode user, BeaconNic nic) {
    boolean returns = !nic.borrowing() || network.site.reselect() == Reselect.ALWAYS;
    boolean lends = nic.node.running() && returns && !network.host(nic.node).firewall();
    return works(nic) && (nic.node.equals(user) || lends);
  }

  boolean carries(BeaconNode user, BeaconNic nic) {
    return works(nic) && !network.blocks(user, nic);
  }

  private boolean answers(BeaconNic nic, Jack host, boolean strict) {
    return nic.jack.steady()
        && host.works()
        && world.lans.connects(nic.jack, host)
        && (!strict || (nic.address != 0 && !nic.borrowing()));
  }

  private List<BeaconNic> peers(BeaconNic nic) {
    return world.nics.stream().filter(other -> arePeers(nic, other)).toList();
  }

  private boolean arePeers(BeaconNic nic, BeaconNic other) {
    return !other.equals(nic)
        && other.node.running()
        && other.jack.steady()
        && nic.jack.steady()
        && world.lans.connects(nic.jack, other.jack);
  }

  /// The ports of the witnesses that answer a NIC promptly and without loss. It has none while its
  /// own queue is full, or while it may be on the wrong side of a split.
  List<Jack> reliableWitnesses(BeaconNic nic) {
    if (nic.jack.queueNanos > 0
        || (world.lans.split && !(network.gatewayWorks() && gatewaySideKnown()))) {
      return List.of();
    }
    List<Jack> witnesses = knownPcs(nic);
    if (network.gatewayJack != null && gatewayAnswers(nic)) {
      witnesses.add(network.gatewayJack);
    }
    for (BeaconNic other : world.nics) {
      boolean stalls = network.has(SiteFault.Kind.LATE_PROCESS, other.node);
      if (arePeers(nic, other)
          && !other.jack.disturbed()
          && other.jack.queueNanos == 0
          && !stalls) {
        witnesses.add(other.jack);
      }
    }
    return witnesses;
  }

  /// Whether a split keeps a NIC from a gateway that works.
  boolean beyondSplit(BeaconNic nic) {
    Jack gateway = network.gatewayPort();
    return world.lans.split
        && gateway != null
        && gateway.steady()
        && gateway.secondSwitch != nic.jack.secondSwitch;
  }

  boolean hasPeer(BeaconNic nic) {
    return !peers(nic).isEmpty();
  }

  boolean gatewayAnswers(BeaconNic nic) {
    Jack gateway = network.gatewayJack;
    // A NIC without a route has heard of the gateway from its peers before the faults.
    boolean told =
        !restarted.contains(nic.node)
            && !network.site.isolated()
            && network.site.hosts().stream().anyMatch(host -> host.address() != Address.NONE);
    return gateway != null
        && (nic.gateway != 0 || told)
        && answers(nic, gateway, network.site.gateway().strict());
  }

  /// The PCs that a NIC has known since before the faults, and that answer it.
  List<Jack> knownPcs(BeaconNic nic) {
    List<Jack> known = new ArrayList<>();
    for (int i = 0; i < network.pcs.size(); i++) {
      Jack pc = network.pcs.get(i);
      if (answers(nic, pc, network.site.pcs().get(i).strict())
          && !forgotten.contains(new Acquaintance(nic, pc))) {
        known.add(pc);
      }
    }
    return known;
  }

  private boolean hasLanHost(BeaconNic nic) {
    return gatewayAnswers(nic)
        || !knownPcs(nic).isEmpty()
        || (nic.jack.steady() && network.talksToServer(nic));
  }

  /// Whether a host without a route has booted on one part of a split LAN, so that it knows of no
  /// other part.
  boolean looksWhole(BeaconNode node, BeaconNic via) {
    return via.node.equals(node)
        && via.jack.steady()
        && !works(via)
        && via.gateway == 0
        && apart.contains(via)
        && !node.bridge;
  }

  /// Whether something answers through a NIC.
  boolean witnessed(BeaconNic nic) {
    return nic.node.running() && (hasPeer(nic) || hasLanHost(nic));
  }

  /// Why a host cannot be expected to find a working path, if it cannot.
  Optional<Excuse> undecidable(BeaconNode node) {
    BeaconNic uplink = node.nics.getFirst();
    List<BeaconNic> good =
        world.nics.stream().filter(nic -> couldCarry(node, nic) && witnessed(nic)).toList();
    if (network.site.isolated()) {
      boolean decidable =
          good.stream().anyMatch(this::gatewayAnswers)
              && uplink.gateway != 0
              && (!uplink.jack.steady() || gatewayAnswers(uplink) || !restarted.contains(node));
      return decidable ? Optional.empty() : Optional.of(Excuse.ISOLATED_WITHOUT_GATEWAY);
    }
    boolean onlyCarriers = world.nics.stream().allMatch(nic -> !nic.jack.carrier || works(nic));
    if (good.isEmpty() && !(onlyCarriers && !world.lans.split)) {
      return Optional.of(Excuse.NO_WITNESS);
    }
    if (!works(uplink) && !good.isEmpty() && good.stream().noneMatch(nic -> sameLan(uplink, nic))) {
      return Optional.of(Excuse.UNKNOWN_LAN);
    }
    BeaconNic via = node.via();
    return via != null && unchecked(node, via)
        ? Optional.of(Excuse.UNCHECKED_LENDER)
        : Optional.empty();
  }

  /// Whether only a firewall that a host has not been able to check keeps a NIC from carrying its
  /// traffic.
  boolean unchecked(BeaconNode user, BeaconNic nic) {
    return !nic.node.equals(user)
        && network.host(nic.node).firewall()
        && works(nic)
        && !user.checks.containsKey(nic.name);
  }

  /// Whether anything shows that a broken uplink belongs to the LAN of a NIC that works.
  private boolean sameLan(BeaconNic uplink, BeaconNic nic) {
    boolean commonGateway = uplink.gateway != 0 && nic.gateway != 0 && gatewayAnswers(nic);
    boolean sameName = uplink.node.bridge && !uplink.jack.carrier && nic.hostMac != 0;
    if (uplink.jack.steady()) {
      // It is cut off. Only a gateway that has answered it before identifies the other side.
      return !apart.contains(uplink)
          && (!apart.contains(nic) || (commonGateway && !restarted.contains(uplink.node)));
    }
    boolean remembered = !apart.contains(uplink) && (!apart.contains(nic) || !uplink.jack.carrier);
    return remembered
        || (!restarted.contains(nic.node) && nic.hostMac != 0)
        || commonGateway
        || sameName;
  }

  /// Whether the loss at a NIC can be told from loss at a clean NIC that could replace it.
  boolean lossDecidable(BeaconNode user, BeaconNic lossy) {
    return world.nics.stream()
        .filter(nic -> nic.jack.lossPercent == 0 && couldCarry(user, nic) && witnessed(nic))
        .anyMatch(clean ->
            (peers(clean).stream().anyMatch(peer -> peer.jack.lossPercent == 0) && hasPeer(lossy))
                || (gatewayAnswers(clean)
                    && gatewayAnswers(lossy)
                    && network.site.gateway().place() == Place.OUTSIDE));
  }
}
