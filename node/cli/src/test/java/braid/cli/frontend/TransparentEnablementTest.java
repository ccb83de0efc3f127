package braid.cli.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `enable --transparent` and its `disable`, on a machine whose programs only answer.
/// `GuestNetworkTest` runs the script that undoes it.
class TransparentEnablementTest {
  private static final String START = "systemctl enable --now braid-guest-transparent";
  private static final String UNDO = Enablement.SCRIPT + " disable-transparent";

  private FakeGuestMachine machine;
  private Enablement steps;

  @BeforeEach
  void install(@TempDir Path root) {
    machine = new FakeGuestMachine(root);
    steps = new Enablement(machine, _ -> {});
    List.of(
            "tc -V",
            START,
            UNDO,
            "sh -c " + TransparentEnablement.AWAIT_START + " braid-guest-transparent")
        .forEach(command -> machine.answer(command, ""));
  }

  private void enable() {
    steps.enableTransparent(Enablement.Request.DEFAULT);
  }

  @Test
  void theConfigurationHasNoAddressAndAnEditedOneIsKept() {
    enable();
    assertThat(NodeYaml.read(machine.file(Enablement.CONFIGURATION)).guests().getFirst().mac())
        .isZero();
    machine.write(Enablement.CONFIGURATION, "edited");
    enable();
    assertThat(machine.read(Enablement.CONFIGURATION)).isEqualTo("edited");
  }

  @Test
  void disableRunsTheScriptAndReportsItsFailure() {
    enable();
    steps.disable();
    assertThat(machine.commands).containsOnlyOnce(UNDO);
    machine.uninstall(UNDO);
    assertThatThrownBy(steps::disable).hasMessageContaining("could not be removed");
  }

  @Test
  void eachModeRefusesTheOther() throws IOException {
    enable();
    assertThatThrownBy(() -> steps.enable(Enablement.Request.DEFAULT))
        .hasMessageContaining("transparent mode is enabled");
    Files.delete(machine.file(TransparentEnablement.ORIGINAL));
    machine.write(Enablement.PLAN, "");
    assertThatThrownBy(this::enable).hasMessageContaining("without --transparent");
  }

  @Test
  void neitherModeIsEnabledWhileTheBootMayBeWaitingForTheCommand() {
    machine.answer("systemctl show --value -p SystemState", "initializing\n");
    assertThatThrownBy(this::enable).hasMessageContaining("early part of its boot");
    assertThatThrownBy(() -> steps.enable(Enablement.Request.DEFAULT))
        .hasMessageContaining("early part of its boot");
    assertThat(machine.file(Enablement.CONFIGURATION)).doesNotExist();

    // This is the state during cloud-init's runcmd.
    machine.answer("systemctl show --value -p SystemState", "starting\n");
    enable();
    assertThat(machine.commands).contains(START);
  }

  @Test
  void aServiceThatDoesNotStartIsUndone() {
    machine.uninstall(START);
    assertThatThrownBy(this::enable).hasMessageContaining("service failed");
    assertThat(machine.commands).endsWith(UNDO);
  }
}
