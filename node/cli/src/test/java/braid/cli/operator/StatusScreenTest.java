package braid.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeView;
import braid.control.NodeView.BridgeState;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Kind;
import braid.control.health.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// `braid status` on a terminal, for one of three hosts with a protected bridge. The conditions are
/// worded as such a node words them.
class StatusScreenTest {
  private static final Instant NOW = Instant.parse("2026-01-02T08:04:05Z");
  private static final List<String> NODES = List.of("alpha", "beta", "gamma");

  private static final Condition FAILED_OVER =
      warning(
          Kind.BRIDGE_FAILED_OVER,
          "vmbr0",
          "bridge vmbr0 forwards through beta/lan instead of eth0",
          "'braid events' has the cause; it returns when the uplink forwards");
  private static final Condition NO_CARRIER =
      warning(Kind.NIC_DOWN, "lan", "nic lan: no carrier at eth0", "See the cable");
  private static final Condition GAMMA_LOST =
      warning(Kind.NODE_LOST, "gamma", "node gamma is gone without a goodbye", "Start it again");

  private static Condition warning(Kind kind, String subject, String text, String remedy) {
    return new Condition(kind.text(), subject, Level.WARNING, NOW.minusSeconds(95), text, remedy);
  }

  private static Condition down(String bond, String member) {
    return warning(
        Kind.MEMBER_DOWN,
        bond + " " + member,
        "member " + member + " of " + bond + " is down: no answer comes through it",
        "See its cable and switch port");
  }

  private static NodeView.Member member(String name, String state, boolean active) {
    int distance = name.contains("/") ? 1 : 0;
    return new NodeView.Member(
        name, "", state, active, false, true, 10_000, 0, distance, 0, 0, 0, "", "", 0, "");
  }

  private static NodeView.Bond bond(String name, boolean ownNicWorks) {
    List<NodeView.Member> members =
        List.of(
            member("lan", ownNicWorks ? "up" : "probing", ownNicWorks),
            member("beta/lan", "up", !ownNicWorks),
            member("gamma/lan", "up", false));
    List<NodeView.SingleFailure> failures =
        ownNicWorks ? List.of() : List.of(new NodeView.SingleFailure("link", "eth1", ""));
    return new NodeView.Bond(
        name,
        "active-backup",
        true,
        10_000,
        "",
        Map.of(),
        members,
        failures,
        ownNicWorks,
        List.of());
  }

  private static NodeView.Guest guest(String name, String refusal) {
    return device(name, refusal, "");
  }

  private static NodeView.Guest device(String name, String refusal, String sendsThrough) {
    return new NodeView.Guest(
        name,
        "",
        true,
        "02:16:3e:00:00:01",
        1500,
        "all",
        refusal,
        1,
        "",
        "",
        false,
        "",
        false,
        "",
        false,
        true,
        sendsThrough);
  }

  @Test
  void theWideFormHasAGuestsDevicesBelowItAndTheNicsThatTheyUse() {
    List<NodeView.Guest> devices =
        List.of(guest("vm1", ""), guest("vm2", ""), device("vm1:2", "", "beta/lan"));

    assertThat(Screens.guests(devices).toString().lines().skip(1))
        .map(line -> line.replaceAll(" +attached.*1500", ""))
        .containsExactly("vm1  all", "  vm1:2  all: beta/lan", "vm2  all");
  }

  private static NodeView.Status node(boolean ownNicWorks, Condition... conditions) {
    return node(
        List.of(bond("all", ownNicWorks), bond("vmbr0", ownNicWorks)),
        List.of(guest("vm1", "")),
        List.of(conditions),
        List.of());
  }

  private static NodeView.Status node(
      List<NodeView.Bond> bonds,
      List<NodeView.Guest> guests,
      List<Condition> conditions,
      List<String> unsaved) {
    Instant start = NOW.minus(Duration.ofHours(5));
    boolean over = conditions.contains(FAILED_OVER);
    BridgeState state = over ? BridgeState.FAILED_OVER : BridgeState.PROTECTED;
    return new NodeView.Status(
        "alpha",
        "0.1.0",
        4711,
        start,
        "/etc/braid/braid.yaml",
        start,
        true,
        conditions,
        Health.lines(conditions, Level.FAULT),
        Health.lines(conditions, Level.WARNING),
        new NodeView.Directory("jgroups", false, "", 3, NODES, NODES, List.of()),
        guests,
        bonds,
        List.of(),
        List.of(),
        List.of(),
        List.of(
            new NodeView.Bridge(
                "vmbr0", state, "eth0", "", over ? "beta/lan" : "eth0", 0, List.of())),
        unsaved,
        NodeView.FrontEnd.NONE,
        List.of());
  }

  static NodeView.Status healthy() {
    return node(true);
  }

  static NodeView.Status silentPort() {
    return node(false, FAILED_OVER, down("all", "lan"), down("vmbr0", "lan"));
  }

  static String screen(NodeView.Status node) {
    return StatusScreen.of(node, NOW);
  }

  @Test
  void aHealthyHostShowsWhatCarriesTheTrafficAndWhatStandsBy() {
    assertThat(screen(healthy()))
        .containsPattern("health +ok")
        .containsPattern("bridge vmbr0 +protected +lan \\(eth0\\) +beta/lan, gamma/lan");
  }

