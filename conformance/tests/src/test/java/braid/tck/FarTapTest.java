package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import braid.host.NetDevice;
import braid.host.VhostNetDevice;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.kernel.uring.IoUring;
import braid.nic.KernelPort;
import braid.port.Cable;
import braid.port.Clock;
import braid.port.Worker;
import braid.tck.driver.TapEndpoint;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.rules.DeviceRules;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The kit judges the frames of a device on a TAP, and refuses an interface that it must not use.
@Tag("real")
@Tag("extended")
class FarTapTest {
  private static final String TAP = "far0";

  @TempDir Path folder;

  /// Our device on a new TAP, which is down.
  private AutoCloseable device() {
    IoUring ring = new IoUring(256);
    Worker worker = new Worker("device", Clock.SYSTEM, ring, 20_000);
    VhostNetDevice device = new VhostNetDevice("near", worker.clock(), ring);
    Tap tap = Tap.open(TAP);
    tap.offload(true, true, true, true, false);
    KernelPort port =
        new KernelPort(
            TAP, tap, ring, worker.clock(), Arena.global().allocate(KernelPort.memoryFor(64), 64));
    var settings =
        new VhostUserEndpoint.Settings(
            "near",
            folder.resolve("near"),
            false,
            NetDevice.of(0x0200_0000_0101L, 1500).withOffloads());
    VhostUserEndpoint server =
        new VhostUserEndpoint(settings, device, worker, Clock.SYSTEM, () -> false);
    worker.add(new Cable(device.port(), port));
    worker.start();
    server.start();
    return () -> {
      server.close();
      worker.close();
      try (Netlink netlink = new Netlink()) {
        netlink.delete(netlink.requireLink(TAP).index());
      }
      tap.close();
    };
  }

  private Subject subject(String tap, int patienceMillis) {
    return new Subject(folder.resolve("near"), patienceMillis, false).withFarTap(tap);
  }

  private static List<Verdict> judge(Subject subject, String names) {
    return DeviceRules.all().stream()
        .filter(each -> each.name().matches(names))
        .map(each -> Conformance.run(each, subject))
        .toList();
  }

  @Test
  void framesAreJudgedInBothDirections() throws Exception {
    try (AutoCloseable _ = device()) {
      List<Verdict> verdicts = judge(subject(TAP, 10_000), "(?!.*, (second|control|packed)).*");
      assertThat(verdicts).filteredOn(verdict -> !verdict.passed()).isEmpty();
      assertThat(verdicts)
          .filteredOn(verdict -> !verdict.leftOut())
          .extracting(verdict -> verdict.shape().name())
          .contains(
              "a tagged frame of full length leaves unchanged",
              "a large frame leaves in segments",
              "a large frame says how it is to be cut",
              "traffic goes on beyond 65536 buffers, split ring, receive queue");
    }
  }

  @Test
  void theTapMayBeMadeAnew() throws Exception {
    Subject subject = subject(TAP, 10_000);
    for (int start = 0; start < 2; start++) {
      try (AutoCloseable _ = device()) {
        assertThat(judge(subject, "frames flow both ways"))
            .singleElement()
            .matches(verdict -> verdict.passed() && !verdict.leftOut());
      }
    }
  }

  @Test
  void aDeviceWhoseFramesDoNotReachTheTapFails() throws Exception {
    try (AutoCloseable _ = device();
        Tap other = Tap.open("other0")) {
      assertThat(judge(subject(other.name(), 500), "frames flow both ways"))
          .singleElement()
          .matches(verdict -> !verdict.passed());
    }
  }

  @Test
  void aMissingOrUnsafeInterfaceIsRefused() throws Exception {
    try (AutoCloseable _ = device();
        Netlink netlink = new Netlink()) {
      TapEndpoint.check(subject(TAP, 10_000));
      assertRefused("none0", "there is no interface none0");
      assertRefused("lo", "lo is not a TAP");
      netlink.createBridge("farbr0");
      try {
        netlink.join(TAP, "farbr0");
        assertRefused(TAP, "far0 is attached to farbr0");
      } finally {
        netlink.delete(netlink.requireLink("farbr0").index());
      }
    }
  }

  private void assertRefused(String name, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TapEndpoint.check(subject(name, 2_000)))
        .withMessageContaining(reason);
  }
}
