package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.time.GraceSource;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Carrier;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.LoadTrial;
import braid.ssi.monitor.Mep;
import braid.ssi.monitor.Monitor;
import braid.ssi.monitor.NsTarget;
import braid.ssi.monitor.PeriodicCheck;
import braid.ssi.monitor.ProbeFrames;
import braid.ssi.monitor.TargetProbe;
import braid.ssi.monitor.TargetWatch;
import braid.ssi.silence.ReceiveState;
import braid.ssi.silence.Silence;
import org.jspecify.annotations.Nullable;

/// The checks of one member beyond its carrier: when they send, and what they found. The [Member]
/// draws the conclusions.
final class Checks implements TargetProbe.User {
  private final Port port;
  private final GraceSource grace;
  private final MemberConfig config;
  private final long probeMac;
  private final BondCounters counters;
  private final ProbeFrames frames;
  private final TargetWatch targets;
  private final Frame[] one = new Frame[1];
  private @Nullable Mep mep;
  private @Nullable TargetProbe target;
  private boolean targetHeard;

  /// To the target; null when there is none.
  private @Nullable ProbePath path;

  /// Before the target's probes; null when there is no target.
  private @Nullable WireBacklog backlog;

  /// How long the first probe without an answer had to wait there.
  private long queued;

  private ReceiveState reading = ReceiveState.EMPTY;

  /// The last read did not fill its room. Otherwise waiting frames wake us, not the clock.
  private boolean drained = true;

  /// Of the way to another node; null for other members.
  private @Nullable LoadTrial trial;

  /// @param pool where frames for probes are borrowed
  Checks(
      Port port,
      GraceSource grace,
      MemberConfig config,
      long probeMac,
      BondCounters counters,
      FramePool pool,
      TargetWatch targets) {
    this.port = port;
    this.grace = grace;
    this.config = config;
    this.probeMac = probeMac;
    this.counters = counters;
    this.frames = new ProbeFrames(pool, BondLimits.PROBES);
    this.targets = targets;
  }

  /// Makes the configured checks; nothing has been heard yet.
  void watch(BondConfig.Health health) {
    mep = null;
    trial = null;
    target = null;
    long idle = health.idleNanos();
    for (Monitor monitor : health.monitors()) {
      switch (monitor) {
        case Carrier _ -> {}
        case Continuity c -> watch(c, idle);
        case ArpTarget t -> target = targets.use(config.name(), t, idle);
        case NsTarget t -> target = targets.use(config.name(), t, idle);
      }
    }
    path = target == null ? null : new ProbePath(port, target.intervalNanos());
    backlog = target == null ? null : new WireBacklog(port, target.intervalNanos());
  }

  private void watch(Continuity continuity, long idle) {
    if (config.answers()) {
      mep = new Mep(continuity, idle);
      if (config.distance() > 0) {
        trial = new LoadTrial(port, probeMac, continuity, counters.port, counters.loopbacks);
      }
    }
  }

  private void unwatch(long now) {
    if (target != null) {
      target.leave(this, now);
      targets.release(target);
      target = null;
    }
  }

  /// Replaces the checks.
  ///
  /// @param carrier it has carrier
  /// @param fit     the member stays fit until a new check has had its time
  void rewatch(BondConfig.Health health, boolean carrier, boolean fit, long now) {
    unwatch(now);
    watch(health);
    if (mep != null) {
      mep.reset(now);
      if (fit) {
        mep.beat().heard(now);
      }
    }
    if (target != null && carrier) {
      target.join(this, now);
      if (fit) {
        target.trust(now);
      }
    }
  }

  /// The member has no carrier.
  void down(long now) {
    if (target != null) {
      target.leave(this, now);
    }
  }

  /// It has carrier again.
  void up(long now) {
    if (mep != null) {
      mep.reset(now);
    }
  }

  /// The continuity check's conclusion.
  Mep.Verdict continuity(long now) {
    if (mep == null) {
      return Mep.Verdict.HEALTHY;
    }
    mep.ask(grace, now);
    long excuses = mep.excuses();
    if (mep.lost(drained, now)) {
      // Tells the far end at once that we do not hear it.
      mep.beat().sendAt(now);
    }
    counters.excused.add(mep.excuses() - excuses);
    return mep.verdict(now);
  }

  /// How long the far end of the continuity check has been silent.
  long silence(long now) {
    return mep == null ? 0 : mep.beat().silence(now);
  }

  /// Messages of the far end that never came.
  long missed() {
    return mep == null ? 0 : mep.missed();
  }

  /// Chooses the intervals.
  ///
  /// @param local   the continuity check succeeds
  /// @param traffic when the bond last carried a frame
  void pace(boolean local, long traffic, long now) {
    if (mep != null) {
      mep.pace(now - traffic < PeriodicCheck.BUSY_NANOS, now);
    }
    if (target != null && local) {
      target.join(this, now);
      target.pace(traffic, now);
    } else if (target != null) {
      // If the node does not answer, nothing beyond it can.
      target.leave(this, now);
    }
  }

