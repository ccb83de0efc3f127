package braid.tck.hostile;

import static braid.tck.report.Outcome.BORNE;
import static braid.tck.report.Outcome.ENDED;
import static braid.tck.report.Outcome.LEFT_OUT;

import braid.kernel.MemFd;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import braid.tck.wire.TestFrames;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// Hostile use of the control queue, and of the dirty log of a migration.
final class ControlCases {
  private static final String CONTROL = "5.1.6.5";
  private static final int VLAN = 2;
  private static final int VLAN_ADD = 0;
  private static final int VLAN_MAX = 4094;
  private static final int TRAILING_BYTES = 60_000;
  private static final int RANDOM_COMMANDS = 500;
  private static final int LOG_BYTES = 1 << 20;
  private static final int LOGGED_FRAMES = 32;

  private static final Setup COMMANDS =
      Setup.SPLIT
          .must(Bits.CTRL_VQ | Bits.CTRL_VLAN)
          .may(Bits.CTRL_RX | Bits.CTRL_RX_EXTRA | Bits.MAC | Bits.CTRL_MAC_ADDR)
          .may(Bits.NOTF_COAL | Bits.VQ_NOTF_COAL | Bits.GUEST_ANNOUNCE | Bits.STATUS)
          .protocol(Bits.P_CONFIG);

  private ControlCases() {}

  static List<Case> all() {
    return List.of(
        Case.of(
            "VLAN_ADD for every VLAN, each with 60,000 trailing bytes",
            CONTROL,
            Set.of(BORNE, LEFT_OUT),
            ControlCases::trailingBytes),
        Case.of(
            "random commands in the control queue",
            CONTROL,
            Set.of(BORNE, LEFT_OUT),
            ControlCases::randomCommands),
        Case.of(
            "dirty log whose file is cut",
            "SET_LOG_BASE",
            Set.of(ENDED, BORNE, LEFT_OUT),
            ControlCases::cutLog));
  }

  /// A device that keeps the commands needs 245 MB for them.
  private static Outcome trailingBytes(Subject subject) {
    try (NetDriver driver = NetDriver.attach(subject, COMMANDS)) {
      byte[] data = new byte[2 + TRAILING_BYTES];
      for (int vlan = 1; vlan <= VLAN_MAX; vlan++) {
        data[0] = (byte) vlan;
        data[1] = (byte) (vlan >> 8);
        answered(driver.control(VLAN, VLAN_ADD, data));
      }
      return BORNE;
    }
  }

  /// Mostly small numbers, so that many commands are nearly right.
  private static Outcome randomCommands(Subject subject) {
    SplittableRandom random = new SplittableRandom(RANDOM_COMMANDS);
    try (NetDriver driver = NetDriver.attach(subject, COMMANDS)) {
      for (int i = 0; i < RANDOM_COMMANDS; i++) {
        byte[] data = new byte[random.nextInt(random.nextInt(8) == 0 ? 2048 : 16)];
        for (int at = 0; at < data.length; at++) {
          data[at] = (byte) random.nextInt(random.nextBoolean() ? 2 : 256);
        }
        answered(driver.control(random.nextInt(9), random.nextInt(6), data));
      }
      return BORNE;
    }
  }

  private static void answered(int acknowledgement) {
    RuleViolation.unless(
        acknowledgement == 0 || acknowledgement == 1, "OK or ERR", acknowledgement);
  }

  /// The device has to log its writes to the used ring, in pages that are gone.
  private static Outcome cutLog(Subject subject) {
    Setup logged = Setup.SPLIT.must(Bits.LOG_ALL).protocol(Bits.P_LOG_SHMFD);
    try (NetDriver driver = NetDriver.attach(subject, logged);
        MemFd file = MemFd.createUnsealed("braid-tck-log", LOG_BYTES)) {
      driver.must(Request.SET_LOG_BASE, new PayloadBytes().u64(LOG_BYTES).u64(0).done(), file.fd());
      driver.must(Request.SET_VRING_ADDR, driver.addresses(driver.tx(0), 1));
      driver.accept(driver.accepted());
      file.resize(0);
      for (int i = 0; i < LOGGED_FRAMES && !driver.link().endedNow(); i++) {
        driver.send(Packet.of(TestFrames.plain(subject.peer(), driver.mac(), 100, i)));
        driver.until(
            "the frame's buffer, or the end of the session",
            () -> driver.link().endedNow() || driver.tx(0).queue().take() != null);
      }
      return driver.link().roundTrip();
    }
  }
}
