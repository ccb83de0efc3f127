package braid.bench;

import braid.vm.measure.UdpProbe;

/// The user of a contender's interface: a guest, or a substitute, with one end of the traffic.
interface End extends AutoCloseable {
  /// The traffic.
  UdpProbe probe();

  /// Pauses it and its traffic.
  void pause();

  /// Goes on.
  void resume();

  @Override
  void close();
}
