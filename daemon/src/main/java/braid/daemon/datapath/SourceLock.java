package braid.daemon.datapath;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Port;
import braid.port.ThroughPort;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/// Learns a guest's address from its first frame if the configuration does not have it, because the
/// VMM may choose the address. From then on the guest may only use this one, until its driver
/// leaves.
///
/// A guest with a bond of its own uses several addresses on each of its devices, and may use any.
/// Its continuity check shows that, but not always before its first frame: after a pause or
/// migration a probe from another address may come first.
///
/// **Thread**: the worker.
public final class SourceLock extends ThroughPort {
  private static final int MACS_BYTES = 12;
  private static final long GROUP = 0x0100_0000_0000L;

  private final BooleanSupplier bonds;
  private final LongPredicate learned;
  private final Runnable released;
  private boolean locked;

  /// @param inner    the guest's port
  /// @param bonds    the guest is known to have a bond of its own
  /// @param learned  gets the first address; returns false to check the next frame again
  /// @param released run when a locked guest turns out to have a bond
  public SourceLock(Port inner, BooleanSupplier bonds, LongPredicate learned, Runnable released) {
    super(inner);
    this.bonds = bonds;
    this.learned = learned;
    this.released = released;
  }

  /// Another guest may follow.
  public void open() {
    locked = false;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int got = super.receive(into, max);
    if (bonds.getAsBoolean()) {
      if (locked) {
        locked = false;
        released.run();
      }
      return got;
    }
    for (int i = 0; i < got && !locked; i++) {
      Frame frame = into[i];
      if (frame.headLength() >= MACS_BYTES) {
        long source = frame.mac(Ethernet.SOURCE);
        locked = source != 0 && (source & GROUP) == 0 && learned.test(source);
      }
    }
    return got;
  }
}
