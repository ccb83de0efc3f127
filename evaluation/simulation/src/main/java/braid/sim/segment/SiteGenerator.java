package braid.sim.segment;

import braid.sim.segment.Site.Address;
import braid.sim.segment.Site.Gateway;
import braid.sim.segment.Site.Host;
import braid.sim.segment.Site.Pc;
import braid.sim.segment.Site.Place;
import braid.sim.segment.SiteFault.Kind;
import braid.ssi.bond.Reselect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Makes a [Site] from a seed: two to five hosts, and one to three faults that overlap.
final class SiteGenerator {
  /// Each kind is in here as often as it is to be drawn. Those that take long to simulate are rare.
  private static final List<Kind> KINDS = kinds();

  private final RandomGenerator random;

  private SiteGenerator(long seed) {
    this.random = new SplittableRandom(seed);
  }

  private static List<Kind> kinds() {
    List<Kind> kinds = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      int weight =
          switch (kind) {
            case SILENT, REBOOT -> 8;
            case CABLE, GATEWAY_DOWN -> 5;
            case SATURATED, HOSTILE_GUEST, LATE_PROCESS, FLAPPING -> 1;
            case EARLY_PORT -> 0; // it is a variant of REBOOTING_SWITCH
            default -> 3;
          };
      kinds.addAll(Collections.nCopies(weight, kind));
    }
    return List.copyOf(kinds);
  }

  static Site site(long seed) {
    return new SiteGenerator(seed).generate(seed);
  }

  private boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  private Site generate(long seed) {
    boolean isolated = oneIn(12);
    boolean twoSwitches = oneIn(3);
    Place place = isolated || oneIn(2) ? Place.OUTSIDE : oneIn(3) ? Place.ABSENT : Place.GUEST;
    Gateway gateway = new Gateway(place, place != Place.ABSENT && oneIn(3));
    boolean bridges = !oneIn(6);
    List<Host> hosts = new ArrayList<>();
    for (int i = oneIn(3) ? 2 : random.nextInt(2, 6); i > 0; i--) {
      hosts.add(host(bridges, place, isolated, twoSwitches));
    }
    List<Pc> pcs = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      pcs.add(new Pc(twoSwitches && oneIn(2), oneIn(4)));
    }
    List<SiteFault> faults = new ArrayList<>();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      faults.add(fault(hosts.size(), pcs.size(), faults));
    }
    faults.sort(Comparator.comparingInt(SiteFault::atMillis));
    Reselect reselect = oneIn(12) ? Reselect.FAILURE : Reselect.ALWAYS;
    int directory = oneIn(4) ? random.nextInt(3, 60) : 2;
    boolean busy = oneIn(4);
    faults.replaceAll(fault -> vary(fault, hosts.size()));
    return new Site(hosts, gateway, pcs, isolated, busy, reselect, directory, faults, seed);
  }

  private SiteFault vary(SiteFault fault, int hosts) {
    return fault.kind() == Kind.REBOOTING_SWITCH && oneIn(4)
        ? new SiteFault(Kind.EARLY_PORT, random.nextInt(hosts), fault.amount(), fault.atMillis())
        : fault;
  }

  private Host host(boolean bridge, Place gateway, boolean isolated, boolean twoSwitches) {
    // Isolated hosts find each other's LAN only by their common gateway.
    Address address = !isolated && oneIn(6) ? Address.NONE : Address.STATIC;
    if (gateway != Place.ABSENT && oneIn(5)) {
      address = Address.DHCP;
    }
    return new Host(
        bridge,
        bridge && oneIn(2),
        address,
        twoSwitches && oneIn(2),
        !isolated && oneIn(15),
        bridge && !isolated && oneIn(20));
  }

  private SiteFault fault(int hosts, int pcs, List<SiteFault> earlier) {
    Kind kind = KINDS.get(random.nextInt(KINDS.size()));
    if (kind == Kind.PC_DOWN && pcs == 0) {
      kind = Kind.SILENT;
    }
    int target =
        switch (kind.target) {
          case HOST -> random.nextInt(hosts);
          case PC -> random.nextInt(pcs);
          case SWITCH -> oneIn(3) ? 1 : 0;
          case LAN -> 0;
        };
    int amount =
        switch (kind) {
          case CABLE_THEN_BLOCKED, REBOOTING_SWITCH -> random.nextInt(10, 55);
          case LOSS -> random.nextInt(5, 31);
          case FLAPPING -> random.nextInt(300, 3_000);
          case SATURATED -> random.nextInt(5, 80);
          case REBOOT -> random.nextInt(1, 30);
          case LATE_PROCESS -> random.nextInt(10, 130);
          default -> 0;
        };
    // Faults that begin almost together are the hardest to tell apart.
    int at =
        earlier.isEmpty()
            ? random.nextInt(1_000)
            : earlier.getFirst().atMillis() + random.nextInt(oneIn(2) ? 500 : 40_000);
    return new SiteFault(kind, target, amount, at);
  }
}
