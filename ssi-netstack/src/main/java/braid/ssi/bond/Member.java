package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.GraceSource;
import braid.ssi.clients.RequestLimit;
import braid.ssi.lacp.LacpPort;
import braid.ssi.monitor.Mep;
import braid.ssi.monitor.TargetWatch;
import braid.ssi.placement.PooledPort;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One port of a bond and its state. The bond's worker only.
///
/// Results of the checks drive [MemberState], and the choice among members goes by [#fitness].
/// When a missing answer counts is decided by [braid.ssi.silence.Silence].
final class Member {
  private final MemberConfig config;
  private final int slot;
  private final MemberQueue out;
  private final Port port;
  private final long probeMac;
  private final Checks checks;
  private final PooledPort inward;
  private final PooledPort outward;
  private final RequestLimit requestLimit = new RequestLimit();
  private LoadSource loadSource = () -> PortLoad.UNREPORTED;
  private BondConfig.Health health;
  private MemberState state = MemberState.DOWN;
  private HoldDown hold;
  private LinkState link = LinkState.DOWN;

  private LanRank standing = LanRank.NORMAL;
  private boolean draining;
  private boolean leaving;
  private long leaveBy;
  private boolean inUse;
  private boolean failedInUse;
  private boolean gone;
  private @Nullable LacpPort lacp;
  private boolean local;
  private boolean silent;
  private long heldAt;
  private long notBefore = Long.MIN_VALUE;
  private long upSince;
  private long failures;
  private Reason lastReason = Reason.CARRIER;
  private long lastSilence;
  private long receivedAt = Long.MIN_VALUE;

  Member(
      int slot,
      Port port,
      GraceSource grace,
      MemberConfig config,
      BondConfig.Health health,
      long probeMac,
      BondCounters counters,
      FramePool pool,
      TargetWatch targets) {
    this.slot = slot;
    this.port = port;
    this.out = new MemberQueue(port, counters.dropFull);
    this.config = config;
    this.inward = new PooledPort(slot, config.distance() == 0);
    this.outward = new PooledPort(slot, config.distance() == 0);
    this.probeMac = probeMac;
    this.health = health;
    this.hold = HoldDown.none(health);
    this.checks = new Checks(port, grace, config, probeMac, counters, pool, targets);
    checks.watch(health);
  }

  /// Changes checks and hold times. A fit member stays fit until a new check has had its time.
  void reconfigure(BondConfig.Health next, long now) {
    boolean sameChecks =
        next.monitors().equals(health.monitors()) && next.idleNanos() == health.idleNanos();
    health = next;
    hold = hold.with(next);
    if (!sameChecks) {
      checks.rewatch(next, state != MemberState.DOWN, healthy(), now);
    }
  }

  void standing(LanRank next) {
    standing = next;
  }

  /// An operator drains it.
  boolean draining() {
    return draining;
  }

  void draining(boolean on, long now) {
    draining = on;
    leaveBy = now + BondLimits.LEAVE_NANOS;
  }

  /// See [Bond#leaving].
  ///
  /// @return whether that is a change
  boolean leaving(boolean on, long now) {
    if (leaving == on) {
      return false;
    }
    leaving = on;
    draining = on;
    leaveBy = now;
    if (on) {
      checks.down(now);
    } else {
      checks.rewatch(health, state != MemberState.DOWN, healthy(), now);
    }
    return true;
  }

  /// See [Bond#holdDown].
  void holdDown(long until) {
    notBefore = until;
  }

  /// It holds no frame of ours and will get none.
  ///
  /// @param gap silence after which no flow comes back to it
  boolean empty(long gap, long now) {
    boolean left = now >= leaveBy || now - out.lastSent() > gap;
    return !inUse && left && out.held() == 0 && port.pending() == 0;
  }

  /// A number that none of `members` has.
  static int freeSlot(List<Member> members) {
    long taken = 0;
    for (Member member : members) {
      taken |= 1L << member.slot;
    }
    return Long.numberOfTrailingZeros(~taken);
  }

  /// A number that no other member of the bond has, 0 to 63.
  int slot() {
    return slot;
  }

  MemberQueue out() {
    return out;
  }

  /// Its part in the pooling of what the hosts receive.
  PooledPort inward() {
    return inward;
  }

  /// Its part in the pooling of what they send.
  PooledPort outward() {
    return outward;
  }

