package braid.ssi.monitor;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.time.GraceSource;
import braid.port.time.StallMeter;
import braid.port.wrap.ThroughPort;
import braid.ssi.wire.FrameRuns;
import braid.ssi.wire.Macs;

/// The node's end of a guest's continuity check: wraps the guest's port.
///
/// It is passive. It sends nothing until the guest has sent a message of the association in this
/// session, so a stock guest never sees one. From then on it sends at the guest's interval, with
/// the state of the node's uplink in each message, and at once when that or the interval changes.
/// When the guest falls silent it reports that (RDI), unless its port is [Port#blocked]. After a
/// hundred intervals, or as soon as the guest's port has no link (the session ended, the driver was
/// reset), it is passive again.
///
/// Messages of the association never cross: those from the guest end here, and those from the
/// uplink, where they can only be forged, are dropped, with or without VLAN tags. Other fault
/// management frames are data.
///
/// **Thread**: the worker of the wrapped port; [#uplink] and [#sessionStarted] by command.
public final class MepPort extends ThroughPort {
  /// Intervals of silence after which we assume that the guest has stopped its continuity check.
  private static final int PASSIVE_INTERVALS = 100;

  private final long mac;
  private final FramePool control;
  private final Clock clock;
  private final Mep mep;
  private final Frame[] one = new Frame[1];
  private final Counter received;
  private final Counter sent;
  private final Counter wrong;
  private final Counter dropForeign;
  private final Counter noFrame;
  private GraceSource grace = GraceSource.NONE;
  private boolean reflects;
  private boolean speaking;
  private long heardAt;
  private boolean drained = true;
  private boolean uplinkUp;
  private final StallMeter stalls;

  /// Wraps `guest`; the uplink counts as down until [#uplink] is called.
  ///
  /// @param guest   the guest's port; its counters are shared
  /// @param config  association, level and own number; the interval is the guest's
  /// @param mac     source address of the messages
  /// @param control frames for messages, at least 128 bytes each; a few are enough
  /// @param clock   the worker's time
  public MepPort(Port guest, Continuity config, long mac, FramePool control, Clock clock) {
    super(guest);
    Macs.check(mac);
    this.mac = mac;
    this.control = control;
    this.clock = clock;
    this.mep = new Mep(config);
    PortCounters counters = guest.counters();
    this.received = counters.counter("control_rx");
    this.sent = counters.counter("control_tx");
    this.wrong = counters.counter("control_rx_wrong");
    this.dropForeign = counters.counter("tx_drop_control");
    this.noFrame = counters.counter("control_no_frame");
    this.stalls = new StallMeter(clock.nanos());
    mep.reset(clock.nanos());
  }

  /// Lets it return the loopback messages of a [LoadTrial] while it speaks, which only the bond of
  /// another node sends. Otherwise they count as wrong.
  public MepPort reflecting() {
    reflects = true;
    return this;
  }

  /// Lets `source` delay the verdict on a far end that is another node's process.
  public MepPort withGrace(GraceSource source) {
    grace = source;
    return this;
  }

  /// The node's NIC is up or down: the next flush sends this to the guest.
  public void uplink(LinkState state) {
    if (uplinkUp != state.up()) {
      uplinkUp = state.up();
      long now = clock.nanos();
      mep.beat().sendAt(now);
      beat(now);
    }
  }

  /// A new session began: earlier messages came from another guest. Needed only where the port
  /// keeps its link from one session to the next.
  public void sessionStarted() {
    speaking = false;
    mep.reset(clock.nanos());
  }

  /// The guest runs a continuity check and is answered.
  public boolean speaking() {
    return speaking;
  }

  @Override
  public int receive(Frame[] into, int max) {
    long now = clock.nanos();
    stallCheck(now);
    if (speaking && blocked()) {
      // The guest may have no buffer left for a message, as when its frames wait for a full port.
      mep.beat().deaf(now);
    }
    int got = super.receive(into, max);
    drained = got < max;
    int kept = FrameRuns.before(Ethernet.TYPE_CFM, into, got);
    for (int i = kept; i < got; i++) {
      Frame frame = into[i];
      if (Ethernet.type(frame) != Ethernet.TYPE_CFM || !mep.claims(frame)) {
        into[kept++] = frame;
      } else if (reflects && speaking && Loopback.message(frame)) {
        reflect(frame);
      } else {
        hear(frame, now);
        frame.release();
      }
    }
    beat(now);
    return kept;
  }

  private void reflect(Frame frame) {
    if (room() == 0) {
      frame.release(); // the trial is there to find that out
      return;
    }
    Loopback.answer(frame, mac);
    one[0] = frame;
    super.send(one, 1);
  }

  private void hear(Frame frame, long now) {
    received.add(1);
    boolean silent = !mep.beat().hearing();
    long rhythm = mep.beat().everyNanos();
    if (!mep.heard(frame, true, now)) {
      wrong.add(1);
      return;
    }
    speaking = true;
    heardAt = now;
    if (silent || rhythm != mep.beat().everyNanos()) {
      mep.beat().sendAt(now);
    }
  }

  private void stallCheck(long now) {
    stalls.turn(now);
    long stall = stalls.beyond(mep.beat().everyNanos());
    if (stall > 0) {
      mep.stalled(stalls.gap(), stall, now);
      heardAt += stall;
    }
  }

  private void beat(long now) {
    if (!speaking) {
      return;
    }
    if (!link().up()) {
      sessionStarted();
      return;
    }
    mep.ask(grace, now);
    if (mep.lost(drained, now)) {
      mep.beat().sendAt(now);
    }
    if (now - heardAt >= PASSIVE_INTERVALS * mep.beat().everyNanos()) {
      sessionStarted();
      return;
    }
    if (mep.beat().due(now)) {
      Frame frame = control.take();
      if (frame == null) {
        noFrame.add(1);
        mep.beat().sent(now);
        return;
      }
      mep.write(frame, mac, uplinkUp, now);
      one[0] = frame;
      super.send(one, 1);
      sent.add(1);
    }
  }

  @Override
  public void send(Frame[] frames, int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (mep.claimsBehindTags(frame)) {
        dropForeign.add(1);
        frame.release();
      } else if (kept++ < i) {
        frames[kept - 1] = frame;
      }
    }
    if (kept > 0) {
      super.send(frames, kept);
    }
  }

  /// The guest's room, less a few slots for messages: a guest flooded with data must not conclude
  /// that the node is dead.
  @Override
  public int room() {
    return speaking ? Math.max(0, super.room() - ProbeFrames.CONTROL_ROOM) : super.room();
  }

  @Override
  public long deadline() {
    long at = super.deadline();
    if (speaking && link().up()) {
      at = Math.min(at, mep.beat().nextSend());
      at = drained ? Math.min(at, Math.min(mep.lostAt(), mep.asksAt())) : at;
    }
    return at;
  }
}
