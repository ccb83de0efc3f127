package braid.bench;

import braid.vm.demo.ClusterScene;
import braid.vm.demo.FaultKind;
import braid.vm.demo.Scene;

/// Two nodes; the path in use is the one that the LAN's switch uses towards the guest.
///
/// @param preferred the node of path 0
record SceneRig(Scene scene, int preferred) implements FaultRig {
  @Override
  public void set(FaultKind kind, boolean broken) {
    kind.set(scene, preferred, broken);
  }

  @Override
  public int path() {
    int node = scene.path();
    return node < 0 ? -1 : Math.abs(node - preferred);
  }

  @Override
  public boolean bondInNode() {
    return scene instanceof ClusterScene;
  }

  @Override
  public void pause() {
    scene.pause();
  }

  @Override
  public void resume() {
    scene.resume();
  }
}
