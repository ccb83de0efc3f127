package braid.host.session;

import braid.port.Clock;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.ResetDevice;
import braid.virtio.vhostuser.FrontendMessage.SetFeatures;
import braid.virtio.vhostuser.FrontendMessage.SetVringEnable;
import braid.virtio.vhostuser.FrontendMessage.SetVringKick;

/// Notices a QEMU that has loaded a machine's state and does not start its device.
///
/// QEMU saves the link's state with the machine, and sets the link up only when a back-end
/// connects. So a machine that was saved or migrated without a link needs a new connection after
/// the load. No message announces a load, but the enables of the first ring tell it:
///
/// | event | messages |
/// |---|---|
/// | reset, also at QEMU's start | RESET_DEVICE, which QEMU 7.2 omits; then at most one enable |
/// | load | two enables in direct succession |
/// | a driver negotiates | a reset, and up to two enables |
/// | the device starts | SET_FEATURES |
///
/// A machine that waits for its state, has no driver yet, or was merely paused is therefore left
/// alone. One that stays paused after the load looks like one without a link.
///
/// **Thread**: the one that holds the device's lock.
final class RestoreWatch {
  private static final long SUCCESSION_NANOS = 250_000_000;
  private static final long START_NANOS = 5_000_000_000L;

  /// After a second reset the cause is either a snapshot or a slow driver.
  private static final long DRIVER_NANOS = 30_000_000_000L;

  private final Clock clock;
  private long resets;
  private long enables;
  private long enabledAt;
  private boolean loaded;
  private boolean started;

  RestoreWatch(Clock clock) {
    this.clock = clock;
  }

  /// Notes a message of the front-end.
  void saw(FrontendMessage message) {
    if (message instanceof ResetDevice) {
      resets++;
      enables = 0;
      loaded = false;
      started = false;
    } else if (message instanceof SetFeatures || message instanceof SetVringKick) {
      started = true;
    } else if (message instanceof SetVringEnable enable) {
      long now = clock.nanos();
      if (enable.index() == 0) {
        enables++;
        loaded =
            enables >= 2 && (resets > 0 || (enables <= 3 && now - enabledAt < SUCCESSION_NANOS));
      }
      enabledAt = now;
    }
  }

  /// Whether the device should have started by now.
  boolean overdue() {
    return loaded
        && !started
        && clock.nanos() - enabledAt >= (resets > 1 ? DRIVER_NANOS : START_NANOS);
  }
}
