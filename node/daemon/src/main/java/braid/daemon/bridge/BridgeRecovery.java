package braid.daemon.bridge;

import braid.daemon.config.ConfigException;
import braid.daemon.host.BridgeCheck;
import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.process.Supervisor;
import braid.port.Clock;
import braid.ssi.announce.AnnounceConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The program that a [Watchdog] runs. The kernel has unblocked the uplink by itself; this clears
/// the FDB entries of the standby port and announces the stations on the uplink.
///
/// It cannot tell when the uplink forwards, so it repeats that until switches have forgotten the
/// old way or a node is back. A service manager waits for it before it restarts a dead node, so
/// under one it announces once.
public final class BridgeRecovery {
  private static final long POLL_NANOS = 100_000_000;

  private BridgeRecovery() {}

  /// The overload that has stalled a node can make the start of this JVM take many seconds.
  private static long uptimeNanos() {
    return TimeUnit.MILLISECONDS.toNanos(ManagementFactory.getRuntimeMXBean().getUptime());
  }

  /// Runs it. Bytes on standard input are the node's sign of life, and are left there.
  /// Descriptor 3 is the file of the [RecentStations].
  ///
  /// @param args the bridge, its standby port, and that port's interface index
  public static void main(String[] args) throws IOException {
    try (Netlink netlink = new Netlink();
        BridgeLease lease = BridgeLease.open(args[0]);
        HostMonitor monitor = HostMonitor.start();
        BridgeAnnouncer announcer =
            new BridgeAnnouncer(monitor, netlink, Path.of("/proc/self/fd/3"))) {
      long end = Clock.SYSTEM.nanos() + BridgeAnnouncer.AGEING_NANOS;
      boolean begun = false;
      for (long now = Clock.SYSTEM.nanos();
          now < end && System.in.available() == 0;
          now = Clock.SYSTEM.nanos()) {
        HostSnapshot snapshot = monitor.current();
        BridgeCheck host = new BridgeCheck(args[0], snapshot.links(), "bridge " + args[0]);
        Link standby = snapshot.link(args[1]).filter(link -> link.master() != 0).orElse(null);
        if (standby == null
            ? begun && announcer.announced() && Supervisor.here().listens()
            : standby.index() != Integer.parseInt(args[2])) {
          return;
        }
        long next = now + POLL_NANOS;
        if (!lease.held()) {
          BridgeLinks own =
              new BridgeLinks(host.bridge(), host.uplink().orElseThrow(host::noUplink), standby);
          BridgeLinks at = own.with(VlanPorts.present(own, snapshot));
          // The way through the node worked until just now, and nothing is known of the uplink.
          announcer.observe(!begun, true, now);
          if (!begun) {
            begun = true;
            System.err.println(
                "braid: bridge "
                    + args[0]
                    + " has lost its node; its stations are announced on "
                    + at.uplink().name());
            at.returnToUplink(new BridgePorts(netlink));
            announcer.startedLate(uptimeNanos());
            announcer.restart(now);
          }
          next = announcer.turn(at, at.uplink(), true, AnnounceConfig.DEFAULT.rate(), now);
          announcer.remember(at, now);
        }
        LockSupport.parkNanos(next - Clock.SYSTEM.nanos());
      }
    } catch (ConfigException | LinuxException e) {
      System.err.println("braid: " + e.getMessage());
    }
  }
}
