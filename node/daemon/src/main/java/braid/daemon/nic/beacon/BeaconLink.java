package braid.daemon.nic.beacon;

import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.net.Link;
import braid.kernel.net.PacketSocket;
import braid.nic.KernelPort;
import braid.port.FramePool;
import braid.ssi.beacon.BeaconMonitor;
import braid.ssi.beacon.BeaconSettings;
import braid.ssi.plan.PortEvidence;
import java.lang.foreign.MemorySegment;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.LongPredicate;

/// A running monitor with its socket on one interface.
///
/// **Thread**: the control thread; [#report] any; [#settings] and [#configure] one at a time.
final class BeaconLink {
  private static final int SEND_FRAMES = 1;
  private static final int RECEIVE_FRAMES = 8;

  private final NodeThreads threads;
  private final NicUnit nic;
  private final Runnable changed;
  private final MemorySegment sent =
      NodeThreads.memory(FramePool.bytesFor(SEND_FRAMES, BeaconMonitor.FRAME_BYTES));
  private final MemorySegment received = NodeThreads.memory(KernelPort.memoryFor(RECEIVE_FRAMES));
  private final FramePool pool = new FramePool(sent, BeaconMonitor.FRAME_BYTES, 0);
  private final PacketSocket socket;
  private final KernelPort wire;
  private final KernelInterface host;
  private final BeaconMonitor monitor;
  private volatile BeaconSettings settings;
  private long hostMac;
  private volatile PortEvidence report;

  /// Opens the socket and starts the monitor.
  ///
  /// @param guests  see [BeaconMonitor.Parts]
  /// @param changed called on the worker when [#report] has changed
  /// @throws braid.kernel.LinuxException when the kernel refuses
  BeaconLink(
      NodeThreads threads,
      NicUnit nic,
      Link link,
      UUID key,
      BeaconSettings settings,
      LongPredicate guests,
      Runnable changed) {
    this.threads = threads;
    this.nic = nic;
    this.settings = settings;
    this.changed = changed;
    this.socket = PacketSocket.openForProbes(link, settings.mac());
    this.wire =
        new KernelPort(
            nic.spec().name() + "/beacons", socket, threads.ring(), threads.clock(), received);
    this.host =
        new KernelInterface(link, socket, nic.ports().counted().counters(), threads.worker()::wake);
    boolean onUplink = settings.mac() != link.mac();
    var parts =
        new BeaconMonitor.Parts(
            nic.ports().beacons(),
            wire,
            host,
            pool,
            nic.ports().arpBudget(),
            key,
            guests,
            () -> onUplink && nic.borrowing());
    var random = new SplittableRandom(UUID.randomUUID().getLeastSignificantBits());
    this.monitor = new BeaconMonitor(parts, settings, threads.clock(), random, this::reported);
    this.report = monitor.report();
    threads.run(() -> {
      nic.ports().beacons().monitor(monitor);
      threads.worker().add(monitor);
    });
  }

  /// On the worker.
  private void reported() {
    report = monitor.report();
    changed.run();
  }

  PortEvidence report() {
    return report;
  }

  BeaconSettings settings() {
    return settings;
  }

  /// Lets the socket receive the ARP replies to the host's MAC address, 0 for none.
  ///
  /// @throws braid.kernel.LinuxException when the kernel refuses
  void receiveFor(long mac) {
    if (mac != 0 && mac != hostMac) {
      socket.receiveProbesFor(settings.mac(), mac);
      hostMac = mac;
    }
  }

  void configure(BeaconSettings next) {
    if (!next.equals(settings)) {
      settings = next;
      threads.run(() -> {
        monitor.configure(next);
        if (!monitor.report().equals(report)) {
          reported();
        }
      });
    }
  }

  void close() {
    threads.run(() -> {
      nic.ports().beacons().monitor(null);
      threads.worker().remove(monitor);
      wire.close();
      host.close();
    });
    threads.retire(sent, pool::balanced);
    threads.retire(received, () -> wire.outstanding() == 0);
  }
}
