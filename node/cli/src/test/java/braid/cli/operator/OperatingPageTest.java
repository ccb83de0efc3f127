package braid.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.TraceResult;
import braid.control.TraceResult.Choice;
import braid.control.TraceResult.Place;
import braid.control.TraceResult.Step;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The screens in docs/operating.md are what the commands print for the same state.
class OperatingPageTest {
  private static void assertShown(String command, String screen) throws IOException {
    assertThat(Files.readString(Checkout.file("docs", "operating.md")))
        .contains("\n$ " + command + "\n" + screen.stripTrailing() + "\n");
  }

  static String traced() {
    return Screens.trace(
        new TraceResult(
            "02:16:3e:00:00:01 to a host of the LAN, 10.0.0.5:49152 to 10.0.0.9:443, TCP",
            List.of("10.0.0.9 is not behind this node (--mac)", "source port 49152 (--from)"),
            List.of(
                new Step(
                    Place.GUEST,
                    "vm1",
                    "accepted",
                    "02:16:3e:00:00:01 is its own (anti-spoof), no VLAN, rate 500 Mbit/s",
                    List.of()),
                new Step(
                    Place.SWITCH,
                    "bond0",
                    "uplink",
                    "no port has that host, so to the uplink",
                    List.of()),
                new Step(
                    Place.BOND,
                    "bond0",
                    "flow-begins",
                    "flowlet: a1, the best for a new flow; with other addresses or ports it may be"
                        + " another",
                    List.of(
                        new Choice("a0", false, false, "no carrier"),
                        new Choice("a1", true, true, "active"),
                        new Choice("beta/b0", true, false, "in use"))),
                new Step(
                    Place.SWITCH,
                    "a1",
                    "uplink",
                    "no port has that host, so to the uplink",
                    List.of()),
                new Step(
                    Place.NIC, "a1", "carrier", "packet eth1 has carrier, 1000 Mbit/s", List.of())),
            TraceResult.Outcome.SENT,
            List.of("a1"),
            "sent: it goes to a1"));
  }

  static String fromLan() {
    return Screens.trace(
        new TraceResult(
            "a host of the LAN to 02:16:3e:00:00:01",
            List.of(),
            List.of(
                new Step(Place.NIC, "a0", "carrier", "if it comes in here:", List.of()),
                new Step(
                    Place.SWITCH, "a0", "known", "02:16:3e:00:00:01 is behind bond0@a0", List.of()),
                new Step(Place.BOND, "bond0", "accepted", "it takes the frame from a0", List.of()),
                new Step(
                    Place.SWITCH,
                    "bond0",
                    "known",
                    "02:16:3e:00:00:01 is behind vm1@bond0",
                    List.of()),
                new Step(Place.GUEST, "vm1", "attached", "its driver gets the frame", List.of())),
            TraceResult.Outcome.DELIVERED,
            List.of("vm1"),
            "delivered: guest vm1 of this node gets it"));
  }

  static String watched() {
    Condition down =
        Condition.of(Kind.MEMBER_DOWN, "", Level.WARNING, "member beta/b0 of bond0 is down", "");
    TopScreen screen =
        TopScreenTest.screen(TopScreenTest.node(12, down), TopScreenTest.node(10), TopView.START);
    return TopScreenTest.text(screen, 80, 18);
  }

  @Test
  void theWayOfAFrame() throws IOException {
    assertShown("braid trace vm1 --to 10.0.0.9:443", traced());
    assertShown("braid trace --from-lan 02:16:3e:00:00:01", fromLan());
  }

  /// The rows of ports are cut out there.
  @Test
  void theState() throws IOException {
    Condition down =
        new Condition(
            Kind.MEMBER_DOWN.text(),
            "bond0 beta/b0",
            Level.WARNING,
            TopScreenTest.NOW.minusSeconds(95),
            "member beta/b0 of bond0 is down: no answer comes through it",
            "See the network to it, and its node's log");
    String screen = Screens.status(TopScreenTest.node(12, down), TopScreenTest.NOW);
    assertShown("braid status --wide", screen.substring(0, screen.indexOf("\nPORT")));
  }

  @Test
  void theOverview() throws IOException {
    assertShown("braid status", StatusScreenTest.screen(StatusScreenTest.healthy()));
    assertShown("braid status", StatusScreenTest.screen(StatusScreenTest.silentPort()));
  }

  @Test
  void theLiveView() throws IOException {
    assertShown("braid top", watched());
  }
}
