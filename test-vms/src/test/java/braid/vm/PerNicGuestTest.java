package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import braid.vm.measure.Iperf;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A booted guest with the devices that `braid guest-config --ssi --per-nic` prints, and a bond in
/// mode balance-tlb, on three hosts with the packaged configuration.
@Tag("real")
@Tag("extended")
class PerNicGuestTest {
  private static final int FLOWS = 12;

  /// Far more than beacons, probes and the directory send during a run of iperf3.
  private static final long USED_BYTES = 200_000;

  private DefaultCluster cluster;
  private FrontEndVm guest;

  @Test
  void itsFlowsUseThreeHostsUplinksAndOutlastTheirFaults() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "per-nic"))) {
      cluster = DefaultCluster.startFirstHost(testbed, Topology.CLUSTER_SWITCH);
      Iperf.serve(testbed, cluster.lan().namespace());
      guest = FrontEndVm.define(cluster.alpha(), "--per-nic").mode("balance-tlb").start(testbed);
      cluster.joinOthers();
      guest.connect("10.77.0.2");
      cluster.others().forEach(this::hotPlug);
      awaitDown();

      assertThat(uplinksInUse()).containsExactly("alpha", "beta", "gamma");
      assertThat(cluster.alpha().ask("status").required("failures")).isEmpty();

      cluster.alpha().upgradeNode();
      awaitDown();
      faults();
      restartWithoutGamma();
    }
  }

  private void hotPlug(Machine host) {
    String nic = host.name() + "/lan";
    Machine alpha = cluster.alpha();
    cluster.await(
        "a device for " + nic, () -> alpha.ask("guests").findValuesAsString("nic").contains(nic));
    alpha
        .run(
            "braid guest-config vm1 --hot-plug %s --format qemu --no-kvm --qemu %s"
                .formatted(nic, GuestFiles.here().qemu10()))
        .lines()
        .filter(line -> !line.startsWith("#"))
        // QEMU runs outside the host's mount namespace.
        .map(line -> line.replace("path=/run/", "path=" + alpha.file("/run") + "/"))
        .map(line -> Json.object().put("command-line", line))
        .forEach(line ->
            assertThat(guest.vm().qmp().execute("human-monitor-command", line).asString())
                .doesNotContain("Error"));
  }

  private void faults() {
    String mac = guest.vm().check("cat /sys/class/net/ssi0/address").strip();
    Lan lan = cluster.lan();
    guest.vm().pingUntilAnswered(Topology.GATEWAY);
    String active = lan.portOf(mac);
    String host = active.substring("to-".length());

    lan.unplug(active);
    awaitDown(host + "/lan");
    assertThat(uplinksInUse()).hasSize(2).doesNotContain(host);
    assertThat(lan.portOf(mac)).isNotIn("", active);
    lan.plug(active);
    awaitDown();

    lan.silence(Topology.port(cluster.beta()));
    awaitDown("beta/lan");
    guest.vm().pingUntilAnswered(Topology.GATEWAY);
    lan.restore(Topology.port(cluster.beta()));
    awaitDown();

    cluster.hosts().getLast().powerOff();
    awaitDown("gamma/lan");
    assertThat(uplinksInUse()).containsExactly("alpha", "beta");
  }

  private void restartWithoutGamma() {
    Machine alpha = cluster.alpha();
    alpha.node().kill();
    alpha.startNode();
    alpha.awaitNode();
    assertThat(alpha.ask("guests").findValuesAsString("nic"))
        .containsExactlyInAnyOrder("alpha/lan", "beta/lan", "gamma/lan");
    cluster.await(
        "three connected devices",
        () -> alpha.ask("guests").findValues("attached").stream().allMatch(JsonNode::booleanValue));
    awaitDown("gamma/lan");
    guest.vm().pingUntilAnswered(Topology.GATEWAY);
  }

  /// Waits until the guest has devices for all three NICs, and only these as down.
  private void awaitDown(String... nics) {
    cluster.await(
        "in the guest three NICs, of which these are down: " + List.of(nics),
        () -> {
          JsonNode listed =
              Json.parse(guest.vm().agent().run("braid status -o json", Guest.BOOT).text())
                  .at("/front_end/nics");
          return listed.size() == 3
              && !listed.toString().contains("no device")
              && listed
                  .valueStream()
                  .filter(nic -> nic.required("state").stringValue().equals("down"))
                  .map(nic -> nic.required("name").stringValue())
                  .toList()
                  .equals(List.of(nics));
        });
  }

  /// The hosts through whose cable to the LAN the guest's TCP flows leave.
  private List<String> uplinksInUse() {
    String uplink = cluster.topology().lanNic();
    Map<Machine, Long> before =
        cluster.hosts().stream()
            .collect(Collectors.toMap(host -> host, host -> host.sentBytes(uplink)));
    assertThat(Iperf.run(guest.vm(), Topology.GATEWAY, FLOWS, 3, false).total()).isPositive();
    return cluster.hosts().stream()
        .filter(host -> host.sentBytes(uplink) - before.getOrDefault(host, 0L) > USED_BYTES)
        .map(Machine::name)
        .toList();
  }
}
