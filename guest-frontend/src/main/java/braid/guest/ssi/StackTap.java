package braid.guest.ssi;

import braid.guest.Offloads;
import braid.guest.member.DeviceWorker;
import braid.guest.member.TapLink;
import braid.kernel.LinuxException;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.ssi.ip.IpPrefix;
import java.lang.foreign.MemorySegment;
import java.util.List;

/// A stack as an interface of the kernel.
///
/// **Thread**: one of the stack's control threads at a time.
final class StackTap {
  /// Each frame has room for 64 KiB. A device that hangs keeps 128, and the others need some too.
  static final int FRAMES = 192;

  static final int FRAME_BYTES = Frame.HEADER_BYTES + Frame.BYTES_MAX;

  private final DeviceWorker worker;
  private final Port bond;
  private final Tap tap;
  private final int index;
  private final KernelPort port;
  private final Cable cable;
  private final TapLink shown = new TapLink();
  private int shownMtu;

  /// Sets the interface up, without a carrier.
  ///
  /// @param memory for the frames that the kernel sends, where the devices can read them
  StackTap(
      DeviceWorker worker,
      SsiStack stack,
      MemorySegment memory,
      String name,
      List<IpPrefix> addresses) {
    this.worker = worker;
    this.bond = stack.port();
    this.shownMtu = stack.mtu();
    this.tap = Tap.open(name);
    try (Netlink netlink = new Netlink()) {
      tap.carrier(false);
      shown.offload(tap, stack.offloads());
      index = netlink.requireLink(tap.name()).index();
      netlink.setMac(index, stack.mac());
      netlink.setMtu(index, shownMtu);
      netlink.setUp(index, true);
      addresses.forEach(it -> netlink.addUsableAddress(index, it.address(), it.bits()));
    } catch (RuntimeException e) {
      tap.close();
      throw e;
    }
    var clock = worker.worker().clock();
    this.port = worker.call(() -> new KernelPort(tap.name(), tap, worker.ring(), clock, memory));
    this.cable = new Cable(port, bond);
    worker.run(() -> worker.worker().add(cable));
  }

  KernelPort port() {
    return port;
  }

  /// Makes the interface agree with the stack; four times a second, and after each change.
  void follow(int mtu, Offloads offloads) {
    shown.link(
        worker.worker().ended() ? LinkState.DOWN : worker.call(bond::link), TapLink.GUEST_DELAY);
    try {
      shown.offload(tap, offloads);
      shown.show(tap, false, true);
      if (mtu != shownMtu) {
        try (Netlink netlink = new Netlink()) {
          netlink.setMtu(index, mtu);
        }
        shownMtu = mtu;
      }
    } catch (LinuxException _) {
      // It was deleted, which the stack's problems say, or moved to another namespace. Frames that
      // exceed the MTU there show as drops.
    }
  }

  /// Removes the interface, unless it was persistent; on the worker.
  void close() {
    worker.worker().remove(cable);
    port.close();
  }
}
