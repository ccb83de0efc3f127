package braid.daemon.bond.localpath;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.LocalMember;
import braid.daemon.config.BridgeSpec;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.ControlFrames;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.port.Cable;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Keeps a [LocalPath] ready for each bond or NIC with a guest that keeps its carrier.
///
/// While a bond uses another host's NIC, its guests reach their own host over the LAN. That needs a
/// protected bridge, so this also finds the bridges for which `status` advises protection.
///
/// **Thread**: the control thread; [#advice] any.
public final class LocalPaths {
  /// @param guests the users of the switch that the guests are connected to
  private record Ends(SwitchUsers guests, NicUnit nic) {}

  private record Running(LocalPath path, ControlFrames frames) {}

  private final NodeThreads threads;
  private final Map<Ends, Running> paths = new HashMap<>();
  private volatile List<String> advice = List.of();

  /// Without a path so far.
  public LocalPaths(NodeThreads threads) {
    this.threads = threads;
  }

  /// The host's own bridge that a NIC has joined, if it is not protected.
  public static Optional<String> unprotectedBridge(NicUnit nic) {
    NicSpec spec = nic.spec();
    // The node makes the bridge of a NIC with a configured uplink itself.
    return Optional.ofNullable(spec.bridge())
        .filter(_ -> nic.bridge() == null && (spec.auto() || spec.uplink() == null));
  }

  /// Follows the wiring; once a second.
  ///
  /// @param bonds by name
  /// @param nics  by name
  public void follow(
      Collection<GuestUnit> guests, Map<String, BondUnit> bonds, Map<String, NicUnit> nics) {
    Set<GuestSpec.Behind> keeping = new HashSet<>();
    Set<GuestSpec.Behind> withMachines = new HashSet<>();
    for (GuestUnit guest : guests) {
      if (guest.spec().vhost() && guest.address() != 0) {
        withMachines.add(guest.spec().behind());
      }
      if (guest.keepsCarrier()) {
        keeping.add(guest.spec().behind());
      }
    }
    Set<Ends> wanted = new HashSet<>();
    Set<String> unprotected = new TreeSet<>();
    for (BondUnit bond : bonds.values()) {
      GuestSpec.Behind behind = new GuestSpec.Behind(true, bond.spec().name());
      if (keeping.contains(behind)) {
        bridgedNics(bond)
            .findFirst()
            .ifPresent(nic -> wanted.add(new Ends(bond.switchUsers(), nic)));
      }
      if (withMachines.contains(behind) && bond.members().size() > 1) {
        bridgedNics(bond).forEach(nic -> unprotectedBridge(nic).ifPresent(unprotected::add));
      }
    }
    nics.values().stream()
        .filter(nic -> keeping.contains(new GuestSpec.Behind(false, nic.spec().name())))
        .filter(LocalPaths::bridged)
        .forEach(nic -> wanted.add(new Ends(nic.switchUsers(), nic)));
    retain(wanted);
    advice = unprotected.stream().map(LocalPaths::adviceFor).toList();
  }

  /// A drained NIC that has a link would carry the frames to the LAN.
  private static boolean bridged(NicUnit nic) {
    return nic.spec().bridge() != null && !(nic.usage().draining() && nic.link().up());
  }

  /// The NIC on the bridge of the host's default route comes first.
  private static Stream<NicUnit> bridgedNics(BondUnit bond) {
    return bond.members().stream()
        .flatMap(
            member -> member instanceof LocalMember local ? Stream.of(local.nic()) : Stream.empty())
        .filter(LocalPaths::bridged)
        .sorted(
            Comparator.comparing((NicUnit nic) -> !nic.spec().auto())
                .thenComparing(nic -> nic.spec().name()));
  }

  private static String adviceFor(String bridge) {
    return "in a failover, guests cannot reach this host or the machines on %s. %s"
        .formatted(bridge, BridgeSpec.howToProtect(bridge));
  }

  private void retain(Set<Ends> wanted) {
    paths
        .entrySet()
        .removeIf(entry -> {
          if (wanted.contains(entry.getKey())) {
            return false;
          }
          LocalPath path = entry.getValue().path;
          threads.run(() -> {
            threads.worker().remove(path);
            path.close();
          });
          entry.getValue().frames.retire(threads);
          return true;
        });
    wanted.forEach(ends -> paths.computeIfAbsent(ends, this::start));
  }

  private Running start(Ends ends) {
    ControlFrames frames = ControlFrames.of(Cable.BATCH);
    LocalPath path =
        new LocalPath(
            ends.guests,
            ends.nic.switchUsers(),
            ends.nic.ports().capturePort(),
            frames.pool(),
            threads.clock());
    threads.run(() -> threads.worker().add(path));
    return new Running(path, frames);
  }

  /// Notes for `status`, a line each. They are no conditions, because nothing has failed.
  public List<String> advice() {
    return advice;
  }

  /// Removes all paths until the next [#follow]; before a bond or a NIC is removed.
  public void clear() {
    retain(Set.of());
  }
}
