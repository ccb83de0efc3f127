package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import braid.port.Checkout;
import braid.vm.HelpFile;
import braid.vm.cluster.ClusterWiring;
import braid.vm.wiring.Topology;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which demo a command line runs.
class DemoOptionsTest {
  @Test
  void theDefaultIsSsiAndTakesTheOptionsOfTheFormerDefault() {
    DemoOptions options = new DemoOptions("--rounds", "3", "--tcp", "20", "--json", "a.json");

    assertThat(options.name()).isEqualTo("ssi");
    assertThat(options.ssiExtent().rounds()).isEqualTo(3);
    assertThat(options.ssiExtent().tcpMegabytes()).isEqualTo(20);
  }

  @Test
  void theGuestHasADeviceForEachNicUnlessAskedOtherwise() {
    assertThat(new DemoOptions().ssiExtent()).isEqualTo(SsiDemo.Extent.SHORT);
    assertThat(new DemoOptions("--one-device").ssiExtent()).isEqualTo(SsiDemo.Extent.ONE_DEVICE);
  }

  @Test
  void oneOptionNamesTheWiringAndTheLayouts() {
    DemoOptions options = new DemoOptions("wiring", "--wiring", "triangle", "--wiring=namespaces");

    assertThat(options.topologies()).containsExactly(Topology.TRIANGLE);
    assertThat(options.wiring()).isEqualTo(ClusterWiring.NAMESPACES);
    assertThat(new DemoOptions("--wiring", "sockets").wiring()).isEqualTo(ClusterWiring.SOCKETS);
  }

  @ParameterizedTest
  @CsvSource({
    "--wiring socket, socket",
    "--rounds 0, 1 to 1000",
    "--tcp many, many",
    "--json, --json",
    "clutser, clutser",
    "bridge --one-device, ssi"
  })
  void wrongArgumentsAreNamed(String arguments, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new DemoOptions(arguments.split(" ")))
        .withMessageContaining(message);
  }

  @Test
  void theHelpFileIsTheProgramsHelp() throws IOException {
    HelpFile.assertHolds("demo", DemoOptions.usage());
  }

  @Test
  void theManualTeachesTheCommandThatTurnsPoolingOn() {
    assertThat(Checkout.ROOT.resolve("docs/test-vms.md")).content().contains(SsiPooling.COMMAND);
  }

  @Test
  void anOptionOfBraidGuestStillRunsFailover() {
    assertThat(new DemoOptions("--guest", "--spin=50").name()).isEqualTo("failover");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new DemoOptions("ssi", "--guest", "--spin=50"))
        .withMessageContaining("failover");
  }
}
