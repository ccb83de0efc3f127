package braid.daemon.bond.offload;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.DeviceMember;
import braid.daemon.bond.LocalMember;
import braid.daemon.bond.MemberUnit;
import braid.daemon.bond.offload.Route.Branch;
import braid.daemon.bond.offload.Route.Hop;
import braid.daemon.config.GuestSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.kernel.LinuxException;
import braid.kernel.filter.Redirect.End;
import braid.kernel.net.Link;
import braid.ssi.BondMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Works out the [Route]s of the guests from their settings and the host's interfaces, and has
/// those interfaces prepared.
///
/// **Thread**: the control thread.
final class RouteFinder {
  private final HostSnapshot host;
  private final HostChanges changes;
  private final Map<String, Uplink> devices;
  private final List<Route> routes = new ArrayList<>();
  private final Map<GuestUnit, String> obstacles = new HashMap<>();

  /// @param devices of a front-end, by their names in its bond
  RouteFinder(HostSnapshot host, HostChanges changes, Map<String, Uplink> devices) {
    this.host = host;
    this.changes = changes;
    this.devices = devices;
  }

  /// The routes that were found.
  List<Route> routes() {
    return routes;
  }

  /// Why the other guests have none.
  Map<GuestUnit, String> obstacles() {
    return obstacles;
  }

  /// Finds the route of a `tap` guest, which uses either `bond` or `nic`.
  void add(GuestUnit guest, @Nullable BondUnit bond, @Nullable NicUnit nic) {
    Link tap = host.link(guest.spec().tap()).orElse(null);
    String obstacle = obstacle(guest.spec(), bond);
    if (!obstacle.isEmpty() || tap == null) {
      obstacles.put(
          guest, obstacle.isEmpty() ? "its interface is in another network namespace" : obstacle);
      return;
    }
    try {
      Map<String, Branch> branches =
          bond == null ? branches(guest, tap, nic) : branches(guest, tap, bond);
      int vlan = guest.spec().vlan();
      routes.add(
          new Route(guest, tap, vlan, guest.spec().antiSpoof() || vlan != 0, bond, branches));
    } catch (LinuxException e) {
      obstacles.put(guest, String.valueOf(e.getMessage()));
    }
  }

  private static String obstacle(GuestSpec spec, @Nullable BondUnit bond) {
    if (!spec.offload()) {
      return "it has 'offload: off'";
    }
    if (spec.rateMbps() > 0) {
      return "it has a 'rate'";
    }
    if (spec.drop() > 0) {
      return "it has 'drop'";
    }
    boolean oneMember = bond == null || bond.spec().settings().mode() == BondMode.ACTIVE_BACKUP;
    return oneMember ? "" : "its bond is not in mode active-backup";
  }

  private Map<String, Branch> branches(GuestUnit guest, Link tap, @Nullable NicUnit nic) {
    return Optional.ofNullable(nic)
        .flatMap(
            one -> branch(tap, one, List.of(new Hop(one.switchUsers().hub(), guest.endName()))))
        .map(branch -> Map.of(Route.ONLY, branch))
        .orElse(Map.of());
  }

  private Map<String, Branch> branches(GuestUnit guest, Link tap, BondUnit bond) {
    Hop first = new Hop(bond.switchUsers().hub(), guest.endName());
    Map<String, Branch> branches = new HashMap<>();
    for (MemberUnit member : bond.members()) {
      Uplink device = member instanceof DeviceMember ? devices.get(member.name()) : null;
      if (device != null) {
        branches.put(member.name(), branch(tap, device, List.of(first)));
      } else if (member instanceof LocalMember local) {
        Hop second = new Hop(local.nic().switchUsers().hub(), local.endName());
        branch(tap, local.nic(), List.of(first, second))
            .ifPresent(branch -> branches.put(member.name(), branch));
      }
    }
    return branches;
  }

  private Optional<Branch> branch(Link tap, NicUnit nic, List<Hop> hops) {
    return Uplink.of(nic, host.links()).map(uplink -> branch(tap, uplink, hops));
  }

  private Branch branch(Link tap, Uplink uplink, List<Hop> hops) {
    Link link = uplink.link();
    if (link.mtu() < tap.mtu()) {
      // A packet socket refuses a frame that is too long, and a redirect gives it to the driver.
      String why = "the MTU of %s is less than that of %s".formatted(link.name(), tap.name());
      return new Branch(uplink, hops, End.ingress(tap), why);
    }
    changes.mark(tap);
    changes.mark(link);
    boolean bridged = host.link(tap.master()).filter(it -> it.kind().equals("bridge")).isPresent();
    boolean direct = bridged || (!uplink.tap() && link.mac() == tap.mac());
    return new Branch(
        uplink, hops, direct ? End.ingress(tap) : End.egress(changes.veth(tap, host)), "");
  }
}
