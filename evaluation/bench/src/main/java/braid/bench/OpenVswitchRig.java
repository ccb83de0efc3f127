package braid.bench;

import braid.vm.Child;
import braid.vm.demo.FailoverScene;
import braid.vm.demo.FaultKind;
import braid.vm.demo.OpenVswitch;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import java.util.List;

/// A [FailoverScene] with Open vSwitch in place of both nodes. Its only fault is the death of the
/// first. The front-ends listen at the scene's sockets.
final class OpenVswitchRig implements FaultRig {
  /// Huge pages of 2 MiB that it needs.
  static final int HUGE_PAGES = 2 * OpenVswitch.HUGE_PAGES;

  private final TwoHostsRig paths;
  private final OpenVswitch first;
  private final Child second;
  private Child running;
  private int starts;

  OpenVswitchRig(FailoverScene scene) {
    DefaultCluster hosts = scene.hosts();
    hosts.lan().checksums();
    paths = new TwoHostsRig(hosts, hosts.alpha(), false);
    first = on(scene, hosts.alpha());
    running = first.start("ovs-alpha");
    second = on(scene, hosts.beta()).start("ovs-beta");
  }

  private static OpenVswitch on(FailoverScene scene, Machine host) {
    return new OpenVswitch(
        scene.hosts().testbed(), "ovs-" + host.name(), host.network(), scene.socket(host));
  }

  @Override
  public void set(FaultKind kind, boolean broken) {
    if (broken) {
      running.signal("KILL");
    } else {
      starts++;
      running = first.start("ovs-alpha-" + starts);
    }
  }

  @Override
  public int path() {
    return paths.path();
  }

  @Override
  public boolean bondInNode() {
    return false;
  }

  @Override
  public void pause() {
    List.of(running, second).forEach(process -> process.signal("STOP"));
  }

  @Override
  public void resume() {
    List.of(running, second).forEach(process -> process.signal("CONT"));
  }
}
