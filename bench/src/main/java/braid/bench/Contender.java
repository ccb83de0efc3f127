package braid.bench;

import braid.vm.Traffic;
import braid.vm.UdpProbe;
import braid.vm.demo.FaultKind;
import braid.vm.demo.Scene;
import java.util.Set;

/// One way to make one interface of two NICs, running, with the probe's traffic on it: path 0 is
/// preferred, path 1 takes over.
///
/// One thread. Contenders run in turn: the others are paused, since all share one machine.
///
/// @param name      for tables, with the settings that matter
/// @param catches   the faults that it can notice with these settings
/// @param scene     its two nodes
/// @param preferred the node of path 0
/// @param user      the user of the interface, with the traffic
record Contender(String name, Set<FaultKind> catches, Scene scene, int preferred, End user)
    implements AutoCloseable {
  /// Breaks path 0; returns without waiting for the effect.
  void hurt(FaultKind kind) {
    kind.set(scene, preferred, true);
  }

  /// Repairs path 0; returns when it can be used again.
  void heal(FaultKind kind) {
    kind.set(scene, preferred, false);
  }

  /// The path that the LAN's switch uses towards the guest: 0, 1, or -1 while it knows none.
  int path() {
    int node = scene.path();
    return node < 0 ? -1 : Math.abs(node - preferred);
  }

  /// The traffic on it.
  UdpProbe probe() {
    return user.probe();
  }

  /// Pauses it and its traffic.
  void pause() {
    user.pause();
    scene.pause();
  }

  /// Goes on.
  void resume() {
    scene.resume();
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
