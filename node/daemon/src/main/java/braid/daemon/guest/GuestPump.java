package braid.daemon.guest;

import braid.daemon.runtime.LinkWatch;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Port;
import braid.port.Pump;
import braid.port.wake.Sleeper;
import braid.port.wake.WakeSource;
import braid.port.wrap.ThroughPort;
import org.jspecify.annotations.Nullable;

/// A guest's cable and the watch of its link, as one pump that sleeps while the guest is idle.
///
/// The device and the switch port wake it. A port between them that gets work in any other way than
/// by a frame or its deadline needs a call of [#wake].
///
/// **Thread**: the worker's.
final class GuestPump implements Pump {
  private final LinkWatch watch;
  private final Sleeper sleeper;

  /// Null for a TAP with queues on several workers, which is polled.
  private final @Nullable WakeSource device;

  private @Nullable Cable cable;
  private @Nullable Port end;
  private @Nullable WakeSource switchPort;
  private boolean held;

  /// One without a cable.
  GuestPump(Port attachment, LinkWatch watch) {
    this.watch = watch;
    this.sleeper = new Sleeper(attachment.name(), this::idle);
    this.device = attachment instanceof KernelPort tap ? tap.wakeSource() : asSource(attachment);
  }

  private static @Nullable WakeSource asSource(Port port) {
    return port instanceof WakeSource source ? source : null;
  }

  /// What the worker gets together with this.
  Sleeper sleeper() {
    return sleeper;
  }

  void wake() {
    sleeper.wake();
  }

  /// Connects the guest.
  ///
  /// @param toSwitch the switch port with its wrappers
  /// @param polled other guests' pumps change what this one has to do, so it never sleeps
  void connect(Port guest, Port toSwitch, boolean polled) {
    Port innermost = toSwitch;
    while (innermost instanceof ThroughPort wrapper) {
      innermost = wrapper.inner();
    }
    cable = new Cable(guest, toSwitch);
    end = toSwitch;
    held = false;
    switchPort = polled ? null : asSource(innermost);
    if (switchPort != null) {
      switchPort.onWork(this::wake);
    }
    if (device != null) {
      device.onWork(this::wake);
    }
    wake();
  }

  void disconnect() {
    cable = null;
    end = null;
    switchPort = null;
  }

  boolean connected() {
    return cable != null;
  }

  /// Leaves the frames in their queues, or moves them again.
  void hold(boolean on) {
    held = on;
    if (!on) {
      watch.pump(); // or the switch may take it for absent when the first frames come
    }
    wake();
  }

  /// Nothing announces that the switch has room again.
  private boolean idle() {
    return device != null
        && (end == null
            || held
            || (switchPort != null && switchPort.idle() && end.room() > 0 && device.idle()));
  }

  @Override
  public int pump() {
    return (cable == null || held ? 0 : cable.pump()) + watch.pump();
  }

  @Override
  public boolean arm() {
    return (cable != null && !held && cable.arm()) || watch.arm();
  }

  @Override
  public long deadline() {
    return cable == null || held ? Long.MAX_VALUE : cable.deadline();
  }
}
