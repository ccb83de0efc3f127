package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.time.GraceSource;
import braid.ssi.silence.RecentMaximum;
import braid.ssi.silence.Silence;

/// One end of a continuity check (a maintenance end point). No I/O; time is an argument.
///
/// With a "remote defect indication" (RDI) the peer reports that it does not hear us. It counts
/// only in a message that arrives after we have sent without a pause for as long as the peer takes
/// to notice loss: earlier messages may only report a pause of our own. Nor does it count while
/// frames wait to be read, because the message that withdraws it may be among them.
///
/// **Grace.** A process that gets no processor is silent, and alive. So silence and RDI do not
/// count as long as a [GraceSource] has evidence of that. Where it can have none, the far end is
/// given the time by which its messages lately were late, which they tell. No grace lasts longer
/// than [#HUNG_NANOS].
public final class Mep {
  /// The result of the check.
  public enum Verdict {
    /// Both directions work and the peer's interface is up.
    HEALTHY,
    /// Nothing was heard since the start.
    UNHEARD,
    /// The peer fell silent.
    LOST,
    /// The peer reports that it does not hear us.
    REMOTE_DEFECT,
    /// The peer's last message said that its own interface is down.
    PEER_DOWN
  }

  /// A process that is silent for so long hangs, whatever speaks for it. Beside busy ones a process
  /// may wait for its turn for some tens of milliseconds.
  public static final long HUNG_NANOS = 150_000_000;

  /// How long a silent far end is probed at the short interval.
  private static final long EAGER_NANOS = 1_000_000_000;

  /// For how long, at least, a late message of ours is remembered.
  private static final long LATENESS_NANOS = 5_000_000_000L;

  private final Continuity config;
  private final CcmInterval idle;
  private final MaId maid;
  private final PeriodicCheck beat;
  private CcmInterval interval;
  private boolean everHeard;
  private boolean peerRdi;
  private boolean defect;
  private int peerStatus;
  private int peerSequence;
  private long missed;
  private int sequence;
  private long sendingSince;

  /// How much later than planned our last message was written.
  private long lastDelay;

  /// Received frames wait to be read.
  private boolean unread;

  /// The idle interval is in use, or announced.
  private boolean slow;

  /// The far end was silent at the idle interval and has not answered yet.
  private boolean asking;

  private long eagerUntil;

  /// How late our own messages lately were, and those of the peer.
  private final RecentMaximum lateness = new RecentMaximum(LATENESS_NANOS);

  private long peerLateness;

  /// As the source said last.
  private long graceUntil = GraceSource.NO_GRACE;

  private long askedAt;
  private long defectSince;
  private long lastMessageAt;

  /// The present silence would count as loss without grace.
  private boolean excused;

  private long excuses;

  /// An end whose interval never changes by itself.
  Mep(Continuity config) {
    this(config, 0);
  }

  /// @param idleNanos how often to send while there is no traffic ([#pace]); not above the
  ///                  configured interval: that one is always used
  public Mep(Continuity config, long idleNanos) {
    this.config = config;
    this.idle = CcmInterval.within(idleNanos, config.interval());
    this.maid = new MaId(config.maid());
    this.interval = config.interval();
    this.beat = new PeriodicCheck(interval.nanos(), interval.lossNanos());
  }

  public PeriodicCheck beat() {
    return beat;
  }

  /// `frame`, whose EtherType is CFM, belongs to this check: it must not pass as data.
  public boolean claims(Frame frame) {
    return Ccm.of(frame, maid, config.level()) || Loopback.of(frame, 0, maid, config.level());
  }

  /// Whether a frame of any type may belong to this check once its VLAN tags are removed. Linux
  /// removes any number of priority tags, so tags that push the deciding bytes out of the frame's
  /// head count as a yes.
  boolean claimsBehindTags(Frame frame) {
    boolean partial = frame.pieces() > 0;
    int tagBytes = 0;
    int type = Ethernet.type(frame);
    while (Ethernet.tag(type)) {
      tagBytes += Ethernet.TAG_BYTES;
      if (frame.headLength() < tagBytes + Ethernet.HEADER_BYTES) {
        return partial;
      }
      type = frame.u16(tagBytes + Ethernet.TYPE);
    }
    return type == Ethernet.TYPE_CFM
        && ((partial && frame.headLength() < tagBytes + Ccm.BYTES)
            || Ccm.of(frame, tagBytes, maid, config.level())
            || Loopback.of(frame, tagBytes, maid, config.level()));
  }

