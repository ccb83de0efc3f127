package braid.cli.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.NodeYaml;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `enable --transparent` and its `disable`, on a machine whose programs only answer.
class TransparentEnablementTest {
  private static final String START = "systemctl enable --now braid-guest-transparent";

  private FakeGuestMachine machine;
  private Enablement steps;

  @BeforeEach
  void install(@TempDir Path root) {
    machine = new FakeGuestMachine(root);
    steps = new Enablement(machine, _ -> {});
    List.of(
            "tc -V",
            START,
            "systemctl disable --now braid-guest-transparent",
            "sh -c " + TransparentEnablement.AWAIT_START + " braid-guest-transparent")
        .forEach(command -> machine.answer(command, ""));
  }

  private void enable() {
    steps.enableTransparent(Enablement.Request.DEFAULT);
  }

  private String[] files() {
    return machine.file("/etc/braid").toFile().list();
  }

  @Test
  void theConfigurationHasNoAddressAndOnlyAnEditedOneIsKept() {
    enable();
    assertThat(NodeYaml.read(machine.file(Enablement.CONFIGURATION)).guests().getFirst().mac())
        .isZero();
    steps.disable();
    assertThat(files()).containsExactly("braid.yaml");
    enable();
    machine.write(Enablement.CONFIGURATION, "edited");
    enable();
    steps.disable();
    assertThat(machine.read(Enablement.CONFIGURATION + ".old")).isEqualTo("edited");
  }

  @Test
  void eachModeRefusesTheOther() {
    enable();
    assertThatThrownBy(() -> steps.enable(Enablement.Request.DEFAULT))
        .hasMessageContaining("transparent mode is enabled");
    steps.disable();
    machine.write(Enablement.PLAN, "");
    assertThatThrownBy(this::enable).hasMessageContaining("without --transparent");
  }

  @Test
  void aServiceThatDoesNotStartLeavesNothing() {
    machine.uninstall(START);
    assertThatThrownBy(this::enable).hasMessageContaining("service failed");
    assertThat(files()).containsExactly("braid.yaml");
  }
}
