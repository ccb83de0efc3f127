package braid.daemon.host;

import braid.daemon.config.ConfigException;
import braid.kernel.process.HeldName;
import java.util.Optional;

/// Only one process at a time may change the interfaces of this host: otherwise two nodes that
/// start together could both undo the same thing, or one could remove what the other begins to use.
/// A process that dies releases the lock.
public final class HostLock {
  private static final String NAME = "braid/interfaces";
  private static final long PAUSE_MILLIS = 5;
  private static final int TRIES = 2_000;

  private HostLock() {}

  /// Waits for it, 10 s at most.
  ///
  /// @return to be closed when all is done
  /// @throws ConfigException when another process holds it
  public static HeldName take() {
    for (int i = 0; i < TRIES; i++) {
      Optional<HeldName> held = HeldName.hold(NAME);
      if (held.isPresent()) {
        return held.get();
      }
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    throw new ConfigException(
        "interfaces of this host",
        "another node has been changing them for 10 s",
        "Check what that node is doing, and try again");
  }
}
