package braid.host.session;

import static org.assertj.core.api.Assertions.assertThat;

import braid.virtio.vhostuser.FrontendMessage.ResetDevice;
import braid.virtio.vhostuser.FrontendMessage.SetFeatures;
import braid.virtio.vhostuser.FrontendMessage.SetVringEnable;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Only a machine that was loaded and does not start its device is reconnected.
class RestoreWatchTest {
  private long seconds;

  /// R is RESET_DEVICE, E enables a pair, F is SET_FEATURES, and a number is a pause in seconds.
  @ParameterizedTest
  @CsvSource({
    "restored, R E 9 E E 5, true",
    "restored by QEMU 7.2, E 9 E E 5, true",
    "reverted to a snapshot, R E E E F 9 R E E E 30, true",
    "restored and about to start, R E 9 E E 4, false",
    "restored with a link and paused later, R E E E F 99, false",
    "still arriving, R E 99, false",
    "connected again, 99, false",
    "without a driver, R E 1 R E R E 99, false",
    "without a driver on QEMU 7.2, E 1 E 1 E 99, false",
    "rebooted on QEMU 7.2, E 1 E E E 99, false",
    "with a slow driver, R E 1 R E E E 29, false"
  })
  void judgesTheMessagesOfAMachine(String machine, String steps, boolean overdue) {
    RestoreWatch watch = new RestoreWatch(() -> seconds * 1_000_000_000);
    for (String step : steps.split(" ", -1)) {
      switch (step) {
        case "R" -> watch.saw(new ResetDevice());
        case "F" -> watch.saw(new SetFeatures(0));
        case "E" -> List.of(0, 1).forEach(ring -> watch.saw(new SetVringEnable(ring, true)));
        default -> seconds += Long.parseLong(step);
      }
    }
    assertThat(watch.overdue()).as(machine).isEqualTo(overdue);
  }
}
