package braid.vm;

import static org.awaitility.Awaitility.await;

import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.UplinkFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A protected bridge whose uplink works leaves a silent lender, though no other lender is left.
@Tag("real")
@Tag("extended")
class BridgeFailBackTest {
  private static Testbed testbed;
  private static BridgeCluster cluster;
  private static Machine alpha;
  private static Machine beta;
  private static Machine gamma;

  private final Map<Machine, UplinkFault> broken = new HashMap<>();

  @BeforeAll
  static void start() {
    testbed = Testbed.open(Path.of("target", "logs", "bridge-fail-back"));
    cluster = BridgeCluster.start(testbed);
    alpha = cluster.nodes().alpha();
    beta = cluster.nodes().beta();
    gamma = cluster.nodes().hosts().getLast();
    // Faults in quick succession would double the hold time.
    cluster.nodes().hosts().forEach(host -> host.run("braid protect vmbr0 flap=0"));
    cluster.awaitHealthy();
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  @AfterEach
  void repairAll() {
    answerArp(true);
    gamma.run("nft flush ruleset");
    BridgeCluster.use(beta, "");
    try {
      // A host that has not yet acted on its fault looks healthy, and would fail over in the next
      // test. It would then stop lending, which ends a manual choice.
      broken.keySet().forEach(cluster::awaitLender);
    } finally {
      broken.forEach((host, fault) -> cluster.set(host, fault, false));
    }
    cluster.awaitHealthy();
  }

  private void inject(Machine host, UplinkFault fault) {
    broken.put(host, fault);
    cluster.set(host, fault, true);
  }

  private static void answerArp(boolean on) {
    String setting = ".arp_ignore=" + (on ? 0 : 8);
    cluster.nodes().lan().namespace().run("sysctl", "-qw", "net.ipv4.conf.br0" + setting);
    for (Machine host : cluster.nodes().hosts()) {
      host.network().run("sysctl", "-qw", "net.ipv4.conf.vmbr0" + setting);
    }
  }

  private static String via(Machine host) {
    return BridgeCluster.bridge(host).path("via").stringValue("");
  }

  private static void awaitGammaLendsTo(Machine host) {
    cluster.nodes().await("a failover to gamma", () -> via(host).equals("gamma/lan"));
  }

  private static void awaitUplink(Machine host) {
    await().atMost(Duration.ofSeconds(30)).until(() -> !via(host).endsWith("/lan"));
  }

  @Test
  void aManualChoiceLastsUntilTheLenderIsSilent() {
    cluster.borrow(beta, gamma);
    awaitGammaLendsTo(beta);
    // Longer than a lender may stay unconfirmed.
    await().during(Duration.ofSeconds(3)).until(() -> via(beta).equals("gamma/lan"));
    inject(alpha, UplinkFault.CABLE);
    cluster.awaitLender(alpha);

    inject(gamma, UplinkFault.NO_RECEIVE);

    cluster.awaitPing(cluster.address(beta));
    cluster.awaitPing(cluster.address(alpha));
  }

  @Test
  void aDrainedUplinkIsBetterThanASilentLender() {
    inject(alpha, UplinkFault.CABLE);
    beta.run("braid nic drain lan");
    try {
      awaitGammaLendsTo(beta);

      inject(gamma, UplinkFault.SILENT);

      cluster.awaitPing(cluster.address(beta));
    } finally {
      beta.run("braid nic drain lan --undo");
    }
  }

  @Test
  void aManualChoiceEndsWhenTheDirectoryCannotReportOnTheLender() {
    cluster.borrow(beta, gamma);
    awaitGammaLendsTo(beta);

    gamma.shell(
        """
        nft 'add table ip cut; add chain ip cut out { type filter hook output priority 0; }'
        nft 'add rule ip cut out tcp dport 7441 drop; add rule ip cut out tcp sport 7441 drop'
        """);
    // Otherwise gamma borrows there, and tells beta so through the fabric.
    inject(alpha, UplinkFault.CABLE);
    inject(gamma, UplinkFault.SILENT);

    awaitUplink(beta);
    cluster.awaitPing(cluster.address(beta));
  }

  @Test
  void twoBorrowersConfirmEachOtherWhenNoHostAnswersArp() {
    answerArp(false);
    // Until each NIC has probed the gateway, and given it up.
    Deadline.pause(Duration.ofSeconds(8));
    inject(alpha, UplinkFault.CABLE);
    inject(beta, UplinkFault.CABLE);
    awaitGammaLendsTo(alpha);
    awaitGammaLendsTo(beta);
    inject(gamma, UplinkFault.SILENT);

    cluster.set(alpha, broken.remove(alpha), false);
    cluster.set(beta, broken.remove(beta), false);

    awaitUplink(alpha);
    awaitUplink(beta);
  }
}
