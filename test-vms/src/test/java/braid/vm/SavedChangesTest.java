package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.vm.wiring.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import tools.jackson.databind.JsonNode;

/// Guests, bridges, NICs and bond options that commands save, on one host with the packaged file.
@Tag("real")
@Tag("extended")
class SavedChangesTest {
  private static final String STATE = "/var/lib/braid/state.json";
  private static final Path PACKAGING = Path.of("..", "packaging", "debian").toAbsolutePath();

  private Testbed testbed;
  private Lan lan;
  private Machine host;

  @BeforeEach
  void start(TestInfo test) {
    testbed =
        Testbed.open(
            Path.of("target", "logs", "saved", test.getTestMethod().orElseThrow().getName()));
    lan = Lan.create(testbed, "lan");
    lan.address("10.77.0.1/24");
    host = new Machine(testbed, "alpha");
    lan.attach("to-0", host.network(), "eth0");
    lan.attach("to-1", host.network(), "eth1");
    host.shell(
        """
        sysctl -qw net.ipv4.conf.all.arp_ignore=1
        ip link add vmbr0 up type bridge
        ip link set eth0 master vmbr0
        ip address add 10.77.0.11/24 dev vmbr0
        ip route add default via 10.77.0.1
        """);
    host.install(PACKAGING.resolve("braid.yaml"));
    host.startNode();
    host.awaitNode();
  }

  @AfterEach
  void stop() {
    testbed.close();
  }

  private void restart() {
    host.node().kill();
    host.startNode();
    host.awaitNode();
  }

  private List<String> guests() {
    return host.ask("guests").findValuesAsString("name");
  }

  private void refuses(String command, String... words) {
    String look = "ip -br link | cut -d ' ' -f 1; cat " + STATE + " 2>&1 || true";
    String before = host.shell(look) + guests();
    assertThatThrownBy(() -> host.run(command))
        .hasMessageContainingAll(words)
        .hasMessageNotContaining("\tat ");
    assertThat(host.shell(look) + guests()).isEqualTo(before);
  }

  private void awaitPing(String address) {
    await()
        .ignoreExceptions()
        .until(() ->
            lan.namespace().run("ping", "-c", "1", "-W", "1", address).contains("1 received"));
  }

  @Test
  @Tag("proof")
  void savedChangesOutlastAReloadARestartAndAnUpgradeAndOthersDoNot() {
    assertThat(host.run("braid guests add vm2 vlan=20")).contains("added");
    assertThat(host.run("braid guests add vm2 VLAN=20")).contains("exists already");
    assertThat(host.run("braid guests set vm2 mtu=1400 vlan=")).contains("changed");
    assertThat(host.run("braid nic add second=packet:eth1")).contains("--save");
    refuses("braid guests add vm3 nic=second", "unsaved");
    host.run("braid nic add second=packet:eth1 --save");
    host.run("braid bond set all primary=second --save");
    host.run("braid bond set all hold=7s");
    assertThat(host.run("braid status")).containsPattern("unsaved +bond all changed");

    for (Runnable event :
        List.<Runnable>of(() -> host.ask("reload"), this::restart, host::upgradeNode)) {
      event.run();
      JsonNode status = host.ask("status");
      assertThat(status.required("unsaved")).isEmpty();
      assertThat(status.at("/bonds/0/options/primary").stringValue()).isEqualTo("second");
      assertThat(status.at("/bonds/0/options/hold").stringValue()).isEqualTo("500ms");
      assertThat(host.run("braid guests list"))
          .containsPattern("vm2 .* 1400 +all +/run/braid/vm2.sock");
    }

    assertThat(host.run("braid guests remove vm2")).contains("removed");
    assertThat(host.run("braid guests remove vm2")).contains("does not exist");
    assertThat(host.run("braid guests remove vn1")).contains("does not exist. Did you mean 'vm1'?");
    assertThat(host.run("braid unprotect vmbr")).contains("This node protects no bridge");
    host.run("braid bond set all primary= --save");
    host.run("braid nic remove second --save --force");
    assertThat(host.ask("reload").required("changes")).isEmpty();
    assertThat(guests()).containsExactly("vm1");
  }

  @Test
  void badInputAFullDiskAndADamagedFileLoseNothing() {
    host.run("braid guests add vm2");
    refuses("braid guests add vm2 vlan=3", "other settings");
    refuses("braid guests remove vm1", "configuration");
    refuses("braid guests add ../x", "not a valid name");
    refuses("braid guests add vm3 pcap=/run/x", "only in the file");
    refuses("braid guests add vm3 tap=eth1", "not a TAP");
    refuses("braid guests add vm3 tap=brd-lan", "brd-lan");
    refuses("braid guests set vm2 socket=/run/braid/vm1.sock", "two guests");

    host.shell("sed -i.old 's/\\ball\\b/other/' " + Machine.CONFIGURATION);
    refuses("braid config check " + Machine.CONFIGURATION, "saved guest vm2");
    refuses("braid reload", "saved guest vm2");
    host.shell(
        "mv %1$s.old %1$s; mount -o remount,size=64k /var/lib; ! cat /dev/zero >/var/lib/full"
            .formatted(Machine.CONFIGURATION));
    refuses("braid guests add vm3", "cannot save", "Nothing was changed");

    host.shell("rm /var/lib/full; cp %1$s /run/good; truncate -s 30 %1$s".formatted(STATE));
    restart();
    assertThat(host.ask("status").required("failures").toString()).contains("not JSON");
    refuses("braid guests add vm3", "cannot be read");
    host.shell("cp /run/good " + STATE + "; braid reload");
    assertThat(guests()).containsExactly("vm1", "vm2");
  }

