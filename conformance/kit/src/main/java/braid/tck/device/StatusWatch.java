package braid.tck.device;

import braid.tck.wire.Bits;
import braid.tck.wire.Request;
import braid.tck.wire.WireMessage;

/// Checks the device status that one session's front-end reports (VIRTIO 2.1.1 and 3.1.1).
///
/// QEMU does not pass its guest's status on. After SET_FEATURES it reads the back-end's status and
/// adds FEATURES_OK, and it adds the other bits when the rings start. Only that step is excused.
final class StatusWatch {
  private static final int ACKNOWLEDGE = 1;
  private static final int DRIVER = 2;
  static final int DRIVER_OK = 4;
  private static final int FEATURES_OK = 8;

  private final Watch watch;
  private int previousRequest;
  private boolean invented;

  StatusWatch(Watch watch) {
    this.watch = watch;
  }

  /// Looks at each message before it is served, with the status and the features until then.
  void look(WireMessage message, long status, long features) {
    if (message.request() == Request.SET_STATUS && message.u64() != 0) {
      if (status == 0 && message.u64() == FEATURES_OK && previousRequest == Request.GET_STATUS) {
        excuse();
      } else {
        change(status, message.u64(), (features & Bits.VERSION_1) == 0);
      }
    } else if (message.request() == Request.SET_FEATURES
        && (status & FEATURES_OK) != 0
        && !invented) {
      long added = message.u64() & ~features & ~Bits.LOG_ALL;
      watch.see(
          DriverRule.FEATURES_STAY_AFTER_FEATURES_OK,
          added == 0,
          () -> "0x%x were added".formatted(added));
    }
    previousRequest = message.request();
  }

  private void excuse() {
    invented = true;
    String status = "the front-end invents the status, as QEMU does, so the driver's is not seen";
    watch.leaveOut(DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER, status);
    watch.leaveOut(DriverRule.STATUS_BITS_ARE_NOT_CLEARED, status);
    watch.leaveOut(DriverRule.FEATURES_STAY_AFTER_FEATURES_OK, status);
    String features = "QEMU filters the feature bits between the driver and the kit";
    watch.leaveOut(DriverRule.ONLY_OFFERED_FEATURES_ARE_ACCEPTED, features);
    watch.leaveOut(DriverRule.AN_UNDEFINED_FEATURE_IS_LEFT_ALONE, features);
  }

  private void change(long before, long now, boolean legacy) {
    String change = before + " to " + now;
    boolean cleared = (before & ~now) != 0;
    if (before != 0) {
      watch.see(DriverRule.STATUS_BITS_ARE_NOT_CLEARED, !cleared, () -> change);
    }
    long all = before | now;
    long needed = (all & DRIVER) == 0 ? 0 : ACKNOWLEDGE;
    needed |= (all & (FEATURES_OK | DRIVER_OK)) == 0 ? 0 : ACKNOWLEDGE | DRIVER;
    needed |= (all & DRIVER_OK) == 0 || legacy ? 0 : FEATURES_OK;
    watch.see(DriverRule.STATUS_BITS_COME_IN_THEIR_ORDER, (needed & ~all) == 0, () -> change);
    if ((before & FEATURES_OK) != 0 && (now & DRIVER_OK) != 0) {
      watch.see(DriverRule.FEATURES_STAY_AFTER_FEATURES_OK, true, () -> "");
    }
  }
}
