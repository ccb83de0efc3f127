package braid.ssi.monitor;

/// Detects a dead probe target early: when steady inbound data stops, it is probed far more often.
///
/// When steady data stops for an eighth of the interval, the LAN behind a member may have failed,
/// so the target is in doubt: it is probed at once, and again after 5 % of the interval each.
/// It counts as lost when too many probes in a row have no answer and no data came either. Any
/// frame ends the doubt. A target that answers slowly (because of a long queue, say) gets twice its
/// recent response time. Without steady data, or when that time is not shorter than the ordinary
/// one, there is no doubt, and only the ordinary interval counts ([PeriodicCheck]).
///
/// No I/O; time is an argument.
public final class EarlyLoss {
  /// Data is steady when it came in this many of the last [#HISTORY] intervals, so that a short
  /// pause of its sender is allowed.
  static final int STEADY = 5;

  static final int HISTORY = 8;

  private static final int ALL = (1 << HISTORY) - 1;

  private final long interval;

  /// Data that is missing for so long raises the doubt.
  private final long quick;

  /// Between two probes in doubt. Not earlier: data often pauses for [#quick], and its end then
  /// costs the target one probe, not many. And two of these times are enough for the first probe to
  /// reach another node's NIC and be answered there, so that the third decides.
  private final long hurry;

  private final long least;
  private final long most;
  private final int mayMiss;

  /// A bit for each of the last intervals in which data came, the lowest for the present one.
  private int history;

  private long slotBegan;
  private long lastData;
  private long life;
  private long lastAsk;
  private long openSince;
  private boolean open;
  private long slowest;
  private int asked;

  /// A detector without history.
  ///
  /// @param intervalNanos between two probes without doubt
  /// @param mayMiss       probes in a row without an answer that count as loss
  public EarlyLoss(long intervalNanos, int mayMiss) {
    this.interval = intervalNanos;
    this.quick = intervalNanos / 8;
    this.hurry = hurryNanos(intervalNanos);
    this.mayMiss = mayMiss;
    this.least = quick + (mayMiss - 1) * hurry + hurry / 2;
    this.most = mayMiss * interval + interval / 2;
  }

  /// The time between two probes in doubt, of that between two without.
  public static long hurryNanos(long intervalNanos) {
    return intervalNanos / 20;
  }

  /// Starts again.
  public void reset(long now) {
    history = 0;
    slotBegan = now;
    lastData = now;
    life = now;
    open = false;
    asked = 0;
    slowest = 0;
  }

  /// Frames for the host came.
  public void data(long now) {
    long slots = (now - slotBegan) / interval;
    history = (slots < HISTORY ? history << slots : 0) & ALL;
    history |= 1;
    slotBegan += slots * interval;
    lastData = now;
    alive(now);
  }

  /// The target was probed, in doubt or not.
  public void asked(long now) {
    asked++;
    lastAsk = now;
    if (!open) {
      open = true;
      openSince = now;
    }
  }

  /// It answered. A slow answer is forgotten gradually: by a quarter with each further one.
  public void answered(long now) {
    if (open) {
      slowest = Math.max(now - openSince, slowest - slowest / 4);
      open = false;
    }
    alive(now);
  }

  /// It answered after a loss, whose length is not its response time.
  void found(long now) {
    open = false;
    alive(now);
  }

  /// Its longest recent response time.
  long slowest() {
    return slowest;
  }

  private void alive(long now) {
    life = now;
    asked = 0;
  }

  /// A turn of the worker begins. If it stood still, that time is not counted.
  ///
  /// @param gap since the turn before
  public void turned(long gap, long now) {
    long extra = gap - quick;
    // Otherwise it may have slept.
    if (extra > 0 && looks(now - gap)) {
      // A probe and its answer need some turns, which those of this doubt have not had.
      asked = doubts(now - gap) ? 0 : asked;
      slotBegan += extra;
      lastData += extra;
      life += extra;
      openSince += extra;
    }
  }

  /// Nothing could be received until now: the doubt begins here.
  void deaf(long now) {
    alive(now);
  }

  /// There is a doubt.
  boolean doubts(long now) {
    return looks(now) && now >= life + quick;
  }

  /// Enough probes for a verdict were sent since the last sign of life.
  boolean askedEnough() {
    return asked >= mayMiss;
  }

  /// An additional probe is due.
  public boolean due(long now) {
    return doubts(now) && now >= lastAsk + hurry;
  }

  /// The target is lost. Only after everything received was handled.
  public boolean lost(long now) {
    return doubts(now) && asked >= mayMiss && now >= lostAt();
  }

  /// When a probe may be due with no frame coming, [Long#MAX_VALUE] for never.
  long asksAt(long now) {
    return looks(now) ? Math.max(life + quick, lastAsk + hurry) : Long.MAX_VALUE;
  }

  /// When one of these may become true with no frame coming, [Long#MAX_VALUE] for never.
  ///
  /// @param from loss does not count before
  public long changesAt(long from, long now) {
    long ask = asksAt(now);
    long loss = Math.max(Math.max(lostAt(), from), now);
    return ask != Long.MAX_VALUE && asked >= mayMiss ? Math.min(ask, loss) : ask;
  }

  /// When the silence is long enough and the last probe had its time for an answer.
  private long lostAt() {
    return Math.max(life + patience(), lastAsk + hurry / 2);
  }

  /// Silence that counts as loss.
  private long patience() {
    return Math.max(least, 2 * slowest);
  }

  /// It waits for the next frame, at most until a probe is due. After a long time without data the
  /// sender has simply finished; but probes that had no answer by then are still to be judged.
  private boolean looks(long now) {
    boolean undecided = asked >= mayMiss && life < lastData + interval;
    return Integer.bitCount(history) >= STEADY
        && patience() < most
        && (undecided || now < lastData + interval + patience());
  }
}
