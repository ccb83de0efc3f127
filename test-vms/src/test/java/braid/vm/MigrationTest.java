package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.demo.MigrationDemo;
import braid.vm.demo.MigrationScene;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/// A running guest of QEMU moves from one node to another, and its one interface goes with it.
@Tag("real")
@Tag("long")
class MigrationTest {
  private static final Path LOGS = Path.of("target", "logs");

  @ParameterizedTest
  @EnumSource
  void aGuestMovesToAnotherNodeAndBackWithItsTraffic(QemuVm.Version version) {
    MigrationDemo.Extent there = new MigrationDemo.Extent(2, List.of(MigrationScene.Backend.BRAID));
    JsonNode result =
        new MigrationDemo(System.out).run(LOGS.resolve("migration-" + version), version, there);
    assertThat(result.path("ok").booleanValue(false)).as("TCP streams are equal").isTrue();
    assertThat(result.path("faults")).as("two of each kind").hasSize(4);
    FaultAssertions.assertTrafficRecovers(result.path("faults"));
    for (JsonNode move : result.path("faults")) {
      assertThat(move.path("sent").longValue()).isPositive();
      // What the LAN sends to a paused guest is lost, so that count only tells the machine's speed.
      assertThat(move.required("guest_to_lan").required("lost").longValue())
          .as("lost from the guest in %s", move)
          .isZero();
    }
  }

  @Test
  void aMigrationThatIsCancelledLeavesTheGuestWhereItIsAndCanBeRepeated() {
    try (Testbed testbed = Testbed.open(LOGS.resolve("migration-cancelled"))) {
      MigrationScene scene =
          new MigrationScene(testbed, MigrationScene.Backend.BRAID, QemuVm.Version.DEBIAN_13);
      MovableVm vm = testbed.own(new MovableVm(testbed, "vm", scene.host(0)));
      vm.awaitReady(Guest.BOOT);
      String boot = vm.check("cat /proc/sys/kernel/random/boot_id");
      vm.hesitate(scene.host(1));
      assertReached(scene);
      assertThat(vm.moveTo(scene.host(1))).isPositive();
      assertReached(scene);
      assertThat(vm.check("cat /proc/sys/kernel/random/boot_id")).isEqualTo(boot);
    }
  }

  private static void assertReached(MigrationScene scene) {
    // The LAN learns where the guest is when the guest announces itself.
    scene.lan().run("ping", "-c", "1", "-w", "20", Topology.GUEST);
    new Pings(20, 10, Topology.GUEST).assertAnswered(scene.lan());
  }
}
