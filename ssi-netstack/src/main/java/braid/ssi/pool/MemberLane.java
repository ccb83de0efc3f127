package braid.ssi.pool;

import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import org.jspecify.annotations.Nullable;

/// One member of a bond in one direction: its traffic, an estimate of its capacity, and the
/// results of its trials. Rates are bits per second, and times are nanoseconds.
public final class MemberLane {
  /// The share of a trusted speed that frames can use.
  private static final double USABLE = 0.95;

  /// From this share of its speed on, a port is nearly full.
  private static final double FULL = 0.8;

  /// A port is borrowed only while others use at most this share of it.
  private static final double OTHERS_MAX = 0.3;

  /// A lender needs its port when its own traffic has grown by this share of it.
  private static final double OWN_GROWTH = 0.05;

  /// A NIC counts the headers of all segments, so this share of our traffic seems to be its own.
  private static final double OVERHEAD = 0.06;

  private static final int NEEDED_PERIODS = 3;

  /// After this time in use, earlier failures no longer count. Without reports they still do,
  /// because only ever longer waits keep several bonds from displacing each other for ever.
  private static final long PROVEN_NANOS = 30_000_000_000L;

  private final Backoff backoff = new Backoff();
  private final int slot;
  private final boolean near;
  private boolean fit;
  private boolean ignored;
  private Basis basis = Basis.UNREPORTED;
  private long speed;
  private Rates port = Rates.NONE;
  private boolean waits;
  private long bytes;
  private long peak;
  private boolean peakStale;
  private boolean doubted;
  private long borrowedAt;
  private long ownBefore;
  private int needed;
  private Usage failure = Usage.NO_GAIN;

  /// The rate of the last period, and the mean of the last two.
  long latest;

  long rate;

  /// The rate that one byte of its demands stood for in the last period.
  double rateOfByte;

  /// How many demands it has, and how many of them are busy and steady.
  int placed;

  int busy;
  int steady;

  /// A busy demand may be slowed by this lane.
  boolean limiting;

  /// Within one step of a decision: it gives demands away, and it may take some.
  boolean gives;

  boolean takes;

  /// During a trial: the former rates of the demands that it took, and the sum of its own rates.
  long trialBefore;

  long trialSum;

  Usage usage = Usage.NOT_NEEDED;

  /// Makes the lane of a member.
  ///
  /// @param slot the member's number in its bond
  /// @param near the member is a NIC of this host
  public MemberLane(int slot, boolean near) {
    this.slot = slot;
    this.near = near;
  }

  /// Returns the member's number in its bond.
  public int slot() {
    return slot;
  }

