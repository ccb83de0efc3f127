package braid.ssi.placement;

import static braid.ssi.placement.Placement.LINGER;

import java.util.List;

/// Keeps a wrong guess from being final. That a port in use has room may be such a guess. So while
/// large flows last, the closed ports get a trial all the same, ever more rarely, in which those in
/// use are presumed full. Only a bond that borrows nothing relies on its active port's trusted speed.
final class Retrials {
  /// For how many periods large flows must have shared a port, so that the usual rules go first.
  private static final int DELAY = 2 * LINGER;

  private final List<PooledPort> ports;
  private final Backoff backoff = new Backoff();
  private boolean running;

  /// Grows in each period in which large flows share a port, and shrinks in any other.
  private int largeFor;

  Retrials(List<PooledPort> ports) {
    this.ports = ports;
  }

  /// Ends a period, and returns whether it is time for a retrial.
  ///
  /// @param loaded the bond has enough traffic in this direction to borrow
  boolean due(boolean loaded, long load, long now) {
    boolean large = false;
    boolean open = false;
    boolean helped = false;
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      large |= loaded && port.busy && !port.lone();
      open |= port.open && port.opening.retrial;
      helped |= port.open && port.opening.retrial && port.opening.helped();
    }
    running = open && !helped;
    for (int i = 0; !running && i < ports.size(); i++) {
      ports.get(i).opening.retrial = false;
      ports.get(i).endPresumption(helped);
    }
    largeFor = Math.clamp(largeFor + (large ? 1 : -1), 0, DELAY);
    if (largeFor == 0) {
      backoff.clear();
    }
    return largeFor >= DELAY && !running && !backoff.waits(load, now);
  }

  /// A port has just closed because it was not needed.
  void postpone() {
    largeFor = Math.min(largeFor, 1);
  }

  /// Begins one for a port that is about to open, or adds that port to the one that has just begun.
  void begin(PooledPort tried, PooledPort active, long load, boolean stalled, long now) {
    tried.opening.retrial = true;
    backoff.fail(load, stalled, now);
    for (int i = 0; !running && i < ports.size(); i++) {
      if (ports.get(i) == active || ports.get(i).open) {
        ports.get(i).presumeFull();
      }
    }
    running = true;
  }
}
