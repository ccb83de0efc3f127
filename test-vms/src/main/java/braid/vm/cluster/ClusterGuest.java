package braid.vm.cluster;

import braid.vm.Guest;
import braid.vm.exec.Launcher;

/// A virtual machine on a [ClusterHost], named after it as in `alpha-guest`. It ends with the
/// cluster; no fault of its host ends it. It knows the other computers by their names.
public final class ClusterGuest extends Computer {
  private final String address;
  private final Guest vm;

  ClusterGuest(String name, String address, Guest vm, Launcher launcher) {
    super(name, launcher);
    this.address = address;
    this.vm = vm;
  }

  @Override
  public String address() {
    return address;
  }

  /// Returns the machine itself, for tools such as [braid.vm.measure.Iperf]. The front-end logs to the
  /// console of its process.
  public Guest vm() {
    return vm;
  }
}
