package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Whom a domain reaches before and after `braid attach`, on generated hosts. The plain bridge is
/// the oracle: either `attach` refuses, or the machine reaches the same, also in a failover. A
/// namespace stands in for the machine, first on a veth and then behind `braid guest`.
///
/// `-Dbraid.seeds=N` tries more hosts.
@Tag("real")
@Tag("extended")
class AttachReachTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String MAC = "52:54:00:00:00:21";
  private static final String GATEWAY = "10.77.0.1";
  private static final String PC = "10.77.0.2";

  /// Something that a host or a definition has.
  ///
  /// @param carried `attach` has no reason to refuse it
  /// @param xml     for the interface
  /// @param script  gives it to the host, on which the machine has the port `vm0`
  private record Trait(String name, boolean carried, String xml, String script) {
    static Trait rule(boolean carried, String hook, String rule) {
      String chain = "c" + Integer.toHexString(rule.hashCode());
      return new Trait(
          rule,
          carried,
          "",
          "nft 'table bridge fw { chain %s { type filter hook %s priority 0; %s; }; }'"
              .formatted(chain, hook, rule));
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /// No trait keeps the machine from the gateway, which therefore shows that its network is up.
  private static final List<Trait> TRAITS =
      List.of(
          Trait.rule(true, "forward", "iifname other0 ip daddr " + PC + " drop"),
          Trait.rule(true, "forward", "ip daddr 10.77.0.21 counter accept"),
          Trait.rule(true, "input", "iifname other0 drop"),
          new Trait("an isolated neighbour", true, "", "bridge link set dev other0 isolated on"),
          new Trait(
              "rules for routed frames",
              true,
              "",
              "nft 'table ip docker { chain f { type filter hook forward priority 0; oifname docker0 drop; }; }'"),
          new Trait("an MTU", true, "<mtu size='1400'/>", ""),
          Trait.rule(false, "forward", "oifname vm0 ip saddr " + PC + " drop"),
          Trait.rule(false, "forward", "oifname \"vm*\" ip saddr " + PC + " drop"),
          Trait.rule(false, "forward", "ip daddr 10.77.0.21 ip saddr " + PC + " drop"),
          Trait.rule(false, "prerouting", "ether saddr " + MAC + " ip daddr " + PC + " drop"),
          Trait.rule(false, "postrouting", "oifname eth0 ip daddr " + PC + " drop"),
          Trait.rule(false, "input", "iifname vm0 drop"),
          new Trait(
              "isolation",
              false,
              "<port isolated='yes'/>",
              "bridge link set dev vm0 isolated on; bridge link set dev other0 isolated on"));

  private static Testbed testbed;
  private static Lan lan;
  private static Namespace space;
  private static LibvirtHost host;

  @BeforeAll
  static void start() throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", "attach-reach"));
    space = testbed.namespace("host");
    lan = Lan.create(testbed, "lan");
    lan.address(GATEWAY + "/24");
    lan.address(PC + "/24");
    lan.attach("to-eth0", space, "eth0");
    lan.attach("to-eth1", space, "eth1");
    Namespace neighbour = testbed.namespace("neighbour");
    space.veth("other0", neighbour, "eth0");
    neighbour.address("eth0", "10.77.0.12/24");
    host = new LibvirtHost(testbed, space);
    host.shell(
        """
        echo 1 >/proc/sys/net/ipv4/conf/eth1/arp_ignore
        ip link add br0 address 02:00:00:00:00:11 up type bridge
        ip link set eth0 master br0
        ip link set other0 master br0
        ip address add 10.77.0.11/24 dev br0
        ip route add default via 10.77.0.1
        cat >/run/node.yaml <<END
        nics: {lan: {packet: auto, host-access: true}, spare: {packet: eth1}}
        bonds: {all: {members: [lan, spare], primary: lan, hold: 100ms}}
        END
        """);
    host.start("node", BraidProgram.command("node", "--config", "/run/node.yaml"))
        .console()
        .await(Pattern.compile("node is ready"), Duration.ofMinutes(2));
  }

  @AfterAll
  static void end() {
    testbed.close();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("braid.seeds", 3));
  }

  /// Two hosts in three have one trait that cannot be carried over, each in its turn.
  private static List<Trait> traits(int seed) {
    Random random = new Random(seed * 0x9e3779b97f4a7c15L);
    List<Trait> chosen =
        new ArrayList<>(
            TRAITS.stream().filter(trait -> trait.carried && random.nextBoolean()).toList());
    List<Trait> others = TRAITS.stream().filter(trait -> !trait.carried).toList();
    if (seed % 3 != 1) {
      chosen.add(others.get(seed % others.size()));
    }
    return chosen;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theMachineReachesWhomItReachedOrIsRefused(int seed) throws IOException {
    List<Trait> traits = traits(seed);
    String name = "web" + seed;
    host.shell("nft flush ruleset; bridge link set dev other0 isolated off");
    Namespace plain = testbed.namespace(name + "-plain");
    space.veth("vm0", plain, "eth0");
    space.ip("link", "set", "vm0", "master", "br0");
    traits.forEach(trait -> host.shell(trait.script));
    Reach before = new Reach(plain, "eth0");
    before.awaitNetwork();
    List<String> oracle = before.measure();
    space.ip("link", "delete", "vm0");

    host.define(
        """
        <domain type='qemu'>
          <name>%s</name><memory unit='MiB'>128</memory><os><type arch='x86_64'>hvm</type></os>
          <devices><interface type='bridge'>
            <mac address='%s'/><source bridge='br0'/><target dev='vm0'/><model type='virtio'/>%s
          </interface></devices>
        </domain>
        """
            .formatted(name, MAC, traits.stream().map(Trait::xml).collect(Collectors.joining())));
    try {
      host.braid("attach", name);
    } catch (TestbedException refusal) {
      assertThat(refusal).hasMessageFindingMatch("would (lose|bypass)");
      assertThat(traits).as(refusal.getMessage()).anyMatch(trait -> !trait.carried);
      System.out.println("seed " + seed + " failed closed: " + traits.getLast());
      return;
    }
    compare(name, oracle, traits);
  }

  private static void compare(String name, List<String> oracle, List<Trait> traits) {
    Namespace attached = testbed.namespace(name);
    String socket = host.file("/run/braid/" + name + ".sock").toString();
    try (Child _ =
        testbed.start(name, attached, BraidProgram.command("guest", "--socket", socket))) {
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .untilAsserted(() -> attached.ip("link", "set", "ssi0", "up"));
      Reach after = new Reach(attached, "ssi0");
      after.awaitNetwork();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() -> assertThat(after.measure()).as("%s", traits).isEqualTo(oracle));

      lan.unplug("to-eth0");
      after.awaitNetwork();
      // The host and its bridge have lost their way to the LAN, and are not protected.
      List<String> onLan = oracle.stream().filter(pair -> pair.endsWith(PC)).toList();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(after.measure())
                  .as("%s in a failover", traits)
                  .containsAll(onLan)
                  .isSubsetOf(oracle));
    } finally {
      lan.plug("to-eth0");
      host.braid("detach", name);
    }
  }

  /// A machine, and a container on a macvlan in it.
  private record Reach(Namespace machine, String nic) {
    Reach {
      machine.run(
          "sh",
          "-ec",
          """
          echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore
          ip link set $0 address %s
          ip address add 10.77.0.21/24 dev $0
          ip link add mv0 link $0 address 02:00:00:00:00:22 up type macvlan mode bridge
          ip address add 10.77.0.22/24 dev mv0
          """
              .formatted(MAC),
          nic);
    }

    void awaitNetwork() {
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .untilAsserted(() -> machine.run("ping", "-c1", "-W1", "-I", nic, GATEWAY));
    }

    /// The pairs that exchange a ping.
    List<String> measure() {
      String script =
          """
          for to in %s 10.77.0.11 10.77.0.12; do
            ping -c2 -i0.1 -W1 -I $0 $to >/dev/null && echo machine $to &
            ping -c2 -i0.1 -W1 -I mv0 $to >/dev/null && echo container $to &
          done
          wait
          """;
      return machine.run("sh", "-c", script.formatted(PC), nic).lines().sorted().toList();
    }
  }
}
