package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.Fd;
import braid.kernel.net.RuleEvents.Change;
import braid.kernel.rules.Difference;
import braid.kernel.rules.PortComparison;
import braid.kernel.rules.PortComparison.Pair;
import braid.kernel.rules.PortComparison.Port;
import braid.kernel.rules.PortComparison.Result;
import braid.kernel.rules.PortComparison.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The verdicts on rules that `ReachTest` does not generate. That one shows what the verdicts are
/// worth, by traffic.
@Tag("real")
@Timeout(120)
class PortComparisonTest {
  @TempDir private Path folder;
  private Namespace space;
  private Subject subject;

  @BeforeEach
  void makeBridge() throws IOException {
    space = new Namespace("brd-rules");
    shell(
        """
        ip link add br0 up type bridge
        ip link add eth0 up master br0 type veth peer name below
        ip link set below up
        ip tuntap add tapb mode tap
        ip link set tapb master br0
        """);
    subject =
        inside(() -> {
          try (Netlink netlink = new Netlink()) {
            Link uplink = netlink.requireLink("eth0");
            Pair pair =
                new Pair(uplink.master(), Port.of(uplink), Port.of(netlink.requireLink("tapb")));
            return new Subject(
                List.of(pair), List.of(Port.of(netlink.requireLink("below"))), List.of());
          }
        });
  }

  @AfterEach
  void removeAll() {
    space.close();
  }

  private <T> T inside(Callable<T> action) {
    return space.run(action).join();
  }

  private void shell(String script) throws IOException {
    space.exec("sh -e " + Files.writeString(folder.resolve("script"), script));
  }

  private void nft(String rules) throws IOException {
    space.exec("nft -f " + Files.writeString(folder.resolve("rules"), rules + "\n"));
  }

  private Result compare() {
    return inside(() -> new PortComparison().update(subject, Set.of(), true));
  }

  private String verdict() {
    Result result = compare();
    if (result.differences().isEmpty()) {
      return result.carried().copies().isEmpty() ? "alike" : "copied";
    }
    return result.differences().stream().map(Difference::name).collect(Collectors.joining(" "));
  }

