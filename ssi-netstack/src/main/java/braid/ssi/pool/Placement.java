package braid.ssi.pool;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which member each demand of one direction uses.
///
/// The result depends only on the arguments of the calls so far: this class reads no clock, sends
/// nothing and allocates nothing. Rates are bits per second, and times are nanoseconds.
///
/// | a demand | when |
/// |---|---|
/// | leaves a lane | that may be full, and its share of another would be a fifth larger |
/// | returns at once | its lane is barred, its lender needs it, or its [Trial] fails |
/// | returns soon | it has ended, fits on the active member, or would be faster there |
///
/// NICs of this host are tried before lenders. Every move away is a trial, even if all speeds are
/// known, because the processors or the path may be the real limit.
public final class Placement {
  /// The time between two calls of [#decide].
  public static final long PERIOD_NANOS = 250_000_000;

  /// Below this rate a bond borrows nothing.
  private static final long LOAD_MIN = 1_000_000;

  /// A demand counts from this rate on, and from this fraction of the largest one's.
  private static final long DEMAND_MIN = 20_000;

  private static final int DEMAND_FRACTION = 20;

  /// Traffic below this fraction of the other direction's is taken for acknowledgements.
  private static final int REVERSE_FRACTION = 8;

  /// A move must raise the mean rate of a lane's demands by this factor, and its own by the next.
  private static final double GAIN = 1.2;

  private static final double OWN_GAIN = 1.1;

  /// A demand fits on the active member if that then has at most this share of its capacity in use.
  private static final double FITS = 0.7;

  /// A demand returns to an idle active member if it keeps this share of its rate there.
  private static final double KEPT = 0.85;

  /// Pooling is no longer of use if all lanes together carry less than this share of the rate that
  /// the active member has reached alone.
  private static final double OF_PEAK = 0.95;

  private static final int MOVES_MAX = 128;

  /// The rates of so many periods after a move still show the former placement.
  private static final int SETTLING_PERIODS = 1;

  private final List<MemberLane> lanes;
  private final Trial trial = new Trial();
  private Demand[] demands = {};
  private int count;
  private long now;
  private long load;
  private int placed;
  private int busy;
  private int settling;
  private boolean returnWanted;

  /// Makes a placement with all demands on the active member.
  ///
  /// @param lanes those of all members, as they are at any time
  public Placement(List<MemberLane> lanes) {
    this.lanes = lanes;
  }

