package braid.daemon.nic.beacon;

import braid.daemon.nic.uplink.NicLoads;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.nic.uplink.ProtectedBridge;
import braid.kernel.net.Link;
import braid.port.PortCounters;
import braid.ssi.beacon.BeaconSettings.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Measures whether a NIC is so full that its queues, and not its cable, may lose probes.
///
/// **Thread**: the control thread.
final class UplinkLoad {
  private static final long PERIOD_NANOS = Duration.ofMillis(900).toNanos();
  private static final int SATURATED_PERCENT = 50;
  private static final long UNKNOWN = -1;

  private long measuredAt = Long.MIN_VALUE / 2;
  private long received = UNKNOWN;
  private long sent = UNKNOWN;
  private boolean saturated;

  /// The load of a NIC, measured again if the last period is over.
  ///
  /// @param bridged the traffic of a protected bridge passes `wire` in the kernel
  Load of(NicUnit nic, Link wire, boolean bridged, long now) {
    ProtectedBridge bridge = bridged ? nic.bridge() : null;
    boolean busy = bridge != null && bridge.busy();
    if (now - measuredAt >= PERIOD_NANOS) {
      PortCounters counters = nic.ports().counted().counters();
      long in = bridge == null ? counters.rxBytes.get() : busy ? read(wire, "rx_bytes") : UNKNOWN;
      long out = bridge == null ? counters.txBytes.get() : busy ? read(wire, "tx_bytes") : UNKNOWN;
      long bytes = received == UNKNOWN ? 0 : Math.max(in - received, out - sent);
      saturated =
          NicLoads.percent(bytes, now - measuredAt, nic.link().speedMbps()) >= SATURATED_PERCENT;
      measuredAt = now;
      received = in;
      sent = out;
    }
    return saturated
        ? Load.SATURATED
        : busy || nic.usage().carriesOffloaded() ? Load.BUSY : Load.IDLE;
  }

  private static long read(Link wire, String counter) {
    try {
      Path file = Path.of("/sys/class/net", wire.name(), "statistics", counter);
      return Long.parseLong(Files.readString(file).strip());
    } catch (IOException | NumberFormatException _) {
      return UNKNOWN;
    }
  }
}
