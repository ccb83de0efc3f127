package braid.sim;

/// An all-knowing observer of each path of a guest's bond: whether frames can pass now, and since
/// when. So it knows what the bond must have found out by now.
final class PathOracle {
  /// For how long a process that does not run is excused.
  static final long HUNG = 150_000_000;

  /// For so long the far ends take into account how late this process was.
  private static final long REMEMBERED = 10_000_000_000L;

  private final World world;
  private final Vm guest;
  private final int home;
  private final long[] since = new long[Plan.NODES];
  private final boolean[] works = new boolean[Plan.NODES];

  /// The bond knows that it works, or has had the time to find out.
  private final boolean[] settled = new boolean[Plan.NODES];

  /// When threads of the far process were last seen without a processor.
  private final long[] idleAt = new long[Plan.NODES];

  private long troubledAt;
  private long awakeSince = -REMEMBERED;
  private long fastSince;

  PathOracle(World world, Vm guest) {
    this.world = world;
    this.guest = guest;
    this.home = world.guests().indexOf(guest);
  }

  /// Updates the state; to be called often.
  void look() {
    long now = world.time().now();
    for (SimNic nic : world.nicsOf(guest)) {
      boolean good = good(nic);
      int i = nic.index();
      if (good != works[i]) {
        works[i] = good;
        since[i] = now;
      }
      settled[i] = good && (settled[i] || since(nic) >= world.plan().convergence());
      if (nic.slow()) {
        fastSince = now;
      }
      Host far = world.process(i).host();
      if (far.paused() || far.starved()) {
        idleAt[i] = now;
      }
    }
    Host host = world.process(home).host();
    if (host.dead() || host.paused() || host.starved()) {
      awakeSince = now;
      troubledAt = host.starved() ? troubledAt : now;
    }
  }

  private boolean good(SimNic nic) {
    Host far = world.process(nic.index()).host();
    String here = Plan.node(home);
    return nic.carrier()
        && !nic.cable().deaf
        && !nic.cable().mute
        && !far.dead()
        && (!far.paused() || far.starved())
        && !world.network().blocked(here, far.name())
        && !world.network().blocked(far.name(), here);
  }

  /// Every member is in use: all working paths are known to the bond.
  void whole() {
    look();
    System.arraycopy(works, 0, settled, 0, works.length);
  }

  /// The path through `nic` works, but needs time to recover from an event.
  void doubt(int nic) {
    settled[nic] = false;
    since[nic] = world.time().now();
  }

  /// Some path works, and the bond must know it.
  boolean some() {
    return another(-1);
  }

  /// A path other than that through NIC `but` works, and the bond must know it.
  boolean another(int but) {
    for (SimNic nic : world.nicsOf(guest)) {
      if (nic.index() != but && settled[nic.index()]) {
        return true;
      }
    }
    return false;
  }

  Vm guest() {
    return guest;
  }

  /// The path through this NIC has been broken for longer. A process that does not run gets more
  /// time, because its kernel speaks for it; and so does this one if only the way out is broken,
  /// since the far end has to notice that.
  boolean brokenFor(SimNic nic, long nanos) {
    int i = nic.index();
    String here = Plan.node(home);
    String far = Plan.node(i);
    boolean oneWay = world.network().blocked(here, far) && !world.network().blocked(far, here);
    boolean excused = idleAt[i] > since[i] - HUNG || (oneWay && !awakeFor(REMEMBERED));
    return !works[i] && since(nic) > nanos + (excused ? HUNG : 0);
  }

  /// The path through this NIC worked all the time, at most without a processor for a while: the
  /// continuity check must never have failed it.
  boolean innocent(SimNic nic) {
    return settled[nic.index()] && world.time().now() - troubledAt >= world.plan().convergence();
  }

  private long since(SimNic nic) {
    return world.time().now() - since[nic.index()];
  }

  /// The guest's own node has run without a pause for so long.
  boolean awakeFor(long nanos) {
    return world.time().now() - awakeSince >= nanos;
  }

  /// No NIC has been slow for so long.
  boolean fastFor(long nanos) {
    return world.time().now() - fastSince >= nanos;
  }

  int home() {
    return home;
  }
}
