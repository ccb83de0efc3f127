package braid.daemon.state;

import braid.control.GuestPlan;
import braid.control.NodeEvent;
import braid.control.NodeView;
import braid.control.Provisioning;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.daemon.bond.localpath.LocalPaths;
import braid.daemon.bridge.RuleWatch;
import braid.daemon.bridge.VlanBridges;
import braid.daemon.config.BridgeSpec;
import braid.daemon.config.Field;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.BridgeCheck;
import braid.daemon.host.HostView;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.state.SavedState.Section;
import braid.daemon.wiring.Bonds;
import braid.daemon.wiring.Nics;
import braid.daemon.wiring.Wiring;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/// Carries out the commands whose changes are saved. Any thread; they run on the control thread.
public final class Provisioner implements Provisioning {
  private static final long POLL_NANOS = 100_000_000;

  private final NodeThreads threads;
  private final Wiring wiring;

  private final LayeredConfig config;
  private final long peersKnownAt = Clock.SYSTEM.nanos() + PATIENCE.toNanos();

  /// For a node that is starting.
  public Provisioner(NodeThreads threads, Wiring wiring, LayeredConfig config) {
    this.threads = threads;
    this.wiring = wiring;
    this.config = config;
  }

  @Override
  public boolean addGuest(String name, Map<String, String> given) {
    return threads.onRequest(() -> {
      Optional<GuestSpec> present =
          config.lasting().guest(name).or(() -> config.running().guest(name));
      Map<String, String> settings = guestSettings(name, viewOf(present), given);
      if (present.isEmpty()) {
        return saveGuest(
            name, settings, state -> state.decidedBy("add", name, SavedState.TRACKED_KEYS));
      }
      // The node has added these, so they are no difference.
      present
          .map(guest -> String.join("+", guest.perNic().nics()))
          .filter(nics -> !nics.isEmpty())
          .ifPresent(nics -> settings.putIfAbsent("devices", nics));
      if (!present.equals(Section.GUEST.apply(config.running(), name, settings).guest(name))) {
        refuseUnlessSaved(Section.GUEST, name);
        throw new RefusedException(
            Kind.CONFLICT,
            "guest " + name + " exists with other settings",
            "Change it with 'braid guests set'.");
      }
      return false;
    });
  }

  /// Repeating a command is no conflict, although `guest-config` or an earlier release has set
  /// `view` without being given it.
  private static Map<String, String> viewOf(Optional<GuestSpec> present) {
    return present.map(guest -> Map.of("view", guest.view().text())).orElse(Map.of());
  }

  @Override
  public GuestPlan planGuest(String name, Map<String, String> given, String interfaceName) {
    return threads.onRequest(() -> {
      Optional<GuestSpec> present = config.running().guest(name);
      Map<String, String> settings = guestSettings(name, viewOf(present), given);
      GuestSpec asked = planned(name, settings);
      String otherNetwork = inheritNetwork(asked, interfaceName, settings);
      if (asked.perNic().on()) {
        List<String> nics = config.deviceNics(present.orElse(asked));
        if (nics.isEmpty()) {
          throw new RefusedException(
              Kind.CONFLICT,
              asked.behind() + " has no member yet",
              "See 'braid status', and try again.");
        }
        settings.put("devices", String.join("+", nics));
      }
      GuestSpec guest = planned(name, settings);
      refuseUnlessSaved(Section.GUEST, name);
      if (present.isPresent() && !present.get().equals(guest)) {
        throw new RefusedException(
            Kind.CONFLICT,
            guest + " exists with other settings",
            "Shut down the machine that uses it, and run 'braid guests remove %s'."
                .formatted(name));
      }
      String node = config.running().node();
      return new GuestPlan(
          settings,
          guest.devices(node).stream()
              .map(each ->
                  new GuestPlan.Device(
                      each.name(),
                      each.socket().toString(),
                      MacAddresses.text(each.deviceMac(node))))
              .toList(),
          otherNetwork,
          unprotectedBridge(guest));
    });
  }

  @Override
  public Map<String, String> lookUpGuest(String socket) {
    return threads.onRequest(() -> GuestLookup.at(socket, config));
  }

  private String unprotectedBridge(GuestSpec guest) {
    return wiring.nics().stream()
        .filter(nic -> config.running().uses(guest, nic.spec()))
        .flatMap(nic -> LocalPaths.unprotectedBridge(nic).stream())
        .sorted()
        .findFirst()
        .orElse("");
  }

  private GuestSpec planned(String name, Map<String, String> settings) {
    return Section.GUEST.apply(config.running(), name, settings).guest(name).orElseThrow();
  }

