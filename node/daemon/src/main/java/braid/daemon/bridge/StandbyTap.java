package braid.daemon.bridge;

import braid.daemon.bond.BondUnit;
import braid.daemon.config.MacAddresses;
import braid.daemon.datapath.StandbyGate;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.SwitchUsers;
import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.wrap.CapturePort;
import braid.ssi.vswitch.RateLimit;
import braid.ssi.vswitch.SwitchPortConfig;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/// The standby port of a bridge, and its way to the bridge's bond.
///
/// **Thread**: the control thread; [#openUntil], [#tap], [#mac] and [#capturePort] any. Errors are
/// [braid.kernel.LinuxException].
final class StandbyTap {
  private static final int FRAMES = 128;
  private static final long HIGH = 0xfe00_0000_0000L;
  private static final long HIGHEST = 0xfeff_ffff_ffffL;

  private final NodeThreads threads;
  private final SwitchUsers users;
  private final String end;
  private final long mac;
  private final MemorySegment memory = NodeThreads.memory(KernelPort.memoryFor(FRAMES));
  private final KernelPort port;
  private final StandbyGate gate;
  private final CapturePort capturePort;
  private final Cable cable;
  private volatile Tap tap;

  /// Connects a TAP with the bond; it is not read before [#hold] ends.
  ///
  /// @param tap closed with this
  StandbyTap(NodeThreads threads, Tap tap, long mac, BondUnit bond) {
    this.threads = threads;
    this.users = bond.switchUsers();
    this.end = tap.name() + "@" + bond.spec().name();
    this.mac = mac;
    this.tap = tap;
    Mapping.keepSparse(memory);
    this.port = new KernelPort(tap.name(), tap, threads.ring(), threads.clock(), memory);
    this.gate = new StandbyGate(port, mac, threads.clock());
    this.capturePort = new CapturePort(gate);
    this.cable =
        new Cable(capturePort, threads.call(() -> users.plug(end, SwitchPortConfig.OPEN, _ -> {})));
    hold(true);
    threads.run(() -> threads.worker().add(cable));
  }

  /// An address for the TAP that is unique on the LAN. A bridge takes the lowest address of its
  /// ports, so it is higher than the bridge's.
  static long address(String node, Link bridge) {
    long hash = MacAddresses.of(node + " " + bridge.name() + " " + bridge.mac());
    return HIGHEST - hash % Math.max(1, HIGHEST - Math.max(HIGH, bridge.mac()));
  }

  /// Makes the TAP a working port of the bridge, whatever has happened to it.
  ///
  /// @param present as it is now, null when it was deleted
  /// @return false when it was one
  boolean restore(Netlink netlink, @Nullable Link present, Link bridge, int mtu) {
    gate.addressSharedWithHost(bridge.mac() == mac);
    if (present != null
        && present.master() == bridge.index()
        && present.up()
        && present.mtu() == mtu
        && present.mac() == mac) {
      return false;
    }
    if (present == null) {
      Tap next = Tap.open(port.name());
      threads.run(() -> port.attach(next));
      tap = next;
    }
    int index = netlink.requireLink(port.name()).index();
    netlink.setMac(index, mac);
    netlink.setMtu(index, mtu);
    netlink.setMaster(index, bridge.index());
    netlink.setUp(index, true);
    return true;
  }

  /// See [StandbyGate#openUntil]. It waits for the worker.
  void openUntil(long time) {
    threads.run(() -> {
      gate.openUntil(time);
      users.hub().occupied(end, time > threads.clock().nanos());
    });
  }

  /// Limits each direction to that many Mbit/s; 0 for no limit.
  void limit(int rateMbps) {
    RateLimit limit = rateMbps == 0 ? RateLimit.NONE : RateLimit.of(rateMbps * 1_000_000L);
    threads.run(() -> users.hub().configure(end, SwitchPortConfig.OPEN.limits(limit, limit)));
  }

  /// Lets frames wait in the kernel, or reads them.
  void hold(boolean on) {
    threads.run(() -> port.hold(on));
  }

  /// It stays owned by this, and is closed when the interface has to be made again.
  Tap tap() {
    return tap;
  }

  long mac() {
    return mac;
  }

  CapturePort capturePort() {
    return capturePort;
  }

  Fd fd() {
    return port.file().fd();
  }

  void close() {
    threads.run(() -> {
      threads.worker().remove(cable);
      users.unplug(end);
      port.close();
    });
    threads.retire(memory, () -> port.outstanding() == 0);
  }
}