  RequestLimit requestLimit() {
    return requestLimit;
  }

  LoadSource loadSource() {
    return loadSource;
  }

  void loadSource(LoadSource source) {
    loadSource = source;
  }

  /// It carries frames.
  boolean inUse() {
    return inUse;
  }

  void inUse(boolean on) {
    failedInUse |= inUse && !healthy();
    inUse = on;
  }

  /// It failed while it carried frames, and is healthy again; true once for each time.
  boolean recovered() {
    boolean back = failedInUse && healthy();
    failedInUse &= !back;
    return back;
  }

  /// A flow on it may stay until it has a gap.
  boolean keepsFlows(long now) {
    return inUse || (healthy() && (!draining || now < leaveBy));
  }

  /// Every check succeeds, and it is still in the bond.
  boolean healthy() {
    return !gone && judged().healthy();
  }

  /// It stopped carrying frames because it failed, and not for `otherwise`.
  boolean failed(Reason otherwise) {
    boolean told = otherwise == Reason.REMOVED || otherwise == Reason.MANUAL || healthy();
    return !told;
  }

  /// Its port belongs to this node.
  boolean near() {
    return config.distance() == 0;
  }

  boolean nearer(Member other) {
    return config.distance() < other.config.distance();
  }

  /// Its end of the link aggregation, null in other modes.
  @Nullable LacpPort lacp() {
    return lacp;
  }

  void lacp(@Nullable LacpPort end) {
    lacp = end;
  }

  String name() {
    return config.name();
  }

  MemberConfig config() {
    return config;
  }

  Port port() {
    return port;
  }

  long probeMac() {
    return probeMac;
  }

  MemberState state() {
    return state;
  }

  /// Why it was last found unhealthy.
  Reason lastReason() {
    return lastReason;
  }

  /// Silence on the path when it was last found unhealthy.
  long lastSilence() {
    return lastSilence;
  }

  /// Its port gave `got` frames, with room for `room`.
  void received(int got, int room, long now) {
    receivedAt = got > 0 ? now : receivedAt;
    checks.received(got, room, now);
    LacpPort end = lacp;
    if (end != null) {
      end.drained(got < room);
    }
  }

  /// No frame has passed it since `time`, and it holds none.
  boolean idleSince(long time) {
    return receivedAt < time && out.lastSent() < time && out.held() == 0 && port.pending() == 0;
  }

  /// Carrier or speed have changed since it was last judged: a field read and a compare.
  boolean linkChanged() {
    return !port.link().equals(link);
  }

  /// A member of another bond found the target lost, or back again.
  boolean targetChanged() {
    return checked() && checks.targetChanged();
  }

  private boolean checked() {
    return state != MemberState.DOWN && !leaving;
  }

  /// Its checks beyond the carrier.
  Checks checks() {
    return checks;
  }

  /// A turn begins, `gap` after the one before; `stall` of that time is not counted.
  void beginTurn(long gap, long stall, long now) {
    checks.beginTurn(gap, stall, now);
    heldAt += stall;
  }

  /// Judges the member and moves its state.
  ///
  /// @param company another member is up
  /// @param traffic when the bond last carried a frame
  void judge(boolean company, long traffic, long now) {
    link = port.link();
    if (!link.up()) {
      checks.down(now);
      unhealthy(Reason.CARRIER, 0);
      local = false;
      move(MemberState.Event.CARRIER_LOST, now);
      return;
    }
    if (leaving) {
      return;
    }
    if (state == MemberState.DOWN) {
      checks.up(now);
      move(MemberState.Event.CARRIER_FOUND, now);
    }
    local = continuity(now);
    checks.pace(local, traffic, now);
    boolean healthy = target(now) && local && beacons();
    if (state == MemberState.PROBING && company) {
      hold = hold.newcomer();
    }
    move(healthy ? MemberState.Event.HEALTHY : MemberState.Event.UNHEALTHY, now);
    if (state == MemberState.HOLDING && now >= eligibleAt()) {
      move(MemberState.Event.HELD, now);
    }
  }

  private long eligibleAt() {
    return Math.max(notBefore, heldAt + checks.delayNanos());
  }

