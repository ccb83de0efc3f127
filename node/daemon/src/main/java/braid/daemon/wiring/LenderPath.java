package braid.daemon.wiring;

import braid.daemon.bond.RemoteMember;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.runtime.NodeThreads;
import braid.fabric.FabricPath;
import braid.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Checks that a failover on request does not cut the session that it needs. A bridge that borrows
/// blocks its uplink, and a session may be using that uplink until a better path is ready.
///
/// **Thread**: any but the worker and the control thread, because it waits for them.
public final class LenderPath {
  /// Less than a client waits for the answer to its command.
  private static final Duration PATIENCE = Duration.ofSeconds(7);

  private static final Duration POLL = Duration.ofMillis(20);

  private LenderPath() {}

  /// Waits up to 7 s for a member's session to leave the bridge's uplink.
  ///
  /// @return false if the session still has no other working path; true also for a member that has
  ///     no session
  public static boolean awaitIndependent(NodeThreads threads, BridgeUnit bridge, String member) {
    if (!(bridge.bond().member(member) instanceof RemoteMember lender)) {
      return true;
    }
    long end = Clock.SYSTEM.nanos() + PATIENCE.toNanos();
    while (threads.call(() -> lender.connected() && !lender.sharesMemory())) {
      HostSnapshot now = threads.host().current();
      HostNetwork host = HostNetwork.of(now.links(), now.addresses(), now.routes().interfaces());
      List<FabricPath.Use> others =
          threads.call(lender::paths).stream()
              .filter(status -> !host.bridgedOver(status.path().address(), bridge.uplink()))
              .map(FabricPath.Status::use)
              .toList();
      if (others.contains(FabricPath.Use.ACTIVE)) {
        return true;
      }
      if (Clock.SYSTEM.nanos() >= end || Thread.currentThread().isInterrupted()) {
        // A path that has flapped is held down for up to a minute, but takes over from a cut one.
        return others.contains(FabricPath.Use.STANDBY);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }
}
