package braid.daemon;

import braid.daemon.warmup.GuestRehearsal;
import java.util.function.BooleanSupplier;

/// A guest and a node in one process, for a moment, so that the code of a session is loaded before
/// a real guest waits for it. Outside the process only a socket is visible, in a directory that
/// only this user can enter.
public final class Rehearsal implements AutoCloseable {
  private Rehearsal() {}

  /// Runs it once. A failure is logged as a warning, unless the host was too slow.
  ///
  /// @param enough ends it early; any thread
  public static void run(BooleanSupplier enough) {
    GuestRehearsal.run(enough);
  }

  /// Does nothing: [#run] leaves nothing open.
  @Override
  public void close() {}
}
