package braid.tck.device;

import braid.tck.program.JudgedMachine.Step;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Judges one initialization in the trace of a machine (VIRTIO 2.1.1 and 3.1.1).
final class InitializationRules {
  private static final int ACKNOWLEDGE = 1;
  private static final int DRIVER = 2;
  private static final int DRIVER_OK = 4;
  private static final int FEATURES_OK = 8;

  /// The tests that only a trace decides.
  static final List<DriverRule> RULES =
      List.of(
          DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER,
          DriverRule.STATUS_BITS_ARE_NOT_CLEARED,
          DriverRule.NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK);

  private InitializationRules() {}

  /// @param steps  from one reset to the next
  /// @param legacy the driver uses the legacy interface, which has no FEATURES_OK
  static void look(Watch watch, List<Step> steps, boolean legacy) {
    String all =
        "; all steps: " + steps.stream().map(Step::toString).collect(Collectors.joining(", "));
    int status = 0;
    int everSet = 0;
    for (Step step : steps) {
      switch (step.kind()) {
        case FOUND -> status = step.value();
        case STATUS -> {
          write(watch, status, everSet, step.value(), legacy, all);
          status = step.value();
          everSet |= status;
        }
        case NOTIFICATION -> {
          // While QEMU resets a device, it still reports the notifications of the last driver.
          if (everSet != 0 && (everSet & DRIVER_OK) == 0) {
            watch.see(
                DriverRule.NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK,
                false,
                () -> "queue " + step.value() + " was notified before DRIVER_OK" + all);
          }
        }
      }
    }
    if ((everSet & DRIVER_OK) != 0) {
      watch.see(DriverRule.NO_NOTIFICATION_COMES_BEFORE_DRIVER_OK, true, () -> "");
    }
  }

  private static void write(
      Watch watch, int before, int everSet, int now, boolean legacy, String all) {
    Supplier<String> evidence =
        () -> "the driver wrote status %d after %d%s".formatted(now, before, all);
    // QEMU itself clears DRIVER_OK when a guest switches bus mastering off.
    boolean cleared = (before & ~now) != 0 && now != (before & ~DRIVER_OK);
    watch.see(DriverRule.STATUS_BITS_ARE_NOT_CLEARED, !cleared, evidence);
    // A driver has nothing to do between the first two bits, so it may set them together.
    boolean acknowledged = (now & DRIVER) == 0 || ((everSet | now) & ACKNOWLEDGE) != 0;
    int earlier = (now & (FEATURES_OK | DRIVER_OK)) == 0 ? 0 : ACKNOWLEDGE | DRIVER;
    earlier |= (now & DRIVER_OK) == 0 || legacy ? 0 : FEATURES_OK;
    watch.see(
        DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER,
        acknowledged && (earlier & ~everSet) == 0,
        evidence);
  }
}
