package braid.daemon.wiring.pernic;

import braid.daemon.bond.BondUnit;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.PerNicSpec;
import braid.daemon.guest.DeviceUse;
import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.pernic.DeviceChoice.Substitute;
import braid.daemon.wiring.pernic.DeviceChoice.Use;
import braid.directory.NicLan;
import braid.port.Clock;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.MemberStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gathers the facts for the [DeviceChoice] of each per-NIC guest, and applies it.
///
/// An ordinary failover does not pass through here: the device of a failed NIC loses its link on
/// the worker, and the guest's bond takes another.
///
/// **Thread**: the control thread; [#states], [#state] and [#vlans] any.
public final class PerNicGuests {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// The VLANs of all per-NIC guests together get half of those that a NIC checks.
  private static final int VLANS_MAX = NicLan.VLANS_MAX / 2;

  /// A front-end is heard on its devices one after the other, at its start and after a takeover.
  private static final long FRONT_END_START_NANOS = Duration.ofSeconds(1).toNanos();

  /// What only the worker may read.
  ///
  /// @param members of each configured bond, the preferred ones first
  /// @param usable  the names of those whose dedicated bond has a link
  private record Seen(
      Map<GuestUnit, DeviceUse> devices,
      Map<BondUnit, List<MemberStatus>> members,
      Map<BondUnit, Set<String>> usable) {}

  private final NodeThreads threads;
  private final String node;
  private final DedicatedBonds dedicated;
  private final Function<String, BondUnit> bonds;

  /// Since when each guest's front-end is heard.
  private final Map<String, Long> heardSince = new HashMap<>();

  private volatile Map<String, PerNicState> states = Map.of();

  /// @param node  this node's name
  /// @param bonds gives the configured bond of a name
  public PerNicGuests(
      NodeThreads threads,
      String node,
      DedicatedBonds dedicated,
      Function<String, BondUnit> bonds) {
    this.threads = threads;
    this.node = node;
    this.dedicated = dedicated;
    this.bonds = bonds;
  }

  /// Those of all per-NIC guests, by name.
  public Collection<PerNicState> states() {
    return states.values();
  }

  /// That of the guest which has this device.
  public Optional<PerNicState> state(GuestUnit device) {
    return Optional.ofNullable(states.get(GuestUnit.guestName(device.spec())));
  }

  /// The VLANs to check for these guests. They take turns, so that each gets its first ones.
  public List<Integer> vlans() {
    List<List<Integer>> all = states().stream().map(PerNicState::vlans).toList();
    return IntStream.range(0, VLANS_MAX)
        .boxed()
        .flatMap(turn -> all.stream().filter(ids -> turn < ids.size()).map(ids -> ids.get(turn)))
        .distinct()
        .limit(VLANS_MAX)
        .toList();
  }

  /// Brings the devices in step with the NICs and with the machines.
  ///
  /// @param all          the node's guests
  /// @param missingVlans the checked VLANs that a NIC does not carry, by its name in the cluster
  public void follow(Collection<GuestUnit> all, Map<String, List<Integer>> missingVlans) {
    List<GuestUnit> devices =
        all.stream()
            .filter(unit -> !unit.dedicatedNic().isEmpty())
            .sorted(Comparator.comparingInt(unit -> unit.spec().perNic().device()))
            .toList();
    Map<String, PerNicState> next = new TreeMap<>();
    if (!devices.isEmpty()) {
      Seen seen = threads.call(() -> look(devices));
      devices.stream()
          .collect(Collectors.groupingBy(unit -> GuestUnit.guestName(unit.spec())))
          .forEach((guest, its) -> next.put(guest, follow(guest, its, seen, missingVlans)));
    }
    heardSince.keySet().retainAll(next.keySet());
    states = next;
  }

  private BondUnit parent(GuestUnit device) {
    return bonds.apply(device.spec().behind().name());
  }

  /// On the worker.
  private Seen look(List<GuestUnit> devices) {
    Seen seen = new Seen(new HashMap<>(), new HashMap<>(), new HashMap<>());
    for (GuestUnit device : devices) {
      seen.devices.put(device, device.use());
      seen.members.computeIfAbsent(parent(device), PerNicGuests::ranked);
      seen.usable.computeIfAbsent(parent(device), dedicated::usable);
    }
    return seen;
  }

  private static List<MemberStatus> ranked(BondUnit parent) {
    return parent.bond().members().stream()
        .sorted(
            Comparator.comparing((MemberStatus member) -> !member.active())
                .thenComparing(MemberStatus::fitness)
                .thenComparingInt(member -> -member.priority())
                .thenComparingInt(MemberStatus::distance))
        .toList();
  }