  private boolean continuity(long now) {
    long silence = checks.silence(now);
    Mep.Verdict verdict = checks.continuity(now);
    silent = verdict == Mep.Verdict.LOST || verdict == Mep.Verdict.REMOTE_DEFECT;
    return switch (verdict) {
      case HEALTHY -> true;
      case UNHEARD, LOST -> unhealthy(Reason.CONTINUITY, silence);
      case REMOTE_DEFECT -> unhealthy(Reason.REMOTE_DEFECT, 0);
      case PEER_DOWN -> unhealthy(Reason.UPLINK_DOWN, 0);
    };
  }

  private boolean target(long now) {
    long silence = checks.targetSilence(now);
    return checks.target(now) || (local && unhealthy(Reason.TARGET, silence));
  }

  private boolean beacons() {
    if (standing == LanRank.LOSSY) {
      return unhealthy(Reason.LOSS, 0);
    }
    return standing != LanRank.SILENT || unhealthy(Reason.BEACONS, 0);
  }

  private boolean unhealthy(Reason reason, long silence) {
    // Only the first reason counts: later ones matter only if the member was still usable.
    boolean healthy = state == MemberState.UP || state == MemberState.HOLDING;
    if (healthy || (local && reason != Reason.TARGET)) {
      lastReason = reason;
      lastSilence = silence;
    }
    return false;
  }

  private void move(MemberState.Event event, long now) {
    MemberState from = state;
    state = from.on(event);
    if (state == from) {
      return;
    }
    if (from == MemberState.UP) {
      failures++;
      hold = hold.afterFailure(now - upSince);
    }
    if (state == MemberState.HOLDING) {
      heldAt = now + hold.nanos();
    } else if (state == MemberState.UP) {
      upSince = now;
    }
  }

  /// How fit it is for use.
  Fitness fitness() {
    Fitness judged = judged();
    if (!draining) {
      return standing == LanRank.LAST && judged.healthy() ? Fitness.LAST : judged;
    }
    return switch (judged) {
      case UP, HOLDING -> Fitness.DRAINING;
      case DOUBTFUL -> Fitness.DRAINING_DOUBTFUL;
      default -> Fitness.DEAD;
    };
  }

  private Fitness judged() {
    return switch (state) {
      case UP -> Fitness.UP;
      case HOLDING -> Fitness.HOLDING;
      case PROBING -> local ? Fitness.DOUBTFUL : silent ? Fitness.SILENT : Fitness.DEAD;
      case DOWN -> Fitness.DEAD;
    };
  }

  /// Sends the probes that are due.
  ///
  /// @param aggregation with the LACP frames that are due
  /// @param sharers     see [Election#sharers]
  void probe(Aggregation aggregation, int sharers, long now) {
    checks.trial(state == MemberState.HOLDING && !inUse && !draining, sharers, now);
    if (state == MemberState.DOWN) {
      return;
    }
    if (aggregation.due(this, now)) {
      Frame frame = checks.take();
      aggregation.write(this, frame, now);
      if (frame != null) {
        checks.give(frame);
      }
    }
    if (!leaving) {
      checks.probe(now);
    }
  }

  /// When [#judge] or [#probe] has something to do with no frame coming.
  long deadline(long now) {
    if (!checked()) {
      return Long.MAX_VALUE;
    }
    long at = state == MemberState.HOLDING ? eligibleAt() : Long.MAX_VALUE;
    return Math.min(at, checks.deadline(now));
  }

  /// `frame`, taken back from the device, is a probe of this member, which no other should send.
  /// Data may carry the member's address, too ([TransmitBalance]).
  boolean probed(Frame frame) {
    boolean ours = Ethernet.type(frame) != 0 && frame.mac(Ethernet.SOURCE) == probeMac;
    return ours && !Ethernet.unicastIp(frame);
  }

  /// It leaves the bond.
  void close(long now) {
    gone = true;
    inUse = false;
    checks.close(now);
  }

  /// @param gap silence after which no flow comes back to a drained member
  MemberStatus status(boolean active, long gap, long now) {
    return new MemberStatus(
        name(),
        state,
        fitness(),
        lastReason,
        active,
        inUse,
        port.link(),
        config.distance(),
        config.priority(),
        out.load().rate(now),
        out.load().flows(now),
        port.pending(),
        draining,
        draining && empty(gap, now),
        failures,
        hold.nanos(),
        checks.missed(),
        checks.silence(now));
  }
}
