package braid.vm.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// docs/proxmox.md on a booted [Hypervisor], in both ways in which Proxmox VE arranges VLANs.
@Tag("real")
@Tag("long")
@Tag("debian")
@Tag("hypervisor")
class HypervisorTest {
  private static final String VLAN_AWARE =
      """
        bridge-vlan-aware yes
        bridge-vids 2-4094

      auto vnet30
      iface vnet30
        bridge-ports vmbr0.30
        bridge-stp off
        bridge-fd 0
      """;

  /// The transfers of alpha's guest. A plain bridge of the booted host has no device for VLAN 40.
  private static final String TENANT =
      "connect 6010 tenant 77; connect 6011 tenant 20; connect 6012 tenant 40";

  private Testbed testbed;
  private Hypervisor host;

  @AfterEach
  void keepTheJournal() throws IOException {
    try (Testbed ending = testbed) {
      if (host != null && host.vm().guest().process().alive()) {
        String state =
            "journalctl -o short-precise; ip -d link; bridge link; tail /run/transfers/*";
        Files.writeString(ending.logs().resolve("journal.log"), host.vm().attempt(state).text());
      }
    }
  }

  @Test
  void aVlanAwareBridgeWithAFirewallBridgeAndAVnet() throws IOException {
    boot("hypervisor-vlan-aware", VLAN_AWARE);
    host.run(
        """
        firewall_bridge 100
        guest 100 fwbr100i0 77
        bridge vlan add dev fwpr100p0 vid 2-4094
        guest 101 vmbr0 20
        bridge vlan del dev veth101i0 vid 1
        bridge vlan add dev veth101i0 vid 20 pvid untagged
        guest 102 vnet30 30
        connect 6000 host 77; connect 6001 100 77; connect 6002 101 20; connect 6003 102 30
        """);

    failOverAndLend(List.of("100", "101", "102"));

    rebootWithoutACableAndWithAFullDisk();
  }

  @Test
  void aPlainBridgeWithABridgeForAVlan() throws IOException {
    boot("hypervisor-plain", "");
    host.run(
        """
        guest 100 vmbr0 77
        vlan_bridge 20
        guest 101 vmbr0v20 20
        connect 6000 host 77; connect 6001 100 77; connect 6002 101 20
        """);

    failOverAndLend(List.of("100", "101"));

    aNodeThatHangsDoesNotHoldTheGuestsBack();
  }

  private void boot(String name, String style) throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", name));
    host = new Hypervisor(testbed);
    host.install(style);
    awaitProtected();
    assertThat(host.run("ss -Hti dport 7440")).as("the kernel loads tcp_bbr").contains("bbr");
  }

  private void failOverAndLend(List<String> guests) {
    host.run(TENANT);
    failOver(guests, host::pullCable);
    failOver(
        guests,
        on -> {
          if (on) {
            host.lan().silence(Hypervisor.PORT);
          } else {
            host.lan().restore(Hypervisor.PORT);
          }
        });
    // A token bucket without tokens holds the frames, as a hung NIC does.
    failOver(
        guests,
        on ->
            host.run(
                on
                    ? "tc qdisc add dev eno1 root tbf rate 8bit burst 2000 limit 10000000"
                    : "tc qdisc del dev eno1 root"));
    lend();
    // One for each guest and for the host, and three of alpha's guest.
    assertThat(host.run("end_transfers").lines()).hasSize(guests.size() + 4);
  }

  private void failOver(List<String> guests, Consumer<Boolean> fault) {
    List<String> macs =
        Stream.concat(
                Stream.of(Hypervisor.MAC),
                guests.stream().map(id -> "02:00:00:00:0c:" + id.substring(1)))
            .toList();
    fault.accept(true);
    macs.forEach(mac -> awaitPort(mac, "to-alpha", "to-beta"));
    host.run("await_transfers");

    fault.accept(false);
    awaitProtected();
    macs.forEach(mac -> awaitPort(mac, Hypervisor.PORT));
    host.run("await_transfers");
  }

  private void lend() {
    host.others().forEach(other -> host.lan().unplug(Topology.port(other)));
    awaitPort(Hypervisor.TENANT_MAC, Hypervisor.PORT);
    host.run("await_transfers");

    host.others().forEach(other -> host.lan().plug(Topology.port(other)));
    awaitPort(Hypervisor.TENANT_MAC, "to-alpha");
    awaitProtected();
    host.run("await_transfers");
  }

  private void rebootWithoutACableAndWithAFullDisk() {
    host.pullCable(true);
    awaitPort(Hypervisor.MAC, "to-alpha", "to-beta");
    // This leaves the blocks that are reserved for root, and none for the node's user.
    host.run("fallocate -l $(df -B1 --output=avail / | tail -n 1) filler");

    host.vm().reboot();

    assertThat(host.run("ls")).contains("stopped-with-network");
    host.vm().await("ping -c 1 -w 1 " + Topology.GATEWAY);
    soon()
        .untilAsserted(
            () -> assertThat(conditions()).contains("bridge-failed-over", "directory-log"));
    assertThat(host.run("journalctl -b")).doesNotContain("ordering cycle");
    host.run("rm filler");
    soon().untilAsserted(() -> assertThat(conditions()).doesNotContain("directory-log"));
  }

  /// The start of the guests is queued behind that of the node, as at a boot.
  private void aNodeThatHangsDoesNotHoldTheGuestsBack() {
    host.pullCable(true);
    awaitPort(Hypervisor.MAC, "to-alpha", "to-beta");
    host.run(
        """
        systemctl stop pve-guests braid
        test -e stopped-with-network
        printf '[Service]\\nExecStart=\\nExecStart=/bin/sleep infinity\\n' \\
          >/etc/systemd/system/braid.service.d/hang.conf
        systemctl daemon-reload
        systemctl start --no-block braid
        systemctl start pve-guests
        """);
    assertThat(host.run("journalctl -u braid")).contains("braid.service/start timed out");
    assertThat(host.run("systemctl show -P SubState braid")).isEqualTo("start");
  }

  private static ConditionFactory soon() {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(3))
        .atMost(Duration.ofMinutes(2))
        .ignoreException(TestbedException.class);
  }

  private void awaitPort(String mac, String... ports) {
    soon().untilAsserted(() -> assertThat(host.lan().portOf(mac)).as(mac).isIn(List.of(ports)));
  }

  private void awaitProtected() {
    soon()
        .untilAsserted(() -> {
          JsonNode status = host.ask("status");
          assertThat(status.at("/bridges/0/state").asString(""))
              .as("%s", status)
              .isEqualTo("protected");
          assertThat(status.required("conditions").findValuesAsString("kind"))
              .as("%s", status)
              .doesNotContain("member-down");
        });
  }

  private List<String> conditions() {
    return host.ask("status").required("conditions").findValuesAsString("kind");
  }
}