  private PerNicState follow(
      String guest, List<GuestUnit> units, Seen seen, Map<String, List<Integer>> missingVlans) {
    GuestSpec spec = units.getFirst().spec();
    BondUnit parent = parent(units.getFirst());
    Function<GuestUnit, DeviceUse> uses = unit -> seen.devices.getOrDefault(unit, DeviceUse.NONE);
    List<Integer> vlans =
        spec.vlan() != 0
            ? List.of(spec.vlan())
            : units.stream().flatMap(unit -> uses.apply(unit).vlans().stream()).distinct().toList();
    Map<String, DeviceChoice.Nic> nics = nics(parent, seen, vlans, missingVlans);
    boolean heard = units.stream().map(uses).anyMatch(DeviceUse::frontEnd);
    boolean started = frontEndStarted(guest, heard);
    boolean checks = units.stream().map(uses).anyMatch(DeviceUse::checks);
    units.forEach(unit -> unit.guestChecks(checks));
    List<DeviceChoice.Device> devices =
        units.stream().map(unit -> device(unit, uses.apply(unit), started)).toList();
    DeviceChoice choice = new DeviceChoice(devices, nics);

    // A transparent guest falls back to the kernel's NIC, which uses the whole bond.
    boolean transparent = spec.perNic().transparent();
    apply(parent, units, choice, transparent ? Optional.empty() : choice.substitute());

    Map<String, List<Integer>> usedLast = new TreeMap<>();
    nics.values().stream()
        .filter(nic -> choice.usedLast(nic.name()))
        .forEach(nic -> usedLast.put(nic.name(), nic.missing()));
    return new PerNicState(
        guest,
        parent.spec().name(),
        devices.stream().anyMatch(device -> device.use() == Use.READY),
        heard || transparent || devices.stream().filter(it -> it.use() != Use.ABSENT).count() == 1,
        vlans,
        choice.withoutDevice(),
        usedLast);
  }

  private Map<String, DeviceChoice.Nic> nics(
      BondUnit parent, Seen seen, List<Integer> vlans, Map<String, List<Integer>> missingVlans) {
    Map<String, DeviceChoice.Nic> nics = new LinkedHashMap<>();
    for (MemberStatus member : seen.members.getOrDefault(parent, List.of())) {
      String name = PerNicSpec.clusterName(node, member.name());
      nics.put(
          name,
          new DeviceChoice.Nic(
              name,
              seen.usable.getOrDefault(parent, Set.of()).contains(name),
              member.state() == MemberState.UP,
              missingVlans.getOrDefault(name, List.of()).stream()
                  .filter(vlans::contains)
                  .toList()));
    }
    return nics;
  }

  private boolean frontEndStarted(String guest, boolean heard) {
    if (!heard) {
      heardSince.remove(guest);
      return false;
    }
    long now = Clock.SYSTEM.nanos();
    return now - heardSince.computeIfAbsent(guest, _ -> now) >= FRONT_END_START_NANOS;
  }

  /// @param frontEnd the guest's front-end runs, so only the devices that it has taken count
  private static DeviceChoice.Device device(GuestUnit unit, DeviceUse use, boolean frontEnd) {
    Use how;
    if (use.ready() && (use.frontEnd() || !frontEnd)) {
      how = Use.READY;
    } else if (use.hungUp()) {
      how = Use.HUNG_UP;
    } else {
      // A front-end may be silent on a device that has no link.
      how = use.connected() && !(frontEnd && unit.showsLink()) ? Use.WAITING : Use.ABSENT;
    }
    return new DeviceChoice.Device(unit.spec().name(), unit.dedicatedNic(), unit.leadsTo(), how);
  }

  private void apply(
      BondUnit parent,
      List<GuestUnit> units,
      DeviceChoice choice,
      Optional<Substitute> substitute) {
    for (GuestUnit unit : units) {
      String nic =
          substitute
              .filter(it -> it.device().equals(unit.spec().name()))
              .map(Substitute::nic)
              .orElse(unit.dedicatedNic());
      if (!nic.equals(unit.leadsTo())) {
        unit.leadTo(nic, dedicated.open(parent, nic).switchUsers());
        if (nic.equals(unit.dedicatedNic())) {
          LOG.info("{}: leads to its own NIC {} again", unit, nic);
        } else {
          LOG.info("{}: leads to {}, because none of the guest's own NICs is as good", unit, nic);
        }
      }
      unit.withholdLink(choice.usedLast(nic));
    }
  }
}
