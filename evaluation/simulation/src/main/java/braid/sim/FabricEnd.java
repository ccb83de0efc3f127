package braid.sim;

import braid.fabric.FabricSessions;

/// A process that others connect to over the [Network].
interface FabricEnd {
  /// Where it runs.
  Host host();

  /// The sessions on its NICs.
  FabricSessions sessions();

  /// How long its attempts to connect may take, nanoseconds.
  long handshake();
}
