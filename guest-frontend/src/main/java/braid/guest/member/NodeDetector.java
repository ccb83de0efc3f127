package braid.guest.member;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.Mep;
import braid.ssi.wire.FrameRuns;
import java.lang.foreign.Arena;

/// Finds out whether a node serves a device, by sending continuity checks until one is answered.
/// A bond that demanded answers from another back-end would never use it.
///
/// **Thread**: the worker's.
final class NodeDetector extends ThroughPort {
  private static final long FIRST_PERIOD_NANOS = 100_000_000;
  private static final long PERIOD_MAX_NANOS = 5_000_000_000L;
  private static final int FRAME_BYTES = 192;

  private final Mep mep = new Mep(Continuity.GUEST, 0);
  private final FramePool frames =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(2, FRAME_BYTES), 64), FRAME_BYTES, 0);
  private final Frame[] one = new Frame[1];
  private final long mac;
  private final Clock clock;
  private final Runnable found;
  private long period = FIRST_PERIOD_NANOS;
  private long askAt = Long.MIN_VALUE;

  /// @param mac   the source of the checks
  /// @param found runs for each answer; the owner then takes this port out of the way
  NodeDetector(Port device, long mac, Clock clock, Runnable found) {
    super(device);
    this.mac = mac;
    this.clock = clock;
    this.found = found;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    long now = clock.nanos();
    int kept = FrameRuns.before(Ethernet.TYPE_CFM, into, got);
    for (int i = kept; i < got; i++) {
      Frame frame = into[i];
      if (Ethernet.type(frame) != Ethernet.TYPE_CFM || !mep.claims(frame)) {
        into[kept++] = frame;
        continue;
      }
      // The check of another guest on the same LAN has our own number, and does not count.
      if (mep.heard(frame, true, now)) {
        found.run();
      }
      frame.release();
    }
    if (now >= askAt && link().up()) {
      ask(now);
    }
    return kept;
  }

  private void ask(long now) {
    askAt = now + period;
    period = Math.min(2 * period, PERIOD_MAX_NANOS);
    Frame frame = room() > 0 ? frames.take() : null;
    if (frame != null) {
      mep.write(frame, mac, true, now);
      one[0] = frame;
      super.send(one, 1);
      super.flush();
    }
  }

  @Override
  public long deadline() {
    return link().up()
        ? Math.min(super.deadline(), Math.max(askAt, clock.nanos()))
        : super.deadline();
  }
}
