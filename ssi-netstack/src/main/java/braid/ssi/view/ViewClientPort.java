package braid.ssi.view;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import braid.ssi.pool.LatestReport;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.PortLoad;
import braid.ssi.wire.FrameRuns;
import java.lang.foreign.Arena;
import org.jspecify.annotations.Nullable;

/// The guest's end of the list of NICs: wraps the port of a device, and asks the node behind it.
///
/// A node that does not answer is asked every five seconds. The back-end may also be no node, so
/// only one that has sent a list is asked for the load of its NIC.
///
/// **Thread**: the worker of the wrapped port.
public final class ViewClientPort extends ThroughPort implements LoadSource {
  private static final long PERIOD_NANOS = 1_000_000_000;
  private static final long FIRST_PERIOD_NANOS = 200_000_000;
  private static final long SLOW_PERIOD_NANOS = 5_000_000_000L;

  /// After so many requests without an answer, the list is out of date.
  private static final int UNANSWERED_MAX = 5;

  /// Lists that are accepted between two requests: twice as many as a node sends.
  private static final int LISTS_MAX = 20;

  private static final int FRAMES = 4;

  /// Gets the lists, on the worker.
  @FunctionalInterface
  public interface Listener {
    /// The list has changed.
    ///
    /// @param encoded for [NicList#decode], and not validated; null when the node has stopped
    ///     answering
    void changed(byte @Nullable [] encoded);
  }

  private final long mac;
  private final Clock clock;
  private final Listener listener;
  private final ViewReader reader = new ViewReader();
  private final LatestReport report = new LatestReport();
  private final Frame[] one = new Frame[1];
  private final FramePool frames =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(FRAMES, ViewMessage.FRAME_BYTES), 64),
          ViewMessage.FRAME_BYTES,
          0);
  private int version;
  private int unanswered;
  private int lists;
  private long askAt;

  /// @param mac   source address of the requests
  /// @param clock the worker's
  public ViewClientPort(Port device, long mac, Clock clock, Listener listener) {
    super(device);
    this.mac = mac;
    this.clock = clock;
    this.listener = listener;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = FrameRuns.before(Ethernet.TYPE_CFM, into, got);
    for (int i = kept; i < got; i++) {
      Frame frame = into[i];
      if (ViewMessage.isAnswer(frame)) {
        read(frame);
        frame.release();
      } else {
        into[kept++] = frame;
      }
    }
    long now = clock.nanos();
    if (!link().up()) {
      // The node is asked as soon as the link is back.
      unanswered = 0;
      askAt = now;
    } else if (now >= askAt) {
      ask(now);
    }
    return kept;
  }

  @Override
  public void measure(boolean active) {
    Frame frame = version != 0 && room() > 0 ? frames.take() : null;
    if (frame != null) {
      report.requested();
      ViewMessage.loadRequest(frame, mac, version, active);
      post(frame);
    }
  }

  @Override
  public PortLoad load() {
    return version == 0 ? PortLoad.UNREPORTED : report.load(clock.nanos());
  }

  private void read(Frame answer) {
    if (ViewMessage.isReport(answer)) {
      report.received(ViewMessage.load(answer), clock.nanos());
      return;
    }
    if (version != 0 && ViewMessage.version(answer) == version) {
      unanswered = 0;
      return;
    }
    byte[] list = lists < LISTS_MAX ? reader.accept(answer) : null;
    if (list != null) {
      lists++;
      unanswered = 0;
      version = reader.version();
      askAt = Math.min(askAt, clock.nanos() + PERIOD_NANOS);
      listener.changed(list);
    }
  }

  private void ask(long now) {
    if (unanswered < UNANSWERED_MAX) {
      unanswered++;
      askAt = now + (version == 0 ? FIRST_PERIOD_NANOS : PERIOD_NANOS);
    } else {
      askAt = now + SLOW_PERIOD_NANOS;
      if (version != 0) {
        version = 0;
        listener.changed(null);
      }
    }
    lists = 0;
    Frame frame = room() > 0 ? frames.take() : null;
    if (frame != null) {
      ViewMessage.request(frame, mac, version);
      post(frame);
    }
  }

  private void post(Frame request) {
    one[0] = request;
    super.send(one, 1);
    super.flush();
  }

  @Override
  public long deadline() {
    return link().up() ? Math.min(super.deadline(), askAt) : super.deadline();
  }
}
