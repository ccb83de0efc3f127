package braid.guest.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.time.SimClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// How often a NIC is probed for a node.
class DeviceScanTest {
  private static final int UP = 1;
  private static final Link LINK = new Link(2, "probed0", UP, 0x0200_0000_0001L, 1500, 0, "", true);
  private static final Candidate NIC = new Candidate("0000:01:00.0", LINK, true, "");

  private final AtomicInteger probes = new AtomicInteger();

  /// Scans once a second for ten minutes, or until the NIC is found.
  ///
  /// @param missed how many probes get no answer in time
  private boolean isFound(int missed) {
    SimClock clock = new SimClock(0);
    DeviceScan scan =
        new DeviceScan(
            DeviceScan.Selection.ALL,
            clock,
            () -> {},
            _ -> Optional.of(new NodeProbe.Result(probes.incrementAndGet() > missed, null)));
    for (int second = 0; second < 600; second++) {
      if (scan.advance(NIC).isPresent()) {
        return true;
      }
      scan.awaitProbes();
      clock.advance(1_000_000_000);
    }
    return false;
  }

  @Test
  void aNodeWhoseAnswersCameTooLateIsFoundByALaterProbe() {
    assertThat(isFound(2)).isTrue();
  }

  @Test
  void aUserWhoMayNotProbeIsToldSo() {
    DeviceScan scan =
        new DeviceScan(
            DeviceScan.Selection.ALL,
            new SimClock(0),
            () -> {},
            _ -> {
              throw new LinuxException("socket", Sys.EPERM(), "make a packet socket");
            });

    scan.advance(NIC);
    scan.awaitProbes();

    assertThat(scan.whyNotProbed().orElseThrow()).contains("probed0", "as root");
  }

  @Test
  void anInterfaceThatWasConfiguredDuringItsProbeIsNotTakenDownAgain() {
    int index = 999_999;
    Link down = new Link(index, "probed0", 0, 1, 1500, 0, "", false);
    Link up = new Link(index, "probed0", UP, 1, 1500, 0, "", true);
    Link vlan = new Link(index + 1, "probed0.7", UP, 1, 1500, 0, "vlan", true, index, List.of());
    try (Netlink netlink = new Netlink()) {
      assertThat(KernelInterfaces.takenSince(down, List.of(up, LINK), netlink)).isFalse();
      assertThat(
              List.of(
                  List.of(up, vlan),
                  List.of(new Link(index, "probed0", UP, 1, 1500, 7, "", true)),
                  List.of(new Link(index, "probed0", UP, 1, 9000, 0, "", true))))
          .allMatch(links -> KernelInterfaces.takenSince(down, links, netlink));
    }
  }

  @Test
  void aNicWithoutANodeIsLeftAloneAfterThreeProbes() {
    assertThat(isFound(Integer.MAX_VALUE)).isFalse();
    assertThat(probes).hasValue(3);
  }
}
