package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.cluster.OutageMeter.Progress;
import braid.vm.measure.UdpReport;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The sender is short of processor time: it sends 100 packets in four seconds, and not in one.
class OutageMeterTest {
  @Test
  void anOutageThatLastsCountsAtThePaceOfTheSender() {
    assertThat(outage(59)).isEqualTo(2000);
    assertThat(outage(-1)).isEqualTo(4000);
  }

  @Test
  void anOutageBeforeTheFirstPacketCountsAtThePaceOfTheSender() {
    assertThat(outage(109, "missing first=0 last=34")).isEqualTo(1000);
  }

  @Test
  void anOutageBetweenTwoPacketsCountsAsTheReceiverSawIt() {
    String gap = "gap t=900 ms=215 net_ms=215 pace_ms=210 first=19 last=40 lost=20";
    assertThat(outage(109, gap, "missing first=20 last=39")).isEqualTo(215);
  }

  @Test
  void aSlowSenderAloneIsNoOutage() {
    assertThat(outage(109)).isZero();
  }

  private static double outage(long highest, String... events) {
    List<String> lines = new ArrayList<>(List.of(events));
    lines.add(
        "report sent=0 received=0 lost=0 duplicated=0 reordered=0 max_gap_ms=0 late_sends=0"
            + " t=0 wall=0 highest="
            + highest);
    return OutageMeter.outage(
        UdpReport.parse(lines), new Progress(100, 10), new Progress(4100, 110));
  }
}
