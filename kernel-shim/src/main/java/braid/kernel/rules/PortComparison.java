package braid.kernel.rules;

import braid.kernel.LinuxException;
import braid.kernel.filter.PortPrograms;
import braid.kernel.jextract.Sys;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.CarriedRules;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.RuleEvents.Change;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Compares the uplinks of one protected bridge with their standby ports, in all that the node does
/// not copy to those ports itself: packet filters, tc filters, XDP and static FDB entries.
///
/// It keeps its findings, and reads again only what may have changed. An uplink that is gone counts
/// as it was last seen. What cannot be read is a difference, so nothing is thrown. One thread at a
/// time.
public final class PortComparison {
  /// An interface as it was last seen, whose `index` is not positive if it never was.
  public record Port(String name, int index, String kind) {
    /// That of a link.
    public static Port of(Link link) {
      return new Port(link.name(), link.index(), link.kind());
    }
  }

  /// An uplink and its standby port.
  ///
  /// @param bridge the index of their bridge
  public record Pair(int bridge, Port uplink, Port standby) {}

  /// What is compared.
  ///
  /// @param pairs those of the bridge itself, then those of its VLAN bridges
  /// @param below the interfaces that the frames of the first uplink also pass
  /// @param tags  see [CarriedRules#tags]; any number
  public record Subject(List<Pair> pairs, List<Port> below, List<Integer> tags) {
    private Stream<Port> ports() {
      return Stream.concat(
          pairs.stream().flatMap(pair -> Stream.of(pair.uplink, pair.standby)), below.stream());
    }

    /// Whether one of its interfaces has this index.
    public boolean has(int index) {
      return ports().anyMatch(port -> port.index == index);
    }
  }

  /// What a comparison has found.
  ///
  /// @param differences with distinct names
  /// @param carried     what a lease must add, so that there are no others
  public record Result(List<Difference> differences, CarriedRules carried) {}

  private final LegacyTables legacyTables = new LegacyTables();
  private final Map<Port, PortPrograms> programs = new HashMap<>();
  private final Map<Port, Boolean> staticEntries = new HashMap<>();
  private final Set<Change> due = EnumSet.allOf(Change.class);
  private Subject subject = new Subject(List.of(), List.of(), List.of());
  private List<PortIdentity.Pair> identities = List.of();
  private List<Port> withTcx = List.of();
  private NftComparison.Result nft = new NftComparison.Result(List.of(), List.of(), Set.of());

  /// Whether the last result depends on the elements of an nftables set of this name.
  public boolean uses(String set) {
    return nft.sets().contains(set);
  }

  /// Compares them now.
  ///
  /// @param changes  what the kernel has reported since the last call
  /// @param thorough false trusts a legacy table that has kept its size
  public Result update(Subject next, Set<Change> changes, boolean thorough) {
    due.addAll(changes);
    if (!next.equals(subject)) {
      subject = next;
      due.addAll(List.of(Change.NFTABLES, Change.INTERFACES));
      programs.keySet().retainAll(next.ports().toList());
      staticEntries.keySet().retainAll(next.ports().toList());
    }
    List<Difference> all = new ArrayList<>();
    try {
      readInterfaces();
    } catch (LinuxException e) {
      all.add(Difference.unreadable("interfaces", e));
    }
    List<PortIdentity.Pair> pairs =
        next.pairs.stream()
            .map(pair -> new PortIdentity.Pair(identity(pair.uplink), identity(pair.standby)))
            .toList();
    boolean otherPorts = !pairs.equals(identities);
    identities = pairs;
    try {
      readNftables(otherPorts);
    } catch (LinuxException e) {
      all.add(Difference.unreadable("nft", e));
    }
    all.addAll(nft.differences());
    all.addAll(legacyTables.compare(pairs, thorough || otherPorts));
    addInterfaces(all);
    Map<String, Difference> distinct = new LinkedHashMap<>();
    all.forEach(one -> distinct.putIfAbsent(one.name(), one));
    List<Integer> tags = next.tags.stream().limit(CarriedRules.TAGS_MAX).toList();
    return new Result(List.copyOf(distinct.values()), new CarriedRules(nft.copies(), tags));
  }

  private void readInterfaces() {
    // The kernel announces no tcx program, so it is asked each time.
    List<Port> tcx =
        subject.ports().filter(port -> port.index > 0 && PortPrograms.hasTcx(port.index)).toList();
    if (!tcx.equals(withTcx)) {
      withTcx = tcx;
      due.add(Change.INTERFACES);
    }
    if (!due.contains(Change.INTERFACES) && !due.contains(Change.STATIC_ENTRIES)) {
      return;
    }
    try (Netlink netlink = new Netlink()) {
      for (Port port : subject.ports().filter(port -> port.index > 0).toList()) {
        PortPrograms.of(netlink, port.index, port.name).ifPresent(it -> programs.put(port, it));
      }
      for (Pair pair : subject.pairs) {
        if (due.contains(Change.STATIC_ENTRIES) || !staticEntries.containsKey(pair.uplink)) {
          staticEntries.put(pair.uplink, hasStaticEntry(netlink, pair));
        }
      }
    }
    due.removeAll(List.of(Change.INTERFACES, Change.STATIC_ENTRIES));
  }

  private static boolean hasStaticEntry(Netlink netlink, Pair pair) {
    try {
      return pair.uplink.index > 0
          && new BridgeDatabase(netlink, pair.bridge).hasStaticEntry(pair.uplink.index);
    } catch (LinuxException e) {
      if (e.errno() == Sys.ENODEV()) {
        return false;
      }
      throw e;
    }
  }

  private void readNftables(boolean otherPorts) {
    if (otherPorts) {
      due.add(Change.NFTABLES);
    }
    if (due.contains(Change.NFTABLES)) {
      nft = NftComparison.of(identities, subject.below.stream().map(Port::name).toList());
      due.remove(Change.NFTABLES);
    }
  }

  private PortIdentity identity(Port port) {
    int group = Optional.ofNullable(programs.get(port)).map(PortPrograms::group).orElse(0);
    return new PortIdentity(port.name, port.index, port.kind, group);
  }

  private void addInterfaces(List<Difference> all) {
    for (Port port : subject.ports().toList()) {
      PortPrograms found = programs.get(port);
      if (found != null && found.tc()) {
        all.add(program("tc", port, "a tc filter that can drop, change or redirect frames"));
      }
      if (found != null && found.xdp()) {
        all.add(program("xdp", port, "an XDP program"));
      }
      if (staticEntries.getOrDefault(port, false)) {
        all.add(
            new Difference(
                "fdb/" + port.name,
                "the bridge has static FDB entries at " + port.name + ", which cannot follow",
                "Let it learn those addresses"));
      }
    }
    if (subject.tags.size() > CarriedRules.TAGS_MAX) {
      String uplink = subject.pairs.getFirst().uplink.name;
      all.add(
          new Difference(
              "vlan-devices/" + uplink,
              "%s has more than %d VLAN devices that do not fail over, whose frames would enter the bridge"
                  .formatted(uplink, CarriedRules.TAGS_MAX),
              "Use one VLAN-aware bridge"));
    }
  }

  private static Difference program(String kind, Port port, String what) {
    return new Difference(
        kind + "/" + port.name,
        port.name + " has " + what + ", which the other way to the LAN lacks",
        "Filter with nftables, or at the guests' ports");
  }
}
