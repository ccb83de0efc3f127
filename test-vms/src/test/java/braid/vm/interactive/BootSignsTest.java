package braid.vm.interactive;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.interactive.BootSigns.Stage;
import org.junit.jupiter.api.Test;

/// What is concluded from a console.
class BootSignsTest {
  private final BootSigns signs = new BootSigns();

  @Test
  void aBootGoesThroughItsStagesAndNeverBack() {
    signs.read("SeaBIOS\nBooting from Hard Disk...\n");
    assertThat(signs.stage()).isEqualTo(Stage.FIRMWARE);
    signs.read("[    0.000000] Command line: ro\n");
    assertThat(signs.activity()).contains("kernel starts");
    signs.read("Cloud-init v. 25.1 running 'init-local' at Mon\nCloud-init v. 25.1 running 'init'");
    signs.read("[   60.000000] random: crng init done\n");

    assertThat(signs.stage()).isEqualTo(Stage.CLOUD_INIT);
    assertThat(signs.activity()).contains("'init'");
    assertThat(signs.failure()).isNull();
  }

  @Test
  void onlyThePanicsAboutTheTimerComeByChance() {
    for (String cause :
        new String[] {
          "IO-APIC + timer doesn't work!", "timer doesn't work through Interrupt-remapped IO-APIC"
        }) {
      signs.read("Kernel panic - not syncing: " + cause + "\r\n");
      assertThat(signs.missedTimer()).isTrue();
    }
    signs.read("Kernel panic - not syncing: No working init found.\r\n");
    assertThat(signs.missedTimer()).isFalse();
    assertThat(signs.failure()).endsWith("No working init found.");
  }
}