  @Test
  void aTcxProgramThatComesLaterIsFoundWithoutANotification() {
    PortComparison kept = new PortComparison();
    assertThat(inside(() -> kept.update(subject, Set.of(), false)).differences()).isEmpty();

    try (Fd _ = TcxProgram.attach(space.name(), "eth0", TcxProgram.INGRESS)) {
      assertThat(inside(() -> kept.update(subject, Set.of(), false)).differences())
          .extracting(Difference::name)
          .containsExactly("tc/eth0");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          alike          | iifname eth0 counter log
          alike          | iifname eth drop; iifname eth01 drop; iifname != veth1 drop
          alike          | iifname eth0 tcp dport { 1, 2 } accept; iifname tapb tcp dport { 1, 2 } accept
          alike          | iifname eth0 tcp dport 1 drop; oifname eth0 drop; oifname tapb drop; iifname tapb tcp dport 1 drop
          alike          | iifname . oifname { eth0 . a, tapb . a } accept
          alike          | iifname vmap { eth0 : accept, tapb : accept }
          alike          | iifname { "eth*", "tap*" } accept
          alike          | iifgroup 0 accept
          copied         | iifname { "eth*", "veth*" } drop
          copied         | iifname eth0 oifname eth0 drop
          copied         | meta iifkind veth drop
          copied         | ip saddr . tcp dport { 10.0.0.0/8 . 1-5, 1.1.1.1 . 7 } accept; iifname eth0 limit rate over 5/second drop
          nft/bridge/t/c | iifname eth0 tcp dport { 1, 2 } accept; iifname tapb tcp dport { 1, 3 } accept
          nft/bridge/t/c | iifname eth0 accept; tcp dport 1 drop; iifname tapb accept
          nft/bridge/t/c | iifname vmap { eth0 : accept, tapb : drop }
          nft/bridge/t/c | iifname . oifname { eth0 . a, tapb . b } accept
          nft/bridge/t/c | iifname != { eth0, a } drop
          nft/bridge/t/c | meta iifkind tun drop
          nft/bridge/t/c | iifname > eth1 drop
          nft/bridge/t/c | meta mark set 1; iifname eth0 meta mark 1 drop
          nft/bridge/t/c | ether type vmap { arp : accept }; iifname eth0 drop
          """)
  void judgesAChainOfABridge(String expected, String rules) throws IOException {
    nft(
        "table bridge t { chain c { type filter hook forward priority 0; %s; }; }"
            .formatted(rules));

    assertThat(verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          alike                   | nft 'table netdev t { chain c { type filter hook ingress devices = { eth0, tapb } priority 0; }; }'
          alike                   | nft 'table bridge t { flags dormant; chain c { iifname eth0 accept; }; }'
          alike                   | nft 'table inet t { chain c { iifname eth0 accept; oifname != br0 drop; }; }'
          nft/netdev/t/c          | nft 'table netdev t { chain c { type filter hook ingress device below priority 0; }; }'
          nft/netdev/t/c          | nft 'table netdev t { chain c { type filter hook ingress device tapb priority 0; }; }'
          nft/bridge/t/c          | ip link set eth0 group 7; nft 'table bridge t { chain c { iifgroup 7 accept; }; }'
          nft/bridge/t/c          | nft 'table bridge t { set s { type ifname; flags timeout; }; chain c { iifname @s drop; }; }'
          nft/ip/filter/a_b       | iptables-nft -N 'a;b'; iptables-nft -A 'a;b' -m physdev --physdev-in eth0 -j DROP
          ip6tables-legacy/mangle | ip6tables-legacy -t mangle -A FORWARD -m physdev ! --physdev-in eth0 -j DROP
          alike                   | iptables-legacy -A FORWARD -m physdev --physdev-in eth0; iptables-legacy -A FORWARD -i eth0 -j DROP
          iptables-legacy/filter  | iptables-legacy -A INPUT -m physdev --physdev-in eth0 -j ACCEPT; iptables-legacy -A FORWARD -m physdev --physdev-in tapb -j ACCEPT
          tc/below                | tc qdisc add dev below ingress; tc filter add dev below ingress u32 match u32 0 0 action mirred egress redirect dev lo
          alike                   | tc qdisc add dev eth0 root handle 1: htb; tc filter add dev eth0 parent 1: u32 match u32 0 0 flowid 1:1
          tc/eth0                 | tc qdisc add dev eth0 root handle 1: htb; tc filter add dev eth0 parent 1: u32 match u32 0 0 action mirred egress redirect dev lo
          """)
  void judgesAHost(String expected, String script) throws IOException {
    shell(script);

    assertThat(verdict()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"iptables-nft", "iptables-legacy"})
  void theRulesOfProxmoxDockerAndLibvirtAreNoDifference(String program) throws IOException {
    shell(
        """
        ipt() { %s "$@"; }
        for chain in PVEFW-FWBR-IN tap100i0-IN DOCKER libvirt-in; do ipt -N $chain; done
        ipt -P FORWARD DROP
        ipt -A FORWARD -m conntrack --ctstate INVALID -j DROP
        ipt -A FORWARD -m physdev --physdev-in fwln+ --physdev-is-bridged -j PVEFW-FWBR-IN
        ipt -A PVEFW-FWBR-IN -m physdev --physdev-out tap100i0 --physdev-is-bridged -j tap100i0-IN
        ipt -A FORWARD -i docker0 ! -o docker0 -j ACCEPT
        ipt -A libvirt-in -m physdev --physdev-in vnet0 -g DOCKER
        ipt -t nat -A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE
        ebtables-nft -A FORWARD -o fwln+ -j ACCEPT
        ebtables-nft -t nat -A PREROUTING -i vnet0 -p ARP -j ACCEPT
        nft 'table bridge guests { map m { type ifname : verdict; elements = { tap100i0 : drop }; }; chain c { iifname vmap @m; }; }'
        """
            .formatted(program));

    assertThat(verdict()).isEqualTo("alike");
  }

  @Test
  void fiftyThousandRulesAreJudgedAndOnlyThoseForTheUplinkAreCopied() throws IOException {
    nft(
        IntStream.range(0, 50_000)
            .mapToObj(i -> "ip saddr 10.0.%d.%d drop\n".formatted(i >> 8, i & 255))
            .collect(
                Collectors.joining(
                    "",
                    "table bridge t { chain c { type filter hook forward priority 0\n",
                    "iifname eth0 drop; }; }")));

    Result result = compare();

    assertThat(result.differences()).isEmpty();
    assertThat(result.carried().copies()).hasSize(2);
  }

  @Test
  void aTableWithTooManyRulesForTheUplinkIsADifferenceAndOthersAreStillJudged() throws IOException {
    nft("table bridge t { chain c {\n%s}; }".formatted("iifname eth0 drop\n".repeat(5000)));
    nft("table bridge u { chain c { iifname eth0 accept; }; }");

    assertThat(verdict()).isEqualTo("nft/bridge/t nft/bridge/u/c");
  }

  @Test
  void aTableThatIsTooLargeToCopyIsADifference() throws IOException {
    nft(
        "table netdev t { chain c { type filter hook ingress device eth0 priority 0\n%s}; }"
            .formatted("tcp dport 1 drop\n".repeat(2000)));

    assertThat(verdict()).isEqualTo("nft/netdev/t/c");
  }

  @Test
  void aLeaseHasItsCopiesOnlyWhileItIsHeldAndTheyAreNoChange() throws IOException {
    nft(
        """
        table bridge t { chain c { type filter hook forward priority 0; iifname eth0 tcp dport { 1, 2 } drop; }; }
        table netdev t { chain c { type filter hook ingress device eth0 priority 0; tcp dport 3 drop; }; }\
        """);
    String before = space.exec("nft list ruleset");
    Result result = compare();
    BridgeLease.Ports ports = new BridgeLease.Ports(List.of("eth0"), "tapb", "tapv", 2);

    try (BridgeLease lease = inside(() -> BridgeLease.open("br0"));
        RuleEvents events = inside(RuleEvents::new)) {
      lease.prepare(ports, Duration.ofMinutes(5), result.carried());
      lease.acquire();
      lease.replace();

      assertThat(space.exec("nft list table bridge braid-br0"))
          .contains("\"tapb\" tcp dport @copy");
      assertThat(space.exec("nft list table netdev braid-br0"))
          .contains("tapb", "tcp dport 3 drop");
      assertThat(compare()).isEqualTo(result);
      lease.release();
      assertThat(space.exec("nft list ruleset")).isEqualTo(before);
      assertThat(events.drain(_ -> true, _ -> true)).doesNotContain(Change.NFTABLES);
    }
  }

  @Test
  void onlyChangesThatCanMatterAreReported() throws IOException {
    await().until(() -> space.exec("bridge link show dev eth0").contains("forwarding"));
    nft("table bridge t { set used { type ifname; }; set other { type ifname; }; }");
    try (RuleEvents events = inside(RuleEvents::new)) {
      shell(
          "nft add element bridge t other { a }; bridge fdb add 02:00:00:00:00:09 dev eth0 master dynamic");
      assertThat(events.drain(_ -> false, "used"::equals)).isEmpty();

      shell(
          "nft add element bridge t used { a }; bridge fdb add 02:00:00:00:00:0a dev eth0 master static");
      assertThat(events.drain(_ -> false, "used"::equals))
          .containsExactly(Change.NFTABLES, Change.STATIC_ENTRIES);
      assertThat(verdict()).isEqualTo("fdb/eth0");
    }
  }
}
