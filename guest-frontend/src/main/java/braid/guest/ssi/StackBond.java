package braid.guest.ssi;

import braid.guest.member.Device;
import braid.guest.member.DeviceWorker;
import braid.guest.member.Members;
import braid.port.FramePool;
import braid.ssi.BondMode;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.Bond;
import braid.ssi.bond.BondConfig;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.LearnedHosts;
import braid.ssi.bond.MemberConfig;
import braid.ssi.bond.MemberState;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.view.NicList;
import java.lang.foreign.Arena;
import java.security.SecureRandom;

/// The bond of a stack, with the settings that the service has by default.
///
/// **Thread**: as [Members.Hooks] says; the listener's methods run on the worker.
final class StackBond implements Members.Hooks, BondListener {
  /// A node reports a failed NIC at once, so the interval only limits how soon a node that hangs is
  /// noticed.
  private static final BondConfig CONFIG =
      BondConfig.DEFAULT.withMonitors(Continuity.GUEST.every(CcmInterval.MS_100));

  /// Eight probes for each member, and the announcements.
  private static final int CONTROL_FRAMES = 8 * Members.DEVICES_MAX + 160;

  private static final int CONTROL_BYTES = 192;

  private final DeviceWorker worker;
  private final Runnable changed;
  private final Bond bond;

  private final LearnedHosts hosts = new LearnedHosts(new SecureRandom().nextLong());
  private volatile long mac;

  /// @param changed runs on the worker after each change of a member or of a node's list
  StackBond(DeviceWorker worker, BondMode mode, Runnable changed) {
    this.worker = worker;
    this.changed = changed;
    var memory = Arena.ofAuto().allocate(FramePool.bytesFor(CONTROL_FRAMES, CONTROL_BYTES), 64);
    var control = new FramePool(memory, CONTROL_BYTES, 0);
    var clock = worker.worker().clock();
    this.bond =
        worker.call(() -> new Bond("ssi0", hosts, CONFIG.withMode(mode), control, clock, this));
  }

  /// Sets the address of the stack's user, once.
  void mac(long address) {
    mac = address;
    worker.run(() -> hosts.fix(address, worker.worker().clock().nanos()));
  }

  long mac() {
    return mac;
  }

  void mode(BondMode mode) {
    worker.run(() -> bond.reconfigure(CONFIG.withMode(mode)));
  }

  /// Whether each member that has a carrier has passed its checks; on the worker.
  boolean checked() {
    return bond.members().stream()
        .noneMatch(it ->
            it.link().up()
                && (it.state() == MemberState.DOWN || it.state() == MemberState.PROBING));
  }

  @Override
  public Bond bond() {
    return bond;
  }

  @Override
  public void add(Device device, MemberConfig member) {
    worker.run(() -> bond.add(device.port(), member));
  }

  @Override
  public void remove(String member) {
    worker.run(() -> {
      bond.remove(member);
      bond.flush();
    });
  }

  /// Devices that stand for no single NIC are preferred in their order.
  @Override
  public MemberConfig adjust(Device device, MemberConfig member) {
    NicList list = device.list();
    int priority = list != null && list.dedicated() ? member.priority() : -device.number();
    return new MemberConfig(member.name(), member.mac(), priority, 0, member.answers());
  }

  @Override
  public void changed() {
    changed.run();
  }

  @Override
  public void activeChanged(ActiveChange change) {
    changed.run();
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    changed.run();
  }
}
