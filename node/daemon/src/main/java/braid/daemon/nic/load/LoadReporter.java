package braid.daemon.nic.load;

import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.wrap.ThroughPort;
import braid.ssi.pool.PortLoad;
import java.util.concurrent.atomic.AtomicReference;

/// The lender's end of a [LoadMessage]: wraps a session, and answers its requests.
///
/// While the requests say that the session is not its bond's active member, its bytes count as
/// [borrowed][NicUnit#borrowed]. Messages from the LAN can only be forged, and are dropped.
///
/// **Thread**: the worker; the control thread measures.
public final class LoadReporter extends ThroughPort {
  private final PortCounters borrowed;
  private final FramePool pool;
  private final Clock clock;
  private final NicMeter meter = new NicMeter();
  private final CoalescedTask measurement;
  private final AtomicReference<PortLoad> report = new AtomicReference<>(PortLoad.UNREPORTED);
  private final Frame[] one = new Frame[1];
  private volatile boolean borrows;
  private boolean reportDue;
  private long askedAt;
  private long member;

  /// Wraps a session that uses `nic`.
  ///
  /// @param pool has the frames for reports; one is enough
  public LoadReporter(Port session, NicUnit nic, NodeThreads threads, FramePool pool) {
    super(session);
    this.borrowed = nic.usage().borrowed();
    this.pool = pool;
    this.clock = threads.clock();
    this.measurement =
        new CoalescedTask(
            threads,
            () -> {
              // What the session receives goes out to the LAN.
              Bytes bytes = Bytes.of(session.counters());
              Bytes user = new Bytes(bytes.out(), bytes.in());
              report.set(meter.next(NicMeter.Reading.of(nic, user, borrows)));
            });
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    int kept = 0;
    long bytes = 0;
    for (int i = 0; i < got; i++) {
      Frame frame = into[i];
      if (LoadMessage.is(frame)) {
        hear(frame);
        frame.release();
      } else {
        bytes += frame.length();
        into[kept++] = frame;
      }
    }
    if (borrows) {
      borrowed.txBytes.add(bytes);
      if (clock.nanos() - askedAt > PortLoad.VALID_NANOS) {
        borrows = false;
      }
    }
    if (reportDue) {
      answer();
    }
    return kept;
  }

  private void hear(Frame message) {
    if (LoadMessage.isRequest(message)) {
      member = message.mac(Ethernet.SOURCE);
      borrows = !LoadMessage.active(message);
      askedAt = clock.nanos();
      reportDue = true;
      measurement.run();
    }
  }

  /// Sends the result if there is one. The session's continuity checks cause the next turn.
  private void answer() {
    if (report.get().basis() == PortLoad.Basis.UNREPORTED || room() == 0) {
      return;
    }
    Frame frame = pool.take();
    if (frame != null) {
      LoadMessage.report(frame, member, report.getAndSet(PortLoad.UNREPORTED));
      reportDue = false;
      one[0] = frame;
      super.send(one, 1);
    }
  }

  @Override
  public void send(Frame[] frames, int count) {
    int kept = 0;
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      if (LoadMessage.is(frame)) {
        frame.release();
      } else {
        bytes += frame.length();
        frames[kept++] = frame;
      }
    }
    if (borrows) {
      borrowed.rxBytes.add(bytes);
    }
    if (kept > 0) {
      super.send(frames, kept);
    }
  }
}