  @Test
  void aSilentPortIsOneProblem() {
    assertThat(Problems.of(silentPort()))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.text()).isEqualTo("nic lan is down: no answer comes through it");
          assertThat(problem.remedy()).isEqualTo("See its cable and switch port");
          assertThat(problem.effects())
              .containsExactly(FAILED_OVER.text(), "bonds 'all', 'vmbr0' cannot use it");
        });
    assertThat(screen(silentPort())).containsOnlyOnce("WARNING").contains("1 to look at");
  }

  @Test
  void aCauseIsAsBadAsItsWorstEffect() {
    Condition bondDown =
        new Condition(Kind.BOND_DOWN.text(), "all", Level.FAULT, NOW, "bond all is down", "");
    assertThat(Problems.of(node(false, GAMMA_LOST, bondDown, FAILED_OVER, NO_CARRIER)))
        .extracting(problem -> problem.level() + " " + problem.text())
        .containsExactly("FAULT " + NO_CARRIER.text(), "WARNING " + GAMMA_LOST.text());
  }

  @Test
  void aLostNodeExplainsItsMembersButNotThoseOfAnother() {
    Condition stale = warning(Kind.DIRECTORY_STALE, "directory", "the map is stale", "");
    List<Problem> problems =
        Problems.of(
            node(true, stale, down("all", "beta/lan"), down("all", "gamma/lan"), GAMMA_LOST));
    assertThat(problems)
        .extracting(Problem::text)
        .containsExactly(GAMMA_LOST.text(), down("all", "beta/lan").text());
    assertThat(problems.getFirst().effects())
        .containsExactly("the map is stale", "bond 'all' cannot use its NICs");
  }

  @Test
  void aLostMajorityKeepsItsRemedyBesideThatOfTheLostNode() {
    Condition stale = warning(Kind.DIRECTORY_STALE, "directory", "the map is stale", "Recover");
    assertThat(Problems.of(node(true, stale, GAMMA_LOST)))
        .extracting(Problem::remedy)
        .containsExactly(GAMMA_LOST.remedy() + ". Recover");
  }

  @Test
  void aFailoverByHandIsNotBlamedOnAnotherHostsNic() {
    assertThat(Problems.of(node(true, FAILED_OVER, down("vmbr0", "gamma/lan")))).hasSize(2);
  }

  @Test
  void aConditionOfANewerNodeIsShownAsItIs() {
    Condition unknown = new Condition("new-kind", "", Level.WARNING, NOW, "it is \033[2J odd", "");
    assertThat(screen(node(true, unknown))).contains("it is \ufffd[2J odd");
  }

  @Test
  void whatNeedsAttentionIsNotCutFromALongList() {
    List<NodeView.Guest> guests = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      guests.add(guest("vm" + i, ""));
    }
    guests.add(guest("last", "its address is taken"));
    assertThat(screen(node(List.of(bond("vmbr0", true)), guests, List.of(), List.of())))
        .containsPattern("last +REFUSED")
        .containsPattern("\\.\\.\\. and 4\\d\\d more");
  }

  @Test
  void aPerNicGuestIsOneRowWithTheNicsThatItUses() {
    List<NodeView.Guest> devices =
        List.of(
            device("app", "", ""),
            device("app:2", "", "beta/lan"),
            device("app:3", "", "gamma/lan"));
    assertThat(screen(node(List.of(bond("all", true)), devices, List.of(), List.of())))
        .containsPattern("app .* all: beta/lan, gamma/lan")
        .doesNotContain("app:2", "app:3");
  }

  @Test
  void anyNodeFitsOnOneScreen() {
    SplittableRandom random = new SplittableRandom(62);
    for (int round = 0; round < 200; round++) {
      String name = "n".repeat(random.nextInt(1, 64));
      String text = "a word ".repeat(random.nextInt(1, 100));
      List<Condition> conditions =
          IntStream.range(0, random.nextInt(1 << random.nextInt(6)))
              .mapToObj(i -> warning(Kind.CONFIG, name + i, text, text))
              .toList();
      String screen =
          screen(
              node(
                  Collections.nCopies(random.nextInt(30), bond(name, random.nextBoolean())),
                  IntStream.range(0, random.nextInt(30))
                      .mapToObj(i -> guest(name + i, ""))
                      .toList(),
                  conditions,
                  Collections.nCopies(random.nextInt(3), text)));
      assertThat(screen.lines())
          .as("round %d:%n%s", round, screen)
          .hasSizeLessThanOrEqualTo(24)
          .allMatch(line -> line.length() <= 80);
      assertThat(screen.contains("WARNING")).isEqualTo(!conditions.isEmpty());
    }
  }

  @Test
  void aSuggestedCommandStaysOnOneLine() {
    String command =
        "'braid certs issue --ca /etc/braid/ca --node alpha.example.org --out /etc/braid --force'";
    String remedy = "On the other host, run " + command + ", and wait";
    assertThat(
            StatusScreen.of(
                node(true, warning(Kind.CERTIFICATE, "a.pem", "it expires", remedy)), NOW))
        .contains(command, "and wait");
  }
}
