package braid.ssi.placement;

/// What has happened to a port since it was last opened. Counts are of periods.
final class Opening {
  /// The time, the bond's whole rate and the rate of the lender's own traffic when it opened.
  long at;

  long loadBefore;
  long lenderBefore;

  /// The capacity that was assumed for it then.
  long assumed;

  /// All large flows have left the active port, so its silence does not show that a flow has ended.
  boolean activeEmptied;

  /// The rate that it must reach if it does not slow the flows that have just moved to it; 0 once
  /// that is settled. Until then no other flow moves to it or from it.
  long expected;

  /// For how long it stays open if the bond does not need it.
  int credit;

  /// How often the bond has carried more than before, and how often the load has gone on.
  int gained;

  int loaded;

  /// For how long its lender has needed it, and its flows have been slower than they should be.
  int reclaimed;

  int lagging;

  /// A TCP connection on it had to repeat its handshake.
  boolean lostHandshake;

  /// The other ports are presumed full until this trial has a result.
  boolean retrial;

  void begin(PooledPort port, long load, long now) {
    retrial = false;
    at = now;
    loadBefore = load;
    assumed = port.assumed;
    lenderBefore = port.reported.own();
    activeEmptied = false;
    expected = 0;
    // The rates of the next two periods still show the former placement.
    credit = Placement.PATIENCE + 2;
    gained = 0;
    loaded = 0;
    reclaimed = 0;
    lagging = 0;
    lostHandshake = false;
  }

  /// Whether the bond as a whole has gained by it.
  boolean helped() {
    return gained >= Placement.PATIENCE;
  }

  /// Whether the bond has not gained although the load went on.
  boolean futile() {
    return !helped() && (loaded >= Placement.PATIENCE || lostHandshake);
  }
}
