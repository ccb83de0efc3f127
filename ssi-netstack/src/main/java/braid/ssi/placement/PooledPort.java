package braid.ssi.placement;

import static braid.ssi.pool.PortLoad.FULL;
import static braid.ssi.pool.PortLoad.USABLE;

import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Flag;
import braid.ssi.pool.PortLoad.Rates;

/// The port of one member of a bond in one direction: its traffic, and what the bond can expect of
/// it.
public final class PooledPort {
  /// While no other port is open, the active one's peak shrinks by this factor in each period.
  private static final double FADING = 0.99;

  final Backoff backoff = new Backoff();
  final Opening opening = new Opening();
  final boolean near;
  private final int slot;
  private boolean fit;
  private boolean ignored;
  private boolean active;
  private boolean framesWait;
  private boolean doubted;
  private long speed;
  private long bytes;

  /// The rate of others, as reported or as a flag implies, and the part that competes with the bond.
  private long others;

  private long rivals;

  /// All traffic of the port: its mean over about a second, and the highest rate that has lasted.
  long mean;

  private long lasting;

  /// The higher of `lasting` and the present rate.
  private long peak;

  /// What `lasting` was before [#presumeFull]; 0 outside such a trial.
  private long beforeTrial;

  Basis basis = Basis.UNREPORTED;
  Rates reported = Rates.NONE;

  /// The bond's rate in the last period and in the last two, and the rate that one byte stood for.
  long latest;

  long rate;

  double rateOfByte;

  /// The rate of its largest flow, the sum of its flows' weights, and whether any of them is busy.
  long largest;

  double flows;
  boolean busy;

  /// It has got another flow since it was measured, so its unused capacity is spoken for.
  boolean claimed;

  /// The capacity that is assumed for it if its speed is not known.
  long assumed;

  /// It has proved slower than expected, so only the rate that it has reached since then counts.
  boolean slow;

  /// Flows may use it. This is never set for the active port.
  boolean open;

  /// For how many periods the bond has wanted to open it.
  int wanted;

  Usage usage = Usage.NOT_NEEDED;

  /// Makes the port of a member.
  ///
  /// @param slot the member's number in its bond
  /// @param near the member is a NIC of this host
  public PooledPort(int slot, boolean near) {
    this.slot = slot;
    this.near = near;
  }

  /// Returns the member's number in its bond.
  public int slot() {
    return slot;
  }

  /// Counts traffic of the bond.
  public void count(long moreBytes) {
    bytes += moreBytes;
  }

  /// Sets whether the member is among the fittest of its bond.
  public void fit(boolean on) {
    fit = on;
  }

  /// Sets whether clients ignore the aliases on this member.
  public void ignored(boolean on) {
    ignored = on;
  }

  /// Sets what is known of the port.
  ///
  /// @param rates  those of `load` in this direction
  /// @param waited frames of the bond have mostly had to wait for the port in this period
  public void report(PortLoad load, Rates rates, boolean waited) {
    basis = load.basis();
    speed = load.speedMbps() * 1_000_000L;
    reported = rates;
    framesWait = waited;
  }

  /// Whether it is open and has a flow.
  public boolean carries() {
    return open && Math.round(flows) > 0;
  }

  /// Says why it is used or not, if its member is fit and not the active one.
  ///
  /// @param load the port's present load, which an idle bond has not reported here
  public Usage usage(PortLoad load) {
    return switch (load.basis()) {
      case THROUGH_OWN_PORT -> Usage.THROUGH_OWN_PORT;
      case UNREPORTED, PENDING, MEASURED -> ignored ? Usage.NOT_FOLLOWED : usage;
    };
  }

  boolean barred() {
    return !fit || ignored || basis == Basis.THROUGH_OWN_PORT;
  }

  /// Ends a period. What exceeds the port's capacity is dropped later, and so does not count.
  ///
  /// @param pooled a port besides the active one is open
  void measure(long periodNanos, boolean isActive, boolean pooled) {
    active = isActive;
    rateOfByte = 8e9 / periodNanos;
    long offered = (long) (bytes * rateOfByte);
    long before = latest;
    latest = speed > 0 ? Math.min(offered, speed) : offered;
    if (framesWait && reported.total() > 0) {
      latest = Math.min(latest, reported.total());
    }
    rate = (before + latest) / 2;
    bytes = 0;
    rateOfByte *= offered == 0 ? 1 : (double) latest / offered;
    boolean crowded = reported.flags().contains(Flag.CROWDED);
    others = crowded ? Math.max(0, (long) (USABLE * speed) - rate) : reported.others();
    rivals = crowded ? others : reported.rivals(active);
    boolean inUse = active ? pooled : open;
    doubted = (inUse && doubted) || (framesWait && rate + others < FULL * speed);
    mean = smooth(mean, latest + others);
    double kept = inUse ? 1 : active && rate > 0 && !framesWait ? FADING : 0;
    lasting = Math.max((long) (kept * lasting), inUse ? mean : rate + others);
    peak = Math.max(lasting, rate + others);
  }

  /// Returns the next value of a mean over about four periods.
  static long smooth(long mean, long latest) {
    return (3 * mean + latest) / 4;
  }

  /// Takes its present rate for its capacity.
  void foundSlow() {
    slow = true;
    peak = rate + others;
    lasting = peak;
  }

  /// Takes its present rate for its capacity, until a trial of another port has tested that.
  void presumeFull() {
    beforeTrial = Math.max(1, lasting);
    peak = rate + others;
    lasting = mean;
  }

  /// Ends [#presumeFull].
  ///
  /// @param wasFull the bond has gained by the other port
  void endPresumption(boolean wasFull) {
    if (beforeTrial > 0 && wasFull) {
      doubted = true;
    } else {
      lasting = Math.max(lasting, beforeTrial);
      peak = Math.max(peak, lasting);
    }
    beforeTrial = 0;
  }

  /// Its speed is known, and neither waiting frames nor slow flows have contradicted that.
  boolean trusted() {
    return speed > 0 && !doubted && !slow && beforeTrial == 0;
  }

  long capacity() {
    return trusted() ? (long) (speed * USABLE) : active || slow ? peak : Math.max(peak, assumed);
  }

  /// The rate that the bond can expect here.
  long room() {
    return Math.min(capacity() - rivals, rate + reported.pathRoom());
  }

  /// The rate that the bond can surely have here.
  ///
  /// @param speedsHold nothing has contradicted the active port's speed
  long proven(boolean speedsHold) {
    return Math.min(room(), Math.max(peak - rivals, speedsHold && trusted() ? fullAt() : 0));
  }

  /// The bond's rate from which on the port is full.
  long fullAt() {
    return (long) (FULL * (room() + rivals)) - rivals;
  }

  boolean full() {
    return Math.max(latest, rate) >= fullAt();
  }

  /// The bond may soon want to borrow.
  boolean filling() {
    return !trusted() || 2 * latest >= fullAt();
  }

  boolean unsettled() {
    return open && opening.expected > 0;
  }

  /// Whether it has at most one large flow.
  boolean lone() {
    return Math.round(flows) <= 1;
  }

  /// The mean rate of its flows.
  long share() {
    return (long) (rate / Math.max(1, flows));
  }

  /// The rate that one more flow would get.
  long offer() {
    return Math.max(claimed ? 0 : room() - rate, (long) (room() / (flows + 1)));
  }

  /// Whether the lender's own traffic has grown since it opened, and finds it full.
  boolean neededByLender() {
    return reported.neededByLender(speed, rate, opening.lenderBefore);
  }
}