  private boolean losesHost(String nic, Link link, HostSnapshot host) {
    return link.kind().equals("bridge")
        && host.addresses().stream()
            .anyMatch(address -> address.link() == link.index() && address.reachable())
        && config
            .running()
            .nic(nic)
            .filter(spec -> spec.kind() == NicSpec.Kind.PACKET && !spec.hostAccess())
            .isPresent();
  }

  private static int defaultPvid(Link bridge) {
    try (Netlink netlink = new Netlink()) {
      return LinkDetails.defaultPvid(netlink, bridge);
    }
  }

  /// Puts the VLANs and the MTU of a port on the host's interface into `settings`.
  ///
  /// @return see [GuestPlan#otherNetwork]
  private String inheritNetwork(
      GuestSpec guest, String interfaceName, Map<String, String> settings) {
    HostSnapshot host = threads.host().current();
    List<NicNetwork> networks =
        wiring.nics().stream()
            .map(NicUnit::spec)
            .filter(nic -> config.running().uses(guest, nic))
            .map(nic -> new NicNetwork(nic, host))
            .toList();
    Optional<Link> link = host.link(interfaceName);
    Optional<Link> filtering = link.filter(it -> host.details(it).vlanType() != 0);
    int own = guest.vlan() != 0 ? guest.vlan() : filtering.map(Provisioner::defaultPvid).orElse(0);
    if (filtering.isPresent()) {
      // The node's port may carry more VLANs, now or after 'braid protect'.
      settings.put("trunk", "off");
      if (own == 0) {
        return "that bridge gives its ports no VLAN";
      }
    }
    for (NicNetwork network : networks) {
      Optional<Integer> vlan = link.flatMap(it -> network.vlanFor(it, own));
      if (vlan.isPresent()) {
        settings.compute("vlan", (_, _) -> vlan.get() == 0 ? null : vlan.get().toString());
        if (vlan.get() != 0) {
          settings.remove("trunk");
        }
        settings.putIfAbsent("mtu", Integer.toString(link.orElseThrow().mtu()));
        return losesHost(network.nic().name(), link.orElseThrow(), host)
            ? "the guest would not reach this host there, because nic %s lacks 'host-access'"
                .formatted(network.nic().name())
            : "";
      }
    }
    List<String> entries = networks.stream().map(NicNetwork::entry).toList();
    if (entries.contains(interfaceName) && own != 0) {
      return "the node's port there and the uplink do not both carry VLAN %d in the same way. Protecting the bridge gives that port the uplink's VLANs"
          .formatted(own);
    }
    return guest.behind()
        + " uses "
        + (entries.isEmpty() ? "no NIC of this host" : String.join(", ", entries));
  }

  @Override
  public boolean setGuest(String name, Map<String, String> given) {
    return threads.onRequest(() -> {
      if (config.sectionOf(name) == Section.OVERRIDE
          && given.keySet().stream()
              .map(Field::canonical)
              .allMatch(key ->
                  GuestSpec.OVERRIDE_KEYS.contains(key) || GuestSpec.ADDRESS_KEYS.contains(key))) {
        return saveGuest(
            name, merged(config.saved().settings(Section.OVERRIDE, name), given), state -> state);
      }
      refuseUnlessSaved(Section.GUEST, name);
      List<String> known = List.copyOf(config.saved().names(Section.GUEST));
      if (!known.contains(name)) {
        throw new RefusedException(
            Kind.INVALID,
            "there is no guest '" + name + "'",
            Bonds.remedy(name, known, "added guest"));
      }
      List<String> keys = given.keySet().stream().map(Field::canonical).toList();
      return saveGuest(
          name,
          guestSettings(name, config.saved().settings(Section.GUEST, name), given),
          state -> state.decidedBy("set", name, keys));
    });
  }

  private boolean saveGuest(
      String name, Map<String, String> settings, UnaryOperator<SavedState> note) {
    GuestSpec next = config.withGuest(name, settings).guest(name).orElseThrow();
    if (!next.perNic().on()) {
      settings.remove("devices");
    } else {
      refuseOtherAddress(next);
      formerAddress(next).ifPresent(mac -> settings.put("mac", MacAddresses.text(mac)));
    }
    boolean changed = config.saveGuest(name, settings, note);
    config.running().guest(name).filter(saved -> saved.perNic().on()).ifPresent(config::addDevices);
    return changed;
  }

  /// The address that the stopped machine of a guest needs as `mac`, now that the guest becomes
  /// per-NIC and no longer learns it.
  private Optional<Long> formerAddress(GuestSpec next) {
    return wiring.guests().stream()
        .filter(unit -> next.mac() == 0 && unit.spec().name().equals(next.name()))
        .map(GuestUnit::formerAddress)
        .filter(mac -> mac != 0 && mac != next.deviceMac(config.running().node()))
        .findAny();
  }

