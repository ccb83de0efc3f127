package braid.sim.segment;

import braid.sim.segment.Site.Address;
import braid.sim.segment.Site.Gateway;
import braid.sim.segment.Site.Host;
import braid.sim.segment.Site.Pc;
import braid.sim.segment.SiteFault.Target;
import braid.ssi.bond.Reselect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Makes a failing [Site] as small and as plain as it can be while it still fails.
final class SiteShrinker {
  private SiteShrinker() {}

  static Site shrink(Site site, Predicate<Site> fails) {
    Site smallest = site;
    for (boolean shrunk = true; shrunk; ) {
      Site current = smallest;
      smallest =
          simpler(current).stream()
              .filter(next -> !next.equals(current) && fails.test(next))
              .findFirst()
              .orElse(current);
      shrunk = !smallest.equals(current);
    }
    return smallest;
  }

  private static List<Site> simpler(Site site) {
    List<Site> sites = new ArrayList<>();
    for (int i = 0; i < site.faults().size(); i++) {
      sites.add(site.with(without(site.faults(), i)));
    }
    for (int i = site.hosts().size() - 1; i >= 0 && site.hosts().size() > 2; i--) {
      Site fewer = site.with(without(site.hosts(), i), site.gateway(), site.pcs());
      sites.add(fewer.with(renumbered(site.faults(), Target.HOST, i)));
    }
    for (int i = 0; i < site.pcs().size(); i++) {
      Site fewer = site.with(site.hosts(), site.gateway(), without(site.pcs(), i));
      sites.add(fewer.with(renumbered(site.faults(), Target.PC, i)));
      sites.add(site.with(site.hosts(), site.gateway(), replaced(site.pcs(), i, Pc.PLAIN)));
    }
    for (int i = 0; i < site.hosts().size(); i++) {
      for (Host host : plainer(site.hosts().get(i))) {
        sites.add(site.with(replaced(site.hosts(), i, host), site.gateway(), site.pcs()));
      }
    }
    sites.add(site.with(site.hosts(), Gateway.PLAIN, site.pcs()));
    sites.add(site.with(site.hosts(), new Gateway(site.gateway().place(), false), site.pcs()));
    sites.add(site.with(false, site.busy(), site.reselect(), site.directoryMillis()));
    sites.add(site.with(site.isolated(), false, site.reselect(), site.directoryMillis()));
    sites.add(site.with(site.isolated(), site.busy(), Reselect.ALWAYS, site.directoryMillis()));
    sites.add(site.with(site.isolated(), site.busy(), site.reselect(), 2));
    return sites;
  }

  private static List<Host> plainer(Host it) {
    boolean bridge = it.bridge();
    return List.of(
        new Host(bridge, false, it.address(), it.secondSwitch(), it.secondNic(), it.firewall()),
        new Host(
            bridge, it.ownMac(), Address.STATIC, it.secondSwitch(), it.secondNic(), it.firewall()),
        new Host(bridge, it.ownMac(), it.address(), false, it.secondNic(), it.firewall()),
        new Host(bridge, it.ownMac(), it.address(), it.secondSwitch(), false, it.firewall()),
        new Host(bridge, it.ownMac(), it.address(), it.secondSwitch(), it.secondNic(), false));
  }

  /// The faults without those of a host or PC that has been removed.
  private static List<SiteFault> renumbered(List<SiteFault> faults, Target target, int removed) {
    return faults.stream()
        .filter(fault -> fault.kind().target != target || fault.target() != removed)
        .map(fault ->
            fault.kind().target == target && fault.target() > removed
                ? new SiteFault(fault.kind(), fault.target() - 1, fault.amount(), fault.atMillis())
                : fault)
        .toList();
  }

  private static <T> List<T> without(List<T> list, int index) {
    List<T> shorter = new ArrayList<>(list);
    shorter.remove(index);
    return shorter;
  }

  private static <T> List<T> replaced(List<T> list, int index, T item) {
    List<T> changed = new ArrayList<>(list);
    changed.set(index, item);
    return changed;
  }
}
