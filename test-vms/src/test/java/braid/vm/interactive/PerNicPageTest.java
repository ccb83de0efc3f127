package braid.vm.interactive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import braid.control.page.Browser;
import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.TestCluster;
import braid.vm.wiring.NamespaceGuest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The host's live page in a browser, beside the status of a per-NIC guest and the counters of the
/// switch's ports.
@Tag("real")
@Tag("long")
@Tag("clusters")
class PerNicPageTest {
  private static final int PORT_MEGABITS = 4;
  private static final Pattern RATE = Pattern.compile("out ([0-9.]+)(?: ([kM])bit/s)?");

  private Browser browser;
  private NamespaceGuest guest;

  @Test
  void thePageShowsWhatTheGuestDoes(@TempDir Path profile) throws Exception {
    String listener = PageForwarder.listener(ClusterWiring.NAMESPACES);
    var settings = TestCluster.builder().wiring(ClusterWiring.NAMESPACES);
    try (TestCluster cluster = settings.configure("alpha", "ui: " + listener).start();
        Browser opened = new Browser(profile)) {
      browser = opened;
      ClusterHost alpha = cluster.host("alpha");
      startUploads(cluster, alpha);
      browser.open(PageForwarder.start(cluster, listener));

      awaitPathAndRates(cluster, 1);
      assertThat(guest.activeNics()).containsExactly("alpha/lan");
      assertThat(text("#headline")).isEqualTo("vm101 has its network");
      assertThat(text("#guests tbody")).doesNotContain("vm101:2");

      try (ClusterFault _ = alpha.pullCable()) {
        eventually(() -> assertThat(guest.activeNics()).doesNotContain("alpha/lan").hasSize(1));
        awaitPathAndRates(cluster, 1);
        assertThat(text("#events b:not([class])")).startsWith("all: lan -> ");
        assertThat(text("#events")).doesNotContain("warning: all:alpha/lan");
      }

      guest.machine().run("braid bond set ssi mode=balance-alb");
      awaitPathAndRates(cluster, 3);

      List<ClusterFault> silences = cluster.hosts().stream().map(ClusterHost::silencePort).toList();
      eventually(() -> assertThat(text("#headline")).isEqualTo("vm101 has no network"));
      silences.forEach(ClusterFault::close);
      eventually(() -> assertThat(text("#headline")).isEqualTo("vm101 has its network"));

      cluster.host("gamma").powerOff();
      eventually(() -> assertThat(text("#nics")).contains("its host does not answer"));

      alpha.node().kill();
      eventually(() -> assertThat(text("#headline")).isEqualTo("No news from the node"));
      assertThat(text("#mark.fault")).isEqualTo("✖");
    }
  }

  private void startUploads(TestCluster cluster, ClusterHost alpha) {
    var host = new NamespaceGuest.Host(alpha::ask, alpha::file);
    guest = NamespaceGuest.perNic(cluster.testbed(), host, 101, "active-backup", Map.of());
    cluster.limitPorts(PORT_MEGABITS);
    String uploads =
        "until iperf3 -t 3600 -i 0 -l 8k -w 32k -P 9 -c %s; do sleep 0.1; done"
            .formatted(cluster.gateway().address());
    cluster.testbed().start("uploads", guest.network(), List.of("sh", "-c", uploads));
  }

  /// Waits until the guest fills so many ports, and the page has the same NICs and rates.
  private void awaitPathAndRates(TestCluster cluster, int ports) {
    eventually(() -> {
      List<String> active = guest.activeNics();
      assertThat(active).hasSize(ports);
      List<String> path = List.of(text(row("guest vm101") + " th .small").split("→ |, "));
      assertThat(path.subList(1, path.size()))
          .containsExactlyInAnyOrderElementsOf(
              active.stream().map(PerNicPageTest::onAlpha).toList());
      for (ClusterHost host : cluster.hosts()) {
        String nic = host.name() + "/lan";
        double shown = shownMegabits(onAlpha(nic));
        if (active.contains(nic)) {
          assertThat(shown)
              .isGreaterThan(PORT_MEGABITS / 2.0)
              .isCloseTo(countedMegabits(host), withinPercentage(25));
        } else {
          assertThat(shown).isLessThan(PORT_MEGABITS / 10.0);
        }
      }
    });
  }

  private static String onAlpha(String nic) {
    return nic.replace("alpha/", "");
  }

  private double shownMegabits(String nic) {
    Matcher rate = RATE.matcher(text(row("nic " + nic) + " .rates .out"));
    assertThat(rate.matches()).as("a rate for " + nic).isTrue();
    return Double.parseDouble(rate.group(1)) / ("k".equals(rate.group(2)) ? 1000 : 1);
  }

  private static double countedMegabits(ClusterHost host) throws InterruptedException {
    long before = host.sentBytes();
    long start = System.nanoTime();
    Thread.sleep(Duration.ofSeconds(1)); // The window of the measurement.
    return 8e3 * (host.sentBytes() - before) / (System.nanoTime() - start);
  }

  private static String row(String key) {
    return "tr[data-key=\"" + key + "\"]";
  }

  private String text(String selector) {
    return browser
        .value("document.querySelector('" + selector + "')?.textContent ?? ''")
        .stringValue();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(1)).pollInSameThread().untilAsserted(assertion);
  }
}