  /// Starts again: nothing heard.
  public void reset(long now) {
    beat.reset(now);
    everHeard = false;
    peerRdi = false;
    defect = false;
    asking = false;
    peerStatus = Ccm.STATUS_ABSENT;
    peerLateness = 0;
    graceUntil = GraceSource.NO_GRACE;
    askedAt = now;
    excused = false;
    sendingSince = now;
    lastDelay = 0;
    unread = false;
    eagerUntil = now + EAGER_NANOS;
  }

  /// Chooses the interval: the configured one while there is traffic or doubt, otherwise the idle
  /// one. The far end follows. The idle interval is announced at the short one until the far end
  /// uses it too, so that a lost message does not leave the two ends at different intervals.
  /// Silence at the idle interval counts as loss only after a check at the short one.
  public void pace(boolean busy, long now) {
    asking |= slow && now >= doubtAt();
    boolean doubt = beat.hearing() ? asking : now < eagerUntil;
    boolean quick = busy || doubt || idle == config.interval();
    if (quick) {
      long loss = config.interval().lossNanos();
      boolean patient = !busy && idle != config.interval();
      beat.rhythm(
          config.interval().nanos(),
          patient ? Math.max(loss, PeriodicCheck.IDLE_LOSS_NANOS) : loss);
    }
    if (quick && slow) {
      slow = false;
      interval = config.interval();
      beat.sendAt(now);
      beat.deaf(now);
      sendingSince = now;
    } else if (!quick && !slow) {
      slow = true;
      interval = idle;
      beat.sendAt(now);
      // A silent far end cannot agree on an interval.
      settle(!beat.hearing());
    }
  }

  private void settle(boolean agreed) {
    beat.rhythm(agreed ? idle.nanos() : config.interval().nanos(), idle.lossNanos());
  }

  /// When silence at the idle interval becomes doubt, [Long#MAX_VALUE] at the short one.
  private long doubtAt() {
    boolean waits = slow && beat.hearing();
    return waits
        ? beat.lossAt() - idle.lossNanos() + idle.nanos() + PeriodicCheck.IDLE_LATE_NANOS
        : Long.MAX_VALUE;
  }

  /// Asks for grace while something is missing. To be called each turn, before [#lost] and
  /// [#verdict].
  ///
  /// @param source knows the far end
  public void ask(GraceSource source, long now) {
    if (now >= asksAt()) {
      askedAt = now;
      graceUntil = source.graceUntil(beat.everyNanos());
    }
  }

  /// When [#ask] has something to do with no message coming, [Long#MAX_VALUE] for never.
  public long asksAt() {
    if (!beat.hearing() || slow || beat.lossNanos() >= HUNG_NANOS) {
      return Long.MAX_VALUE;
    }
    long every = beat.everyNanos();
    long silent = beat.lossAt() - 2 * every;
    long from = peerRdi && !defect ? Math.min(silent, countsAt()) : silent;
    return Math.max(from, askedAt + every / 3);
  }

  /// When silence becomes loss if nothing changes, [Long#MAX_VALUE] when nothing is heard.
  long lostAt() {
    return Math.max(beat.lossAt(), lateUntil());
  }

  /// Until when the far process may only be late.
  private long lateUntil() {
    if (!beat.hearing()) {
      return Silence.NONE;
    }
    long last = beat.lossAt() - beat.lossNanos();
    boolean told = graceUntil == GraceSource.NO_GRACE;
    long until = told ? last + 2 * beat.everyNanos() + peerLateness : graceUntil;
    return Math.min(until, last + HUNG_NANOS);
  }

  /// How often silence was excused that would have counted as loss.
  public long excuses() {
    return excuses;
  }

  /// Declares loss when the silence is long enough. Only after everything received was handled.
  ///
  /// @return true when the peer is lost with this call
  public boolean lost(long now) {
    return lost(true, now);
  }

  /// The same at any time.
  ///
  /// @param read everything received was handled
  public boolean lost(boolean read, long now) {
    unread = !read;
    Silence state = Silence.of(now, beat.lossAt(), read, Silence.NONE, lateUntil());
    if (state == Silence.PEER_LATE && !excused) {
      excused = true;
      excuses++;
    } else if (state == Silence.SILENT) {
      beat.lose();
      eagerUntil = now + EAGER_NANOS;
    }
    return state == Silence.SILENT;
  }