  /// A per-NIC guest learns no address, so a running one that uses another would lose its network.
  private void refuseOtherAddress(GuestSpec next) {
    for (GuestUnit unit : wiring.guests()) {
      long used = unit.address();
      if (unit.spec().name().equals(next.name())
          && unit.spec().learns()
          && used != 0
          && used != next.deviceMac(config.running().node())) {
        throw new RefusedException(
            Kind.CONFLICT,
            next
                + " is running with the MAC "
                + MacAddresses.text(used)
                + ", which 'per-nic' would not allow",
            "Run 'braid guests set %s mac=%s', or shut it down first."
                .formatted(next.name(), MacAddresses.text(used)));
      }
    }
  }

  /// With the defaults written out, so that they do not change when a bond is added.
  private Map<String, String> guestSettings(
      String name, Map<String, String> before, Map<String, String> given) {
    Map<String, String> kept = new LinkedHashMap<>(before);
    for (Set<String> either : List.of(Set.of("bond", "nic"), Set.of("socket", "tap"))) {
      if (!Collections.disjoint(either, merged(Map.of(), given).keySet())) {
        kept.keySet().removeAll(either);
      }
    }
    Map<String, String> settings = merged(kept, given);
    if (settings.containsKey("pcap")) {
      // Operators must not write files with the node's rights.
      throw new RefusedException(
          Kind.INVALID, "'pcap' can be set only in the file", "See 'braid capture --help'.");
    }
    if (!settings.containsKey("tap")
        && !settings
            .computeIfAbsent("socket", _ -> AutoGuests.PACKAGED.sockets() + "/" + name + ".sock")
            .startsWith("/")) {
      throw new RefusedException(
          Kind.INVALID, "'socket' is a relative path", "Give an absolute one.");
    }
    NodeConfig node = config.lasting();
    if (!settings.containsKey("bond") && !settings.containsKey("nic")) {
      if (node.bonds().size() == 1) {
        settings.put("bond", node.bonds().getFirst().name());
      } else if (node.bonds().isEmpty() && node.nics().size() == 1) {
        settings.put("nic", node.nics().getFirst().name());
      }
    }
    return settings;
  }

  private static Map<String, String> merged(Map<String, String> before, Map<String, String> given) {
    Map<String, String> all = new LinkedHashMap<>(before);
    given.forEach((key, value) -> all.put(Field.canonical(key), value));
    all.values().removeIf(String::isEmpty);
    return all;
  }

  @Override
  public boolean removeGuest(String name) {
    return threads.onRequest(() -> remove(Section.GUEST, name, now -> now.withGuest(name, null)));
  }

  @Override
  public List<String> protect(String name, Map<String, String> given, boolean dryRun) {
    if (threads.onRequest(() -> config.running().bridge(name).isEmpty())) {
      Link uplink =
          threads.onRequest(() ->
              new BridgeCheck(name, HostView.withoutRoutes().links(), "bridge " + name).all());
      awaitSecondPath(name, uplink);
      refuseDifferences(name, given, uplink);
    }
    return threads.onRequest(() -> {
      Map<String, String> settings = merged(config.saved().settings(Section.BRIDGE, name), given);
      Optional<BridgeSpec> present = config.running().bridge(name);
      Optional<BridgeSpec> next =
          Section.BRIDGE.apply(config.running(), name, settings).bridge(name);
      if (present.isPresent() && (given.isEmpty() || present.equals(next))) {
        return List.of();
      }
      refuseUnlessSaved(Section.BRIDGE, name);
      List<String> steps =
          present.isPresent()
              ? List.of("change its settings, and save them in " + config.path())
              : steps(next.orElseThrow());
      if (!dryRun) {
        put(Section.BRIDGE, name, settings);
      }
      return steps;
    });
  }

  private List<String> steps(BridgeSpec bridge) {
    BridgeCheck check =
        new BridgeCheck(bridge.name(), HostView.withoutRoutes().links(), bridge.toString());
    Link port = check.uplink().orElseThrow(check::noUplink);
    String uplink = port.name();
    NicSpec nic = wiring.protection().configured(bridge).map(NicUnit::spec).orElse(bridge.nic());
    List<String> steps =
        new ArrayList<>(
            List.of(
                "watch and lend the uplink %s as %s, by the port %s"
                    .formatted(uplink, nic, nic.interfaceName()),
                "add the standby port " + bridge.standby() + ", closed while " + uplink + " works",
                "only during a failover, block "
                    + uplink
                    + " by the nftables table "
                    + BridgeLease.table(bridge.name())));
    steps.addAll(new VlanBridges(port, threads.host().current()).steps());
    steps.add("save that in " + config.path());
    return steps;
  }

