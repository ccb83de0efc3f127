package braid.daemon.datapath;

import braid.kernel.net.LoopProbe;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.wrap.ThroughPort;

/// Wraps the standby TAP of a bridge: frames pass only until a time that the lease's holder sets.
/// So frames that waited during a stall of the node are not forwarded after the lease has expired.
///
/// **Thread**: the worker.
public final class StandbyGate extends ThroughPort {
  private final long mac;
  private final Clock clock;
  private final Counter notReceived;
  private final Counter notSent;
  private long openUntil = Long.MIN_VALUE;
  private volatile boolean sharedWithHost;

  /// A closed gate.
  ///
  /// @param mac the TAP's own address, which switches must learn only at the uplink
  public StandbyGate(Port tap, long mac, Clock clock) {
    super(tap);
    this.mac = mac;
    this.clock = clock;
    this.notReceived = tap.counters().shared("rx_drop_inactive");
    this.notSent = tap.counters().shared("tx_drop_inactive");
  }

  /// Sets when it closes, in nanoseconds on the worker's clock.
  public void openUntil(long time) {
    openUntil = time;
  }

  /// Sets whether the bridge has taken the TAP's address, as one without other ports does. The
  /// host's frames then have it as their source, and may leave. Any thread.
  public void addressSharedWithHost(boolean shared) {
    sharedWithHost = shared;
  }

  @Override
  public int receive(Frame[] into, int max) {
    return filter(into, super.receive(into, max), sharedWithHost, notReceived);
  }

  @Override
  public void send(Frame[] frames, int count) {
    super.send(frames, filter(frames, count, false, notSent));
  }

  private int filter(Frame[] frames, int count, boolean passOwn, Counter dropped) {
    boolean open = clock.nanos() < openUntil;
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      // A loop probe of the blocked uplink would come back here, though there is no loop.
      if (open
          && frame.headLength() >= Ethernet.HEADER_BYTES
          && (passOwn || frame.mac(Ethernet.SOURCE) != mac)
          && frame.mac(Ethernet.DESTINATION) != LoopProbe.GROUP) {
        frames[kept++] = frame;
      } else {
        dropped.add(1);
        frame.release();
      }
    }
    return kept;
  }
}
