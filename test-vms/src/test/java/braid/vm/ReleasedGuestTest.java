package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.Machine;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A QEMU guest with one pair goes from this build to the latest release and back, by takeover and
/// by migration. That release's launcher is in `BRAID_RELEASED`.
@Tag("real")
@Tag("long")
class ReleasedGuestTest {
  private static final String FEATURES = "cat /sys/class/net/eth0/device/features";
  private static final String CARRIER_CHANGES = "cat /sys/class/net/eth0/carrier_changes";

  @Test
  void theGuestNegotiatesTheSameAndKeepsItsLink() {
    String released = System.getenv("BRAID_RELEASED");
    assertThat(released).as("BRAID_RELEASED, which ./dev test --all sets").isNotNull();
    try (PackagedHosts hosts = new PackagedHosts("released-guest")) {
      Machine alpha = hosts.add("alpha");
      Machine beta = hosts.add("beta");
      Child node = hosts.start(alpha, "braid node");
      MovableVm vm = new MovableVm(hosts.testbed, "vm", PackagedHosts.guest(alpha, 1));
      hosts.start(beta, released + " node");
      vm.awaitReady(Guest.BOOT);
      PackagedHosts.assertOnline(vm);
      String changes = vm.check(CARRIER_CHANGES);

      for (String launcher : List.of(released, "braid")) {
        Child next = hosts.start(alpha, launcher + " node --takeover");
        assertThat(node.awaitExit(Guest.BOOT)).isZero();
        node = next;
        PackagedHosts.assertOnline(vm);
      }
      for (Machine host : List.of(beta, alpha)) {
        vm.moveTo(PackagedHosts.guest(host, 1));
        PackagedHosts.assertOnline(vm);
      }
      assertThat(vm.check(CARRIER_CHANGES)).isEqualTo(changes);

      String features = vm.check(FEATURES);
      vm.close();
      QemuVm old = PackagedHosts.guest(beta, 1).apply("old").start(hosts.testbed);
      old.awaitReady(Guest.BOOT);
      assertThat(old.check(FEATURES)).isEqualTo(features);
    }
  }
}