  /// Ends a period: turns the counted bytes into rates.
  ///
  /// @param home the lane of the active member
  /// @param all  has the demands in its first `size` places
  public void measure(MemberLane home, Demand[] all, int size, long periodNanos, long time) {
    use(all, size, time);
    load = 0;
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      lane.measure(periodNanos);
      load += lane.rate;
    }
    long largest = 0;
    for (int i = 0; i < count; i++) {
      largest = Math.max(largest, demands[i].measure(laneOf(demands[i], home).rateOfByte));
    }
    for (int i = 0; i < count; i++) {
      demands[i].classify(Math.max(DEMAND_MIN, largest / DEMAND_FRACTION), now);
    }
    tally(home);
    for (int i = 0; i < lanes.size(); i++) {
      lanes.get(i).trackPeak(placed > 0);
    }
  }

  private void use(Demand[] all, int size, long time) {
    demands = all;
    count = size;
    now = time;
  }

  /// Returns the bond's whole rate, as last measured.
  public long load() {
    return load;
  }

  /// Whether some demand is not on the active member.
  public boolean pooled() {
    return placed > 0;
  }

  /// Whether the next decisions need the load of the active member's port.
  public boolean loaded() {
    return placed > 0 || 2 * load >= LOAD_MIN;
  }

  /// Whether they need the other ports' loads too.
  public boolean mayBorrow(MemberLane home) {
    return placed > 0 || (loaded() && home.filling());
  }

  /// Moves the demands that [#measure] has just seen.
  ///
  /// @param reverse the bond's rate in the other direction
  public void decide(MemberLane home, long reverse) {
    returnUnwanted(home);
    if (trial.running()) {
      followTrial(home);
    } else if (settling > 0) {
      settling--;
    } else if (!returnUnneeded(home) && !borrow(home, reverse)) {
      tally(home);
    }
  }

  /// Returns the demands of barred lanes at once, after a change of the members. A running trial
  /// ends without a verdict.
  ///
  /// @param home the lane of the active member; null returns all demands
  public void evict(@Nullable MemberLane home, Demand[] all, int size, long time) {
    use(all, size, time);
    for (int i = 0; i < count; i++) {
      MemberLane lane = demands[i].lane;
      if (lane != null && (home == null || lane == home || lane.barred())) {
        if (!demands[i].onTrial) {
          lane.served();
        }
        demands[i].moveTo(null, now);
      }
    }
    endTrial(false);
    settling = SETTLING_PERIODS;
    tally(home);
  }

  private static MemberLane laneOf(Demand demand, MemberLane home) {
    return demand.lane == null ? home : demand.lane;
  }

  /// Counts the demands of each lane.
  private void tally(@Nullable MemberLane home) {
    placed = 0;
    busy = 0;
    for (int i = 0; i < lanes.size(); i++) {
      lanes.get(i).clearCounts();
    }
    for (int i = 0; home != null && i < count; i++) {
      Demand demand = demands[i];
      laneOf(demand, home).add(demand);
      placed += demand.lane == null ? 0 : 1;
      busy += demand.busy() ? 1 : 0;
    }
    for (int i = 0; i < lanes.size(); i++) {
      lanes.get(i).describe(busy > 0);
    }
  }

  // Returning

  /// Returns the demands that have ended, and those of lanes that may no longer be used.
  private void returnUnwanted(MemberLane home) {
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      boolean reclaimed = lane != home && lane.placed > 0 && lane.reclaimed();
      if (reclaimed) {
        lane.fail(Usage.BUSY, load, now);
        lane.trialBefore = 0;
        settling = SETTLING_PERIODS;
      }
      lane.gives = reclaimed || lane.barred();
    }
    for (int i = 0; i < count; i++) {
      MemberLane lane = demands[i].lane;
      if (lane != null && lane.gives) {
        demands[i].moveTo(null, now);
      } else if (lane != null && demands[i].hasEnded(now)) {
        lane.served();
        trial.served();
        demands[i].moveTo(null, now);
      }
    }
    tally(home);
  }

  private void followTrial(MemberLane home) {
    if (busy == 0) {
      endTrial(false); // The load has ended, which says nothing about the lanes.
    } else if (trial.measure(lanes)) {
      trial.judge(lanes, now);
      endTrial(true);
    }
    tally(home);
  }

  private void endTrial(boolean judged) {
    for (int i = 0; i < count; i++) {
      Demand demand = demands[i];
      if (judged && demand.onTrial && demand.lane != null && demand.lane.trialBefore > 0) {
        demand.moveTo(null, now);
        settling = SETTLING_PERIODS;
      }
      demand.onTrial = false;
    }
    trial.end(lanes);
  }

  /// Returns busy demands that no longer gain, if that was so in the last period too.
  ///
  /// @return whether there are any
  private boolean returnUnneeded(MemberLane home) {
    Demand next = nextToReturn(home);
    boolean confirmed = returnWanted;
    returnWanted = next != null && !confirmed;
    if (next == null || !confirmed) {
      return next != null;
    }
    boolean emptied = false;
    for (int moves = 0; next != null && moves < MOVES_MAX; moves++) {
      MemberLane from = laneOf(next, home);
      // A demand that fills the active member again must not leave it again at once.
      boolean fills = !fits(next, home) && (home.busy > 0 || next.rate > home.roomAsActive());
      if (fills) {
        from.fail(Usage.NO_GAIN, load, now);
        home.doubtPeak();
      }
      from.busy--;
      emptied |= from.busy == 0;
      from.rate -= fills ? 0 : next.rate;
      home.busy++;
      home.rate += next.rate;
      next.moveTo(null, now);
      next = nextToReturn(home);
    }
    // While a lane keeps busy demands, a return only evens out the lanes, and the gain remains.
    if (emptied) {
      trial.returned(load, now);
    }
    settling = SETTLING_PERIODS;
    tally(home);
    return true;
  }

  /// Of the demands that should return, one from the most crowded lane; null if there is none.
  private @Nullable Demand nextToReturn(MemberLane home) {
    Demand best = null;
    for (int i = 0; i < count; i++) {
      Demand demand = demands[i];
      MemberLane lane = demand.lane;
      if (lane != null
          && demand.steady()
          && (best == null || lane.share() < laneOf(best, home).share())
          && shouldReturn(demand, lane, home)) {
        best = demand;
      }
    }
    return best;
  }

  private boolean shouldReturn(Demand demand, MemberLane lane, MemberLane home) {
    long room = home.roomAsActive();
    if (home.busy == 0 && (room >= KEPT * demand.rate || (busy == 1 && !home.trusted()))) {
      return true;
    }
    boolean faster =
        !demand.limitsItself()
            && room > GAIN * (home.busy + 1) * Math.max(lane.share(), demand.rate);
    return faster || (demand.hasStayed(now) && (fits(demand, home) || useless(home)));
  }

  private static boolean fits(Demand demand, MemberLane home) {
    return home.rate + demand.rate <= home.roomAsActive() - (1 - FITS) * home.capacity();
  }

  private boolean useless(MemberLane home) {
    return !home.trusted() && load <= OF_PEAK * home.roomAsActive();
  }

  // Borrowing

  /// Begins a trial if some demand would gain.
  private boolean borrow(MemberLane home, long reverse) {
    boolean loaded = load >= LOAD_MIN && (home.trusted() || load * REVERSE_FRACTION >= reverse);
    boolean wanted = false;
    for (int i = 0; i < lanes.size(); i++) {
      wanted |= loaded && crowded(lanes.get(i), home);
    }
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      Usage obstacle = wanted ? lane.obstacle(home, load, now) : Usage.NOT_NEEDED;
      obstacle = obstacle == null && trial.waits(load, now) ? Usage.NO_GAIN : obstacle;
      lane.takes = lane != home && obstacle == null;
      lane.usage = obstacle == null ? Usage.NOT_FASTER : obstacle;
    }
    if (!wanted || !(spread(home, true) || spread(home, false))) {
      return false;
    }
    trial.begin(home, load, now);
    tally(home);
    return true;
  }

  /// A lone demand leaves only an active member that is known to be full.
  private static boolean crowded(MemberLane lane, MemberLane home) {
    if (lane != home) {
      return lane.steady > 1 && lane.saturated();
    }
    return lane.steady > 1 ? lane.mayBeFull() : lane.steady == 1 && lane.surelyFull();
  }

  /// Moves demands to the near or the far lanes while they gain, and returns whether any did.
  private boolean spread(MemberLane home, boolean near) {
    for (int i = 0; i < lanes.size(); i++) {
      lanes.get(i).gives = crowded(lanes.get(i), home);
    }
    int moves = 0;
    for (MemberLane from = mostCrowded(); from != null && moves < MOVES_MAX; from = mostCrowded()) {
      MemberLane to = roomiest(from, home, near);
      long share = to == null ? 0 : to.room(home) / (to.busy + 1);
      Demand demand = share > GAIN * from.share() ? largest(from, home, share) : null;
      if (to == null || demand == null) {
        from.gives = false;
      } else {
        move(demand, from, to);
        from.gives = from.steady > 1;
        moves++;
      }
    }
    return moves > 0;
  }

  private @Nullable MemberLane mostCrowded() {
    MemberLane best = null;
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      best = lane.gives && (best == null || lane.share() < best.share()) ? lane : best;
    }
    return best;
  }

  /// The lane on which one more demand would get most; a lone demand needs a trusted one.
  private @Nullable MemberLane roomiest(MemberLane from, MemberLane home, boolean near) {
    MemberLane best = null;
    long most = 0;
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      long share = lane.room(home) / (lane.busy + 1);
      if (lane.takes
          && lane.near() == near
          && share > most
          && (from.steady > 1 || lane.trusted())) {
        best = lane;
        most = share;
      }
    }
    return best;
  }

  /// The largest demand of a lane that may move and would gain with this rate; null for none.
  private @Nullable Demand largest(MemberLane from, MemberLane home, long share) {
    Demand best = null;
    for (int i = 0; i < count; i++) {
      Demand demand = demands[i];
      if (laneOf(demand, home) == from
          && demand.mayMove(now)
          && demand.rate * OWN_GAIN < share
          && (best == null || demand.rate > best.rate)) {
        best = demand;
      }
    }
    return best;
  }

  private void move(Demand demand, MemberLane from, MemberLane to) {
    if (to.placed == 0) {
      to.borrow(now);
    }
    to.trialBefore += demand.rate + (to.trialBefore == 0 && to.busy > 0 ? to.rate : 0);
    to.placed++;
    to.busy++;
    from.busy--;
    from.steady--;
    demand.moveTo(to, now);
  }
}
