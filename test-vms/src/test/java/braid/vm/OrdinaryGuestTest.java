package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.measure.Iperf;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// QEMU guests start and keep their network with the packaged configuration.
@Tag("real")
@Tag("long")
class OrdinaryGuestTest {
  private PackagedHosts hosts;
  private Machine host;
  private Child node;

  @BeforeEach
  void start(TestInfo test) {
    hosts = new PackagedHosts(test.getTestMethod().orElseThrow().getName());
    host = hosts.add("alpha");
    node = hosts.start(host, "braid node");
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  @Test
  void eachNumberOfPairsCarriesTraffic() {
    Iperf.serve(hosts.testbed, hosts.lan.namespace());
    for (int pairs : new int[] {2, 4, 1, 16}) {
      try (QemuVm vm =
          PackagedHosts.guest(host, pairs).apply("pairs" + pairs).start(hosts.testbed)) {
        vm.awaitReady(Guest.BOOT);
        PackagedHosts.assertOnline(vm);
        if (pairs > 1) {
          assertSeveralPairsCarryTraffic(vm, pairs);
        }
        if (pairs == 16) {
          String changes = vm.check("cat /sys/class/net/eth0/carrier_changes");
          host.shell("echo 'workers: 3' >>" + Machine.CONFIGURATION);
          hosts.start(host, "braid node --takeover");
          assertSeveralPairsCarryTraffic(vm, pairs);
          assertThat(vm.check("cat /sys/class/net/eth0/carrier_changes")).isEqualTo(changes);
        }
      }
    }
    assertThat(node.console().lines()).noneMatch(line -> line.contains("broke"));
  }

  /// The guest has one processor, so it spreads its flows only without transmit steering.
  private static void assertSeveralPairsCarryTraffic(Guest vm, int pairs) {
    vm.check("ethtool -L eth0 combined " + pairs);
    vm.check("for f in /sys/class/net/eth0/queues/tx-*/xps_cpus; do echo 0 >$f; done");
    // In Linux 6.12, ethtool shows no count of packets for each queue of a QEMU guest.
    List<String> before = vm.check("cat /proc/interrupts").lines().toList();
    vm.check("iperf3 -n 1M -l 8K -P 24 -c " + Topology.GATEWAY);
    List<String> risen =
        vm.check("cat /proc/interrupts").lines().filter(line -> !before.contains(line)).toList();
    for (String way : List.of("input", "output")) {
      assertThat(risen)
          .filteredOn(line -> line.matches(".* virtio\\d+-" + way + "\\.\\d+"))
          .hasSizeGreaterThan(1);
    }
  }

  @Test
  void tooManyPairsAreAConditionAndDoNotFillTheLog() {
    host.run("braid guests add vm2");
    Nic nic = new Nic.VhostUser(host.file("/run/braid/vm2.sock"), "02:00:00:00:00:51");
    QemuVm neighbour =
        QemuVm.builder("neighbour").nic(nic).address("10.77.0.51/24").start(hosts.testbed);
    long start = System.nanoTime();
    hosts.testbed.start(
        "greedy",
        null,
        PackagedHosts.guest(host, 129).apply("greedy").more("-display", "none").command());
    await()
        .untilAsserted(() ->
            assertThat(host.ask("status").path("conditions").toString())
                .contains("guest-misbehaves", "at most 64"));
    neighbour.awaitReady(Guest.BOOT);
    neighbour.pingUntilAnswered(Topology.GATEWAY);
    new Pings(100, 20, Topology.GATEWAY).assertAnswered(neighbour);
    node.console().await(Pattern.compile("vm1: the front-end connects and leaves"), Guest.BOOT);
    assertThat(node.console().lines())
        .filteredOn(line -> line.matches(".*vm1: (the )?(front-end|session).*"))
        .hasSizeLessThanOrEqualTo(3 + (int) ((System.nanoTime() - start) / 10_000_000_000L));
  }

  @ParameterizedTest
  @EnumSource
  void aGuestThatMigratesWithoutALinkGetsItBack(QemuVm.Version version) {
    MovableVm vm =
        new MovableVm(
            hosts.testbed,
            "vm",
            PackagedHosts.guest(host, 1).andThen(each -> each.version(version)));
    Machine other = hosts.add("beta");
    hosts.start(other, "braid node");
    vm.awaitReady(Guest.BOOT);
    PackagedHosts.assertOnline(vm);
    hosts.lan.unplug("alpha");
    vm.check("until grep -q 0 /sys/class/net/eth0/carrier; do sleep 0.1; done");
    vm.moveTo(PackagedHosts.guest(other, 1).andThen(each -> each.version(version)));
    vm.agent()
        .check(
            "until grep -q 1 /sys/class/net/eth0/carrier; do sleep 0.1; done",
            Duration.ofSeconds(25));
    PackagedHosts.assertOnline(vm);
  }

  @Test
  void theStatusTellsAPausedMachineFromAnAbsentOne() {
    assertThat(host.run("braid guests list")).containsPattern("vm1 +absent");
    PackagedHosts.guest(host, 64).apply("paused").more("-S").start(hosts.testbed);
    assertThat(host.run("braid guests list")).containsPattern("vm1 +connected");
  }
}
