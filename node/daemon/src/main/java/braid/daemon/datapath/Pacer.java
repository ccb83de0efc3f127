package braid.daemon.datapath;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.Port;
import braid.port.offload.WireLength;
import braid.port.wrap.ThroughPort;

/// Lowers a NIC's [Port#byteRoom] to a rate, by a token bucket. It holds and drops no frame.
///
/// **Thread**: the worker's.
public final class Pacer extends ThroughPort {
  /// A rate that is not renewed ends, so a control thread that hangs slows nobody down.
  private static final long VALID_NANOS = 250_000_000;

  private static final long BURST_NANOS = 2_000_000;

  /// Room is collected for so long before the worker wakes.
  private static final long BATCH_NANOS = 250_000;

  private final WireLength wire = new WireLength();
  private final Clock clock;
  private final Counter paced;
  private double bytesPerNano;
  private long validUntil;

  /// When all that was sent has left, at the rate.
  private long busyUntil = Long.MIN_VALUE;

  /// Without a rate at first.
  public Pacer(Port nic, Clock clock) {
    super(nic);
    this.clock = clock;
    this.paced = nic.counters().shared("tx_paced");
  }

  /// Sets the rate for the next 250 ms.
  ///
  /// @param bytesPerSecond with the headers of each segment; 0 for none
  public void rate(double bytesPerSecond) {
    bytesPerNano = bytesPerSecond / 1e9;
    validUntil = clock.nanos() + VALID_NANOS;
  }

  private boolean on() {
    return bytesPerNano > 0 && clock.nanos() < validUntil;
  }

  private long freeSince() {
    return Math.max(busyUntil, clock.nanos() - BURST_NANOS);
  }

  @Override
  public void send(Frame[] frames, int count) {
    charge(frames, count);
    inner().send(frames, count);
  }

  /// Counts frames against the rate, also those that reach the same link by another port.
  public void charge(Frame[] frames, int count) {
    if (on()) {
      long bytes = 0;
      for (int i = 0; i < count; i++) {
        // A guest may ask for tiny segments, and the other guests would wait for their headers.
        bytes += Math.min(wire.of(frames[i]), 2L * frames[i].length());
      }
      busyUntil = Math.min(validUntil, freeSince() + (long) (bytes / bytesPerNano));
      paced.add(count);
    }
  }

  @Override
  public int byteRoom() {
    if (!on()) {
      return inner().byteRoom();
    }
    long free = clock.nanos() - freeSince();
    return free < BATCH_NANOS
        ? 0
        : Math.min(inner().byteRoom(), (int) Math.ceil(free * bytesPerNano));
  }

  @Override
  public long deadline() {
    long due = busyUntil + BATCH_NANOS;
    return Math.min(inner().deadline(), on() && due > clock.nanos() ? due : Long.MAX_VALUE);
  }
}
