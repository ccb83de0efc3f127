package braid.bench;

import braid.vm.demo.FaultKind;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.util.Set;

/// One way to make one interface of two NICs, running, with the probe's traffic on it: path 0 is
/// preferred, path 1 takes over.
///
/// One thread. Contenders run in turn: the others are paused, since all share one machine.
///
/// @param name    for tables, with the settings that matter
/// @param catches the faults that it can notice with these settings
/// @param rig     its nodes
/// @param user    the user of the interface, with the traffic
record Contender(String name, Set<FaultKind> catches, FaultRig rig, End user)
    implements AutoCloseable {
  /// The traffic on it.
  UdpProbe probe() {
    return user.probe();
  }

  /// Pauses it and its traffic.
  void pause() {
    user.pause();
    rig.pause();
  }

  /// Goes on.
  void resume() {
    rig.resume();
    user.resume();
  }

  /// Ends the traffic.
  ///
  /// @return the reports of both ends
  Traffic.Reports finish() {
    return probe().finish();
  }

  @Override
  public void close() {
    user.close();
  }
}
