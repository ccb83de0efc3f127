package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.host.PathMtu;
import braid.directory.Endpoint;
import braid.fabric.PeerClock;
import braid.port.Checkout;
import braid.port.pipe.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// What is said about ports, clocks and ways between nodes. [NodeTracerTest] asks a real one.
class PeerChecksTest {
  private static final Duration MILLI = Duration.ofMillis(1);

  private static Finding clock(Duration ahead, Duration round) {
    return PeerChecks.clock("beta", new PeerClock.Answer(ahead, round));
  }

  @Test
  void aPortWhereNobodyListensAndOneOfAnotherProgramAreToldApart() throws IOException {
    Endpoint at;
    try (ServerSocket other =
        new ServerSocket(LoopbackPorts.reserve(), 1, InetAddress.ofLiteral("127.0.0.1"))) {
      at = new Endpoint("127.0.0.1", other.getLocalPort());
      // The kernel accepts, and the program says nothing.
      assertThat(PeerChecks.fabric(PeerClock.SYSTEM, "beta", at))
          .singleElement()
          .extracting(Finding::level, Finding::text)
          .containsExactly(
              Level.WARNING, "what listens at " + at + " is another program, or hangs");
    }
    assertThat(PeerChecks.fabric(PeerClock.SYSTEM, "beta", at))
        .singleElement()
        .extracting(Finding::level, Finding::text)
        .containsExactly(Level.WARNING, "nobody listens at " + at);
  }

  @Test
  void clocksAreComparedWithinWhatTheRoundTripAllows() throws IOException {
    assertThat(clock(Duration.ofMillis(-3), MILLI)).satisfies(PeerChecksTest::good);
    assertThat(clock(Duration.ofMillis(1400), Duration.ofSeconds(1)))
        .as("it may be the network")
        .satisfies(PeerChecksTest::good);
    Finding behind = clock(Duration.ofSeconds(-192), MILLI);
    assertThat(behind.level()).isEqualTo(Level.WARNING);
    assertThat(Files.readString(Checkout.file("docs", "operating.md")))
        .contains(behind.text(), behind.remedy());
    assertThat(clock(Duration.ofHours(2), MILLI).text())
        .startsWith("2h ahead of ours")
        .endsWith("certificates are judged wrongly");
  }

  @Test
  void aNarrowWayIsAWarningAndAnUnknownOneIsNot() {
    assertThat(PeerChecks.mtu("beta MTU", new PathMtu("eth0", 1500, 1500, true)))
        .satisfies(PeerChecksTest::good);
    assertThat(PeerChecks.mtu("beta MTU", new PathMtu("eth0", 1500, 0, false)))
        .satisfies(PeerChecksTest::good);
    assertThat(PeerChecks.mtu("beta MTU", new PathMtu("eth0", 9000, 1500, true)).text())
        .isEqualTo("packets of 1500 bytes arrive, of 9000 not, though eth0 sends such");
    assertThat(PeerChecks.mtu("beta MTU", new PathMtu("eth0", 9000, 1500, false)).text())
        .endsWith("connections may hang");
  }

  private static void good(Finding found) {
    assertThat(found.level()).as("%s", found).isEqualTo(Level.OK);
    assertThat(found.remedy()).isEmpty();
  }
}
