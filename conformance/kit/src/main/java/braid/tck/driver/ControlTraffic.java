package braid.tck.driver;

import braid.tck.driver.Virtqueue.Used;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;

/// Harmless commands in the control queue.
final class ControlTraffic extends QueueTraffic {
  private static final byte[] PROMISCUOUS_ON = {0, 0, 1};
  private static final int GROUPS = 16;

  private ControlTraffic(NetDriver driver) {
    super(driver, driver.controlRing());
  }

  static ControlTraffic open(Subject subject, Setup setup) {
    return new ControlTraffic(
        NetDriver.attach(
            subject, setup.must(Bits.CTRL_VQ).may(Bits.CTRL_RX).protocol(Bits.P_CONFIG)));
  }

  /// MAC_TABLE_SET, which is long enough for many descriptors.
  private static byte[] addressTable() {
    PayloadBytes command = new PayloadBytes().raw(new byte[] {1, 0}).u32(0).u32(GROUPS);
    for (int i = 0; i < GROUPS; i++) {
      command.raw(new byte[] {1, 0, 0x5e, 1, 2, (byte) i});
    }
    return command.done();
  }

  @Override
  public void offer() {
    byte[] command = layout.cuts().isEmpty() ? PROMISCUOUS_ON : addressTable();
    driver.memory.across(() -> offered.put(driver.offerCommand(command, 0, layout), command));
  }

  @Override
  int entries() {
    return Math.max(layout.entries(1), driver.setup.style().entries(1));
  }

  @Override
  boolean reap() {
    Used used = queue().take();
    if (used == null) {
      return false;
    }
    int answer = driver.content(used, true)[0];
    // Without CTRL_RX the command is unknown, but the ring has worked if it is answered.
    RuleViolation.unless(
        answer == 0 || (answer == 1 && !driver.has(Bits.CTRL_RX)),
        "the command acknowledged with OK",
        answer);
    returned(used, 1);
    return true;
  }
}