  /// The target answers, or there is none.
  boolean target(long now) {
    if (target == null) {
      return true;
    }
    boolean read = reading == ReceiveState.EMPTY;
    if (Silence.of(now, target.dueAt(now), read, transitUntil(target), Silence.NONE)
        == Silence.SILENT) {
      target.look(this, now);
    }
    targetHeard = target.hearing();
    return targetHeard;
  }

  /// Until when the first probe without an answer may not be on the wire.
  private long transitUntil(TargetProbe silent) {
    // Twice, because a full queue may have dropped the first.
    long left = silent.askedSince() + 2 * queued;
    return path == null
        ? left
        : Math.max(left, path.silenceCounts(silent.askedSince(), mep != null));
  }

  /// How long the target has been silent.
  long targetSilence(long now) {
    return target == null ? 0 : target.silence(now);
  }

  /// A member of another bond found the target lost, or back again.
  boolean targetChanged() {
    return target != null && target.hearing() != targetHeard;
  }

  /// Takes a frame that belongs to a check of this member.
  ///
  /// @return false when it is data
  boolean takes(Frame frame, int type, long now) {
    if (type == Ethernet.TYPE_CFM && claims(frame)) {
      if (trial != null && trial.heard(frame, now)) {
        return true;
      }
      counters.controlReceived.add(1);
      if (mep == null || !mep.heard(frame, false, now)) {
        counters.controlWrong.add(1);
      }
      return true;
    }
    if (target != null && target.answered(frame, type, probeMac, now)) {
      counters.controlReceived.add(1);
      return true;
    }
    return false;
  }

  /// `frame`, whose EtherType is CFM, is of our continuity check.
  boolean claims(Frame frame) {
    return mep != null && mep.claims(frame);
  }

  /// Its port was asked for frames, and has learnt which of ours are completed.
  void received(int got, int room, long now) {
    reading = reading.read(got, room);
    drained = got < room;
    if (path != null) {
      path.look(now);
    }
    if (backlog != null) {
      backlog.look(now);
    }
  }

  /// Frames for the host came from it.
  void data(long now) {
    if (target != null) {
      target.data(now);
    }
  }

  /// A turn begins, `gap` after the one before; `stall` of that time is not counted.
  void beginTurn(long gap, long stall, long now) {
    if (mep != null && stall > 0) {
      mep.stalled(gap, stall, now);
    }
    if (target != null) {
      if (stall > 0) {
        target.stalled(stall, now);
      }
      target.turned(gap, now);
      reading = gap > target.intervalNanos() / 2 ? ReceiveState.CATCHING_UP : reading;
      if (port.blocked()) {
        // Answers wait behind data that our own guest does not take.
        target.deaf(this, now);
      }
    }
  }

  /// The shortest interval, [Long#MAX_VALUE] without a check.
  long rhythmNanos() {
    long a = mep == null ? Long.MAX_VALUE : mep.beat().everyNanos();
    long b = target == null ? Long.MAX_VALUE : target.everyNanos();
    return Math.min(a, b);
  }

  /// Sends the probes that are due.
  void probe(long now) {
    if (mep != null && mep.beat().due(now)) {
      Frame frame = take();
      if (frame != null) {
        mep.write(frame, probeMac, true, now);
        give(frame);
      } else {
        mep.beat().sent(now);
      }
    }
    if (target != null && target.due(this, now)) {
      Frame frame = take();
      if (frame != null) {
        target.write(frame, probeMac, this, now);
        give(frame);
        if (backlog != null && target.askedSince() == now) {
          queued = backlog.nanos(now);
        }
        if (path != null) {
          path.probed(target.askedSince(), now);
        }
      } else {
        target.asked(this, now);
      }
    }
  }

  /// Runs or ends the [LoadTrial], if the member has one.
  ///
  /// @param waits the member is healthy, and waits to be used
  void trial(boolean waits, int sharers, long now) {
    if (trial != null && waits) {
      trial.run(sharers, now);
    } else if (trial != null) {
      trial.stop();
    }
  }

  /// How much longer than its hold time the member has to wait, as things stand.
  long delayNanos() {
    return trial != null && trial.lags() ? LoadTrial.PATIENCE_NANOS : 0;
  }

  /// A frame for a probe, null when the device holds all.
  @Nullable Frame take() {
    Frame frame = frames.take();
    if (frame == null) {
      counters.noControlFrame.add(1);
    }
    return frame;
  }

  /// Sends a probe.
  void give(Frame frame) {
    one[0] = frame;
    port.send(one, 1);
    counters.controlSent.add(1);
  }

  /// When something is to be done with no frame coming.
  long deadline(long now) {
    long at = trial == null ? Long.MAX_VALUE : trial.deadline();
    if (mep != null) {
      at = Math.min(at, mep.beat().nextSend());
      at = drained ? Math.min(at, Math.min(mep.asksAt(), mep.changesAt(now))) : at;
    }
    if (target != null) {
      at = Math.min(at, target.nextSend(this));
      at = drained ? Math.min(at, target.changesAt(this, transitUntil(target), now)) : at;
    }
    return at;
  }

  /// Stops all checks.
  void close(long now) {
    unwatch(now);
    frames.close();
  }
}
