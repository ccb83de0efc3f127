package braid.daemon.nic.bypass;

import braid.port.Cable;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Wraps the TAP of a NIC, and can give the borrowers' zone of its switch a port of its own. Both
/// zones still share the switch's fair queue, and the NIC's rate and counters.
///
/// **Thread**: the worker. No allocation per frame.
final class ZonePort extends ThroughPort {
  private final ObjIntConsumer<Frame[]> charge;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private @Nullable Port borrowers;
  private boolean borrowersFirst;

  /// @param charge counts frames that do not pass the TAP against the NIC's rate
  ZonePort(Port tap, ObjIntConsumer<Frame[]> charge) {
    super(tap);
    this.charge = charge;
  }

  /// Sets the borrowers' port, which stays the caller's; with null all frames use the TAP.
  void borrowers(@Nullable Port port) {
    borrowers = port;
  }

  @Override
  public void send(Frame[] frames, int count) {
    Port other = borrowers;
    if (other == null) {
      super.send(frames, count);
      return;
    }
    int local = 0;
    int borrowed = 0;
    for (int i = 0; i < count; i++) {
      if (frames[i].zone() == Bypass.LOCAL_ZONE) {
        frames[local++] = frames[i];
      } else {
        batch[borrowed++] = frames[i];
        counters().txBytes.add(frames[i].length());
      }
    }
    counters().txFrames.add(borrowed);
    charge.accept(batch, borrowed);
    other.send(batch, borrowed);
    super.send(frames, local);
  }

  @Override
  public int receive(Frame[] into, int max) {
    Port other = borrowers;
    if (other == null) {
      return super.receive(into, max);
    }
    // They take turns, so that a busy one does not starve the other.
    borrowersFirst = !borrowersFirst;
    int got = borrowersFirst ? 0 : super.receive(into, max);
    int borrowed = other.receive(batch, Math.min(batch.length, max - got));
    if (borrowersFirst) {
      got = super.receive(into, max - borrowed);
    }
    for (int i = 0; i < borrowed; i++) {
      batch[i].zone(Bypass.BORROWED_ZONE);
      counters().rxBytes.add(batch[i].length());
      into[got++] = batch[i];
    }
    counters().rxFrames.add(borrowed);
    return got;
  }

  @Override
  public int room() {
    return borrowers == null
        ? super.room()
        : Math.min(batch.length, Math.min(super.room(), borrowers.room()));
  }

  @Override
  public void flush() {
    super.flush();
    if (borrowers != null) {
      borrowers.flush();
    }
  }

  @Override
  public boolean arm() {
    boolean waits = borrowers != null && borrowers.arm();
    return super.arm() || waits;
  }

  @Override
  public long deadline() {
    return borrowers == null ? super.deadline() : Math.min(super.deadline(), borrowers.deadline());
  }

  @Override
  public int pending() {
    return super.pending() + (borrowers == null ? 0 : borrowers.pending());
  }
}