  boolean near() {
    return near;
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
  /// @param rates       those of `load` in this lane's direction
  /// @param framesWait  frames of the bond have mostly had to wait for the port in this period
  public void report(PortLoad load, Rates rates, boolean framesWait) {
    basis = load.basis();
    speed = load.speedMbps() * 1_000_000L;
    port = rates;
    waits = framesWait;
  }

  /// Whether a busy demand uses it.
  public boolean carries() {
    return busy > 0;
  }

  /// Says why it is used or not, if its member is fit and not the active one.
  ///
  /// @param load the port's present load, which an idle bond has not reported here
  public Usage usage(PortLoad load) {
    return switch (load.basis()) {
      case THROUGH_OWN_PORT -> Usage.THROUGH_OWN_PORT;
      case ALIASES_REFUSED -> Usage.ALIASES_REFUSED;
      case UNREPORTED, PENDING, MEASURED -> ignored ? Usage.NOT_FOLLOWED : usage;
    };
  }

  boolean barred() {
    return !fit || ignored || basis == Basis.THROUGH_OWN_PORT || basis == Basis.ALIASES_REFUSED;
  }

  /// Ends a period. What exceeds the port's capacity is dropped later, and so does not count.
  void measure(long periodNanos) {
    rateOfByte = 8e9 / periodNanos;
    long offered = (long) (bytes * rateOfByte);
    long before = latest;
    latest = speed > 0 ? Math.min(offered, speed) : offered;
    if (waits && port.total() > 0) {
      latest = Math.min(latest, port.total());
    }
    rate = (before + latest) / 2;
    bytes = 0;
    rateOfByte *= offered == 0 ? 1 : (double) latest / offered;
  }

  void clearCounts() {
    placed = 0;
    busy = 0;
    steady = 0;
    limiting = false;
  }

  /// Counts a demand that uses it.
  void add(Demand demand) {
    placed++;
    busy += demand.busy() ? 1 : 0;
    steady += demand.steady() ? 1 : 0;
    limiting |= demand.busy() && !demand.limitsItself();
  }

  /// Brings its usage up to date with its demands. An unused lane keeps its reason under load.
  void describe(boolean loaded) {
    if (placed > 0) {
      usage = trialBefore > 0 ? Usage.ON_TRIAL : Usage.BORROWED;
    } else if (!loaded || usage == Usage.ON_TRIAL || usage == Usage.BORROWED) {
      usage = Usage.NOT_NEEDED;
    }
  }

  // Capacity

  /// Follows the highest rate that the port has reached.
  ///
  /// @param pooled some demand is not on the active member; otherwise the estimate begins again
  void trackPeak(boolean pooled) {
    peak = Math.max(pooled && !peakStale ? peak : 0, rate + port.others());
    peakStale = false;
    doubted = (pooled && doubted) || (waits && !nearlyFull());
  }

  /// Begins the estimate of an unreported port anew. Other bonds may have taken a part of it since
  /// its peak, and demands would otherwise keep returning to room that is not there.
  void doubtPeak() {
    peakStale = basis == Basis.UNREPORTED;
  }

  /// Its speed is known, and no frames have waited below it.
  boolean trusted() {
    return speed > 0 && !doubted;
  }

  long capacity() {
    return trusted() ? (long) (speed * USABLE) : peak;
  }

  private boolean nearlyFull() {
    return speed > 0 && rate + port.others() >= speed * FULL;
  }

  /// It is nearly full, or nothing shows that it is not.
  boolean mayBeFull() {
    return !trusted() || nearlyFull();
  }

  /// It would be nearly full even if other pooling bonds left it.
  boolean surelyFull() {
    return trusted() && rate + port.own() >= speed * FULL;
  }

  /// The bond may soon want to borrow.
  boolean filling() {
    return mayBeFull() || latest >= speed * FULL / 2;
  }

  /// The rate that the bond can have on its active member, which other pooling bonds give up.
  long roomAsActive() {
    return capacity() - port.own();
  }

  /// The rate that the bond can expect if it borrows this lane. A port of unknown speed is taken to
  /// be like the active member's.
  long room(MemberLane home) {
    return Math.min(expected(home) - port.others(), rate + port.pathRoom());
  }

  private long expected(MemberLane home) {
    return trusted() ? capacity() : home.capacity();
  }

  /// The mean rate of its busy demands.
  long share() {
    return rate / Math.max(1, busy);
  }

  // Borrowing

  /// Returns why it can take no demand now; null if it can.
  ///
  /// @param load the bond's whole rate in this direction
  @Nullable Usage obstacle(MemberLane home, long load, long now) {
    if (barred() || basis == Basis.PENDING) {
      return Usage.NOT_NEEDED;
    }
    if (port.others() - OVERHEAD * rate > OTHERS_MAX * expected(home)) {
      return Usage.BUSY;
    }
    if (backoff.waits(load, now)) {
      return failure;
    }
    return busy > 0 && saturated() ? Usage.BORROWED : null;
  }

  /// As far as can be told, the bond has all that it can get from this borrowed lane.
  boolean saturated() {
    return trusted() ? nearlyFull() : limiting;
  }

  /// Notes that it takes its first demand.
  void borrow(long now) {
    borrowedAt = now;
    ownBefore = port.own();
    needed = 0;
  }

  /// Whether its lender has needed it for some periods; to be called once in each. Without a busy
  /// demand it has not, because on an idle port of unknown speed any trickle looks like a need.
  boolean reclaimed() {
    long scale = speed > 0 ? speed : port.total();
    boolean grown = port.own() > ownBefore + OWN_GROWTH * scale + OVERHEAD * rate;
    needed = busy > 0 && grown && port.total() >= speed * FULL ? needed + 1 : 0;
    return needed >= NEEDED_PERIODS;
  }

  /// Keeps it from being borrowed for a while, and twice as long after each further failure.
  ///
  /// @param load the bond's whole rate in this direction
  void fail(Usage why, long load, long now) {
    if (basis != Basis.UNREPORTED && now - borrowedAt >= PROVEN_NANOS) {
      backoff.reset();
      borrowedAt = now;
    }
    if (!backoff.waits(load, now)) {
      backoff.fail(load, now);
    }
    failure = why;
    usage = why;
  }

  /// Notes that it has served a demand to its end, or until the members changed.
  void served() {
    backoff.reset();
  }
}