  /// Takes a message that this check [#claims].
  ///
  /// @param follow the peer sets the interval
  /// @return false when the message is wrong (a loopback, our number, another interval, bad TLVs)
  public boolean heard(Frame frame, boolean follow, long now) {
    if (Loopback.message(frame) || Loopback.reply(frame)) {
      return false;
    }
    int code = Ccm.intervalCode(frame);
    int status = Ccm.interfaceStatus(frame);
    if (Ccm.mepId(frame) == config.mepId()
        || !CcmInterval.known(code)
        || status == Ccm.STATUS_MALFORMED
        || (!follow && code != config.interval().code() && code != idle.code())) {
      return false;
    }
    if (follow && code != interval.code()) {
      interval = CcmInterval.of(code);
      beat.rhythm(interval.nanos(), interval.lossNanos());
    } else if (slow) {
      settle(code == idle.code());
    }
    asking = false;
    int next = Ccm.sequence(frame);
    if (beat.hearing()) {
      missed += Math.max(0, next - peerSequence - 1);
    }
    peerSequence = next;
    boolean rdi = Ccm.rdi(frame);
    defectSince = rdi && !peerRdi ? now : defectSince;
    peerRdi = rdi;
    lastMessageAt = now;
    defect &= rdi;
    peerStatus = status;
    peerLateness = Ccm.lateness(frame);
    excused = false;
    everHeard = true;
    beat.heard(now);
    return true;
  }

  /// Messages that the peer numbered and that never came.
  public long missed() {
    return missed;
  }

  /// The worker stood still.
  ///
  /// @param gap   since its last turn
  /// @param extra how much longer than it ought to have been
  public void stalled(long gap, long extra, long now) {
    beat.stalled(extra);
    // Less than this the peer tolerates without noticing a loss. A message leaves at the end of its
    // turn, so the pauses before and after it was written add up.
    if (lastDelay + gap > interval.lossNanos() - interval.nanos()) {
      sendingSince = now;
    }
  }

  public Verdict verdict(long now) {
    // Before silence, because a bond uses a silent member as a last resort.
    if (peerStatus != Ccm.STATUS_ABSENT && peerStatus != Ccm.STATUS_UP) {
      return Verdict.PEER_DOWN;
    }
    if (!beat.hearing()) {
      return everHeard ? Verdict.LOST : Verdict.UNHEARD;
    }
    // Once it counts, it stays until the peer withdraws it.
    defect |= peerRdi && now >= believesAt();
    return defect ? Verdict.REMOTE_DEFECT : Verdict.HEALTHY;
  }

  /// From when on a remote defect counts; [Long#MAX_VALUE] if a further message must confirm it.
  private long believesAt() {
    if (lastMessageAt < countsAt()) {
      return Long.MAX_VALUE;
    }
    long latest = defectSince + HUNG_NANOS;
    return Math.max(countsAt(), unread ? latest : Math.min(graceUntil, latest));
  }

  /// The same without grace.
  private long countsAt() {
    return Math.max(sendingSince + interval.lossNanos(), defectSince);
  }

  /// When [#verdict] may change with no message coming; [Long#MAX_VALUE] for never.
  public long changesAt(long now) {
    long rdi = peerRdi && !defect && beat.hearing() ? believesAt() : Long.MAX_VALUE;
    return Math.min(Math.min(lostAt(), rdi), doubtAt());
  }

  /// Writes the next message.
  public void write(Frame frame, long source, boolean interfaceUp, long now) {
    Ccm.write(frame, source, config, maid);
    // RDI is set while the peer, once heard, is silent; before that there is no peer to notify.
    boolean rdi = everHeard && !beat.hearing();
    int status = interfaceUp ? Ccm.STATUS_UP : Ccm.STATUS_DOWN;
    Ccm.stamp(frame, sequence++, interval, rdi, status);
    long late = now - beat.nextSend();
    lastDelay = Math.max(0, late);
    // A longer pause (a debugger, a machine that moved) says nothing about the next.
    lateness.add(late < HUNG_NANOS ? late : 0, now);
    Ccm.lateness(frame, lateness.get(now));
    beat.sent(now);
  }
}