  /// Reading a large rule set takes seconds, so the control thread does not do it.
  private void refuseDifferences(String name, Map<String, String> given, Link uplink) {
    BridgeSpec bridge =
        threads.onRequest(() ->
            Section.BRIDGE
                .apply(
                    config.running(),
                    name,
                    merged(config.saved().settings(Section.BRIDGE, name), given))
                .bridge(name)
                .orElseThrow());
    String refusal = RuleWatch.refusalBeforeProtection(bridge, uplink, threads.host().current());
    if (!refusal.isEmpty()) {
      throw new RefusedException(Kind.CONFLICT, refusal);
    }
  }

  private void awaitSecondPath(String bridge, Link uplink) {
    while (!threads.onRequest(() -> wiring.protection().hasSecondPath(bridge, uplink))) {
      boolean alone = config.running().directory() == null;
      if (alone || Clock.SYSTEM.nanos() >= peersKnownAt) {
        throw new RefusedException(
            Kind.CONFLICT,
            "bridge "
                + bridge
                + " would have no standby path: no other NIC can be reached without "
                + uplink.name(),
            alone
                ? "Join a cluster ('braid cluster --help'), or add a second NIC."
                : "Give the hosts a second link with private addresses, and see 'braid nics'.");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public boolean unprotect(String name) {
    return threads.onRequest(() -> remove(Section.BRIDGE, name, now -> now.withBridge(name, null)));
  }

  @Override
  public void addNic(NodeView.NicSpec nic) {
    String name = nic.name();
    boolean added =
        threads.onRequest(() -> {
          refuseUnlessSaved(Section.NIC, name);
          NodeConfig now = config.running();
          // One that was added without being saved is only saved.
          boolean same = now.nic(name).equals(Nics.added(now.nics(List.of()), nic).nic(name));
          return config.commit(
                  Section.NIC.subject(name),
                  config.saved().with(Section.NIC, name, nic.settings()),
                  same ? now : Nics.added(now, nic))
              && !same;
        });
    if (added) {
      threads.events().publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.ADDED));
    }
  }

  @Override
  public void removeNic(String name, boolean force) {
    boolean removed =
        threads.onRequest(() -> {
          if (!force) {
            Nics.refuseLast(threads, wiring, name);
          }
          return remove(Section.NIC, name, now -> Nics.removed(now, name));
        });
    if (removed) {
      threads.events().publish(new NodeEvent.NicChanged(name, NodeEvent.NicChange.REMOVED));
    }
  }

  @Override
  public void setOptions(String bond, Map<String, String> options) {
    threads.onRequest(() -> {
      NodeConfig next = Bonds.with(config.running(), bond, options);
      Map<String, String> applying = next.bond(bond).orElseThrow().texts();
      Map<String, String> settings = config.saved().settings(Section.BOND, bond);
      // Such as the options of another mode.
      settings
          .entrySet()
          .removeIf(
              option -> !option.getValue().isEmpty() && !applying.containsKey(option.getKey()));
      options.forEach((key, value) -> settings.put(Field.canonical(key), value));
      // Options that only repeat the file are forgotten, so that the file counts again.
      boolean asFile = config.file().bond(bond).equals(next.bond(bond));
      return config.commit(
          Section.BOND.subject(bond),
          asFile
              ? config.saved().without(Section.BOND, bond)
              : config.saved().with(Section.BOND, bond, settings),
          next);
    });
  }

  private boolean put(Section section, String name, Map<String, String> settings) {
    return config.commit(
        section.subject(name),
        config.saved().with(section, name, settings),
        section.apply(config.running(), name, settings));
  }

  private boolean remove(Section section, String name, UnaryOperator<NodeConfig> without) {
    refuseUnlessSaved(section, name);
    boolean known =
        config.saved().names(section).contains(name) || section.in(config.running(), name);
    return known
        && config.commit(
            section.subject(name),
            config.saved().without(section, name),
            without.apply(config.running()));
  }

  private boolean isDevice(String name) {
    return wiring.guests().stream()
        .map(GuestUnit::spec)
        .anyMatch(guest -> guest.name().equals(name) && guest.perNic().device() > 1);
  }

  /// Commands do not change what the file or a libvirt domain has.
  private void refuseUnlessSaved(Section section, String name) {
    if (section.in(config.file(), name)) {
      throw new RefusedException(
          Kind.CONFLICT,
          section.subject(name) + " is in the node's configuration",
          "Change it there, and reload.");
    }
    if (section == Section.GUEST && isDevice(name)) {
      throw new RefusedException(
          Kind.CONFLICT,
          name + " is a device of guest " + name.substring(0, name.indexOf(':')),
          "Change or remove that guest.");
    }
    if (section == Section.GUEST
        && section.in(config.running(), name)
        && !section.in(config.lasting(), name)) {
      throw new RefusedException(
          Kind.CONFLICT,
          section.subject(name) + " belongs to a libvirt domain, and goes with it",
          "Change the domain, or 'auto-guests'.");
    }
  }
}