  @Test
  void aBridgeIsRefusedUntilItCanBeProtectedHereByASecondNicOfTheHost() {
    refuses("braid protect nothing", "no interface", "vmbr0");
    refuses("braid protect eth1", "not a bridge");
    refuses("braid protect vmbr0", "no standby path", "eth0");
    host.run("ip link add vmbr1 type bridge");
    refuses("braid protect vmbr1", "no uplink");
    host.shell(
        "ip link add eth8 master vmbr1 type veth peer name eth9; ip link set eth9 master vmbr1");
    refuses("braid protect vmbr1", "several uplinks");
    host.run("ip link set vmbr1 type bridge stp_state 1");
    refuses("braid protect vmbr1", "spanning tree");

    host.shell("braid nic add second=packet:eth1 --save; braid protect vmbr0");
    host.shell("sed -i -E 's/^# (metrics|ui):/\\1:/' " + Machine.CONFIGURATION);
    restart();
    assertThat(host.run("braid drill")).contains("second", "passed");
    lan.unplug("to-0");
    awaitPing("10.77.0.11");
    assertThat(get("9440/metrics")).contains("braid_bridge_failed_over{bridge=\"vmbr0\"} 1");
    await()
        .untilAsserted(() ->
            assertThat(get("9441/events"))
                .contains("\"key\":\"guest tapb-vmbr0\"", "forwards through second"));
    assertThat(host.run("braid top --once")).containsPattern("vmbr0 +bridge +failed-over");
  }

  private String get(String place) {
    return host.shell("timeout 2 busybox wget -Y off -qO- http://127.0.0.1:" + place + " || true");
  }

  @Test
  void aTapGuestFollowsItsBondOutlastsTheNodeAndMakesNoLoop() {
    host.run("braid guests add containers tap=braid0");
    Namespace container = testbed.namespace("container");
    host.network().veth("veth0", container, "eth0");
    container.address("eth0", "10.77.0.21/24");
    host.shell(
        "ip link add br1 up type bridge; ip link set veth0 master br1; ip link set braid0 master br1");
    awaitPing("10.77.0.21");

    lan.unplug("to-0");
    await().until(() -> host.run("ip link show braid0").contains("NO-CARRIER"));
    lan.plug("to-0");
    for (Runnable event :
        List.<Runnable>of(
            this::restart,
            host::upgradeNode,
            () -> host.run("braid guests set containers mtu=1400"))) {
      event.run();
      awaitPing("10.77.0.21");
    }

    host.run("ip link set braid0 master vmbr0");
    await().until(() -> host.run("ip link show braid0").contains("NO-CARRIER"));
    assertThat(host.ask("status").required("failures").toString()).contains("loop");
    host.run("braid guests remove containers");
    await().until(() -> !host.run("ip link").contains("braid0"));
  }

  @Test
  void theLibvirtHookMakesAndRemovesPortsAndIsSilentWithoutANode() throws IOException {
    Files.writeString(
        host.file("/run/domain.xml"),
        """
        <domain type='qemu'>
          <uuid>0a0b0c0d-0000-4000-8000-000000000001</uuid>
          <devices>
            <interface type='vhostuser'>
              <mac address='52:54:00:00:00:07'/>
              <source type='unix' path='/run/braid/web.sock' mode='client'/>
              <driver queues='2'/>
            </interface>
            <interface type='vhostuser'>
              <mac address='52:54:00:00:00:08'/>
              <source type='unix' path='/run/braid/../other.sock' mode='server'/>
            </interface>
          </devices>
        </domain>
        """);
    String hook = PACKAGING.resolve("libvirt-hook") + " 'a $(name)' %s - - </run/domain.xml";
    host.stopNode();
    assertThat(host.shell(hook.formatted("prepare"))).isEmpty();
    host.startNode();
    host.awaitNode();
    await().untilAsserted(() -> assertThat(guests()).containsExactly("vm1", "web"));
    assertThat(host.ask("guests").required(1).toString())
        .contains("52:54:00:00:00:07", "\"queues\":2");
    assertThat(host.ask("reload").required("changes")).isEmpty();
    refuses("braid guests remove web", "libvirt");

    assertThat(host.shell(hook.formatted("release"))).isEmpty();

    await().untilAsserted(() -> assertThat(guests()).containsExactly("vm1"));
  }
}
