package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A protected bridge whose uplink has VLAN devices, in a kernel that has them.
@Tag("real")
@Tag("long")
class BridgeVlanDevicesTest {
  /// The script has the steps and their checks.
  @Test
  void taggedGuestsFailOverWithTheBridgeAndOtherVlanDevicesAreNamed() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "bridge-vlan-devices"))) {
      UmlVm vm =
          UmlVm.start(testbed, new UmlVm.Options("host", 1536, List.of(), "", UmlVm.Kernel.NEW));
      vm.awaitReady(Guest.BOOT);
      // The guest has a /tmp of its own, where the application may lie on the host.
      String setUp =
          """
          mkdir /run/host && mount -t hostfs -o ro none /run/host
          export JAVA_HOME='%s' app='/run/host%s' modules='/run/host%s'
          """
              .formatted(
                  System.getProperty("java.home"),
                  BraidProgram.launcher().toRealPath().getParent().getParent(),
                  GuestFiles.here().newUmlModules().toRealPath());

      String said =
          vm.agent()
              .check(
                  setUp + Files.readString(Path.of("src", "test", "resources", "vlan-bridges.sh")),
                  Duration.ofMinutes(15));

      assertThat(said).contains("all tagged guests followed");
    }
  }
}
