package braid.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeView;
import braid.control.NodeView.PortKind;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Kind;
import braid.control.health.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The screen of `braid top` for a calm node, for a large one with the longest names, and for
/// terminals of any size; and what each key does.
class TopScreenTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
  static final Instant NOW = START.plus(Duration.ofHours(5));

  /// @param seen seconds in which each port moved 1,000 frames of 1,250 bytes
  static NodeView.Status node(int seen, Condition... conditions) {
    return status(
        List.of(guest("vm1", true), guest("vm2", false)),
        List.of(
            member("a0", "up", true),
            member("a1", "up", false),
            member("beta/b0", "probing", false)),
        List.of(
            port("vm1", PortKind.GUEST, seen, 0),
            port("bond0", PortKind.BOND, seen, 0),
            port("bond0@a0", PortKind.SWITCH, seen, 0),
            port("beta/b0 (bond0)", PortKind.REMOTE, 0, 0),
            port("a0", PortKind.NIC, seen, 0),
            port("a1", PortKind.NIC, 0, seen)),
        conditions);
  }

  private static NodeView.Status status(
      List<NodeView.Guest> guests,
      List<NodeView.Member> members,
      List<NodeView.Port> ports,
      Condition... conditions) {
    return new NodeView.Status(
        "alpha",
        "0.1.0",
        4711,
        START,
        "/etc/braid/braid.yaml",
        START,
        true,
        List.of(conditions),
        Health.lines(List.of(conditions), Level.FAULT),
        Health.lines(List.of(conditions), Level.WARNING),
        new NodeView.Directory(
            "jgroups", false, "", 3, List.of("alpha", "beta"), List.of(), List.of()),
        guests,
        List.of(
            new NodeView.Bond(
                "bond0", "flowlet", true, 2000, "a0", Map.of(), members, List.of(), false,
                List.of())),
        List.of(),
        ports,
        List.of(
            new NodeView.CertificateFile("/etc/braid/alpha.pem", START.plus(Duration.ofDays(825)))),
        List.of(),
        List.of(),
        NodeView.FrontEnd.NONE,
        List.of());
  }

  private static NodeView.Guest guest(String name, boolean attached) {
    String socket = "/run/braid/" + name + ".sock";
    String mac = "02:16:3e:00:00:0" + name.charAt(name.length() - 1);
    return new NodeView.Guest(
        name, socket, attached, mac, 1500, "bond0", "", 1, "server", "", false, "", false, "",
        false, attached, "");
  }

  private static NodeView.Member member(String name, String state, boolean used) {
    return new NodeView.Member(
        name, "alpha", state, used, false, true, 1000, 0, 0, 0, 0, 0, "", "", 0, "");
  }

  private static NodeView.Port port(String name, PortKind kind, long seen, long drops) {
    Map<String, Long> counters =
        Map.of(
            "rx_frames", 1_000 * seen,
            "rx_bytes", 1_250_000 * seen,
            "tx_frames", 100 * seen,
            "tx_bytes", 6_400 * seen,
            "tx_drop_full", 7 * drops);
    return new NodeView.Port(name, kind, true, 1000, counters);
  }

  static TopScreen screen(NodeView.Status now, NodeView.Status before, TopView view) {
    return new TopScreen(
        now,
        TopRow.of(now, before, Duration.ofSeconds(2)),
        List.of(
            "08:01:12 bond0: a1 -> a0 (fail back), resent 0, dropped 0",
            "08:03:55 guest vm1: attached"),
        NOW,
        ZoneOffset.UTC,
        "",
        view);
  }

  static String text(TopScreen screen, int width, int height) {
    return String.join(
        "\n", screen.lines(width, height).stream().map(TopScreen.Line::text).toList());
  }

  @Test
  void aCalmNode() {
    assertThat(text(screen(node(12), node(10), TopView.START), 80, 24))
        .startsWith(
            """
            alpha  braid 0.1.0  up 5h0m                                             08:04:05
            guests 1 of 2  bonds 1 of 1 up  NICs 2 of 2 up  nodes 2
            healthy
            NAME      KIND    STATE          IN b/s OUT b/s  IN f/s OUT f/s  DROP/s
            vm1       guest   attached        10.0M   51.2k    1.0k     100       0
            """);
    assertThat(text(screen(node(12), node(10), TopView.START), 60, 20))
        .contains("\nNAME      STATE          IN b/s OUT b/s  DROP/s\n");
  }

  @Test
  void theDefaultModeIsShownWhole() {
    TopRow bond = new TopRow("bond", "all", "", "active-backup", false, 0, 0, 0, 0, 0);
    TopScreen screen =
        new TopScreen(node(12), List.of(bond), List.of(), NOW, ZoneOffset.UTC, "", TopView.START);

    assertThat(text(screen, 80, 24)).contains(" active-backup ");
  }

  @Test
  void ratesAreZeroUntilTheSameProcessWasSeenTwice() {
    assertThat(TopRow.of(node(12), null, Duration.ofSeconds(1)))
        .allMatch(row -> row.bitsIn() == 0 && row.drops() == 0);
    List<TopRow> rows = TopRow.of(node(12), node(10), Duration.ofSeconds(2));
    assertThat(rows.getFirst().bitsIn()).isEqualTo(10_000_000);
    assertThat(rows.getLast().drops()).isEqualTo(7);
    assertThat(TopRow.of(node(2), node(10), Duration.ofSeconds(2)))
        .as("a port made anew")
        .allMatch(row -> row.bitsIn() == 0);
  }

  private static TopScreen large() {
    String name = "n".repeat(40) + "-";
    List<NodeView.Port> ports = new ArrayList<>();
    List<NodeView.Member> members = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      ports.add(port(name + i, PortKind.NIC, 1_000_000L * i, i % 2));
    }
    for (int i = 0; i < 64; i++) {
      members.add(member("node-" + name + "/" + name + i, "probing", false));
    }
    Condition fault =
        Condition.of(Kind.CONFIG, "x", Level.FAULT, "a long reason \u001b[2J".repeat(20), "");
    NodeView.Status now =
        status(
            List.of(guest(name + "\u001b[2J\n", true)), members, ports, fault, fault, fault, fault);
    return screen(now, node(0), TopView.START);
  }

  @ParameterizedTest
  @CsvSource({"80, 24", "60, 20", "200, 50", "80, 500", "20, 5", "1, 1", "300, 2"})
  void anySizeIsFilledAndNeverExceeded(int width, int height) {
    for (TopScreen screen : List.of(large(), screen(node(1), node(0), TopView.START))) {
      List<TopScreen.Line> lines = screen.lines(width, height);
      assertThat(lines).hasSize(height);
      assertThat(lines)
          .allMatch(line -> line.text().length() <= width)
          .allMatch(line -> line.text().chars().noneMatch(Character::isISOControl));
    }
  }

  @Test
  void longNamesKeepBothEndsAndTheFiguresStayInTheirColumns() {
    for (int width : new int[] {60, 80, 200}) {
      List<String> lines =
          large().lines(width, 700).stream()
              .map(TopScreen.Line::text)
              .filter(line -> line.startsWith("nnn") && line.endsWith(" 4"))
              .toList();
      assertThat(lines).hasSize(250);
      assertThat(lines.stream().map(String::length).distinct()).hasSize(1);
      assertThat(lines.getLast()).contains("499 ");
    }
    assertThat(TopScreen.shortened("abcdefgh", 5)).isEqualTo("ab~gh");
  }

  @Test
  void keysSortFilterScrollAndPause() {
    TopScreen screen = large();
    int room = screen.room(24);
    int last = screen.last(24);
    TopView view = TopView.START.on("PAGE-DOWN", room, last).on("UP", room, last);
    assertThat(view.first()).isEqualTo(room - 1);
    assertThat(view.on("END", room, last).on("DOWN", room, last).first()).isEqualTo(last);
    assertThat(view.on("HOME", room, last).on("k", room, last).first()).isZero();
    assertThat(view.on("F6", room, last).sort()).isEqualTo(TopView.Sort.TRAFFIC);
    assertThat(view.on(" ", room, last).paused()).isTrue();
    assertThat(view.on("h", room, last).help()).isTrue();
    assertThat(view.on("h", room, last).on("x", room, last).help()).isFalse();
    assertThat(view.on("q", room, last).over()).isTrue();
    for (String key : "/ q 4 2 BACKSPACE ENTER".split(" ")) {
      view = view.on(key, room, last);
    }
    assertThat(view.filter()).as("q is a letter here").isEqualTo("q4");
    assertThat(view.over()).isFalse();
    assertThat(view.on("ESC", room, last).filter()).isEmpty();
    TopView sorted = TopView.START.on("s", 1, 1);
    assertThat(sorted.of(screen.rows()).getFirst().name()).endsWith("-499");
    assertThat(sorted.on("s", 1, 1).of(screen.rows()).getFirst().drops()).isPositive();
  }

  @Test
  void bytesOfATerminalBecomeKeys() throws Exception {
    byte[] bytes = "a\u001b[A\u001bOB\u001b[17~\u001b[[A\u001b[1;5C\r\u007fq\u001b".getBytes();
    int[] at = {0};
    Keys keys = new Keys(() -> at[0] < bytes.length ? bytes[at[0]++] : -1);
    List<String> read = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      read.add(String.valueOf(keys.next()));
    }
    assertThat(read)
        .containsExactly("a", "UP", "DOWN", "F6", "F1", "null", "ENTER", "BACKSPACE", "q", "ESC");
  }

  @Test
  void anyBytesAreKeysOrNothing() throws Exception {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    Keys keys = new Keys(() -> random.nextInt(4) == 0 ? 27 : random.nextInt(257) - 1);
    TopView view = TopView.START;
    for (int i = 0; i < 100_000; i++) {
      String key = keys.next();
      view = key == null ? view : view.on(key, 10, 90);
      assertThat(view.first()).as("seed %d", seed).isBetween(0, 90);
    }
  }
}
