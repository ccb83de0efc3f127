package braid.vm.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.measure.TcpReport;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// docs/front-end.md as a user follows it: the package and `braid guest enable` in a Debian with
/// systemd and one processor, on three hosts with the packaged configuration.
@Tag("real")
@Tag("long")
@Tag("debian")
class GuestEnableTest {
  private static final Pattern DEVICE_ARGUMENT = Pattern.compile("-(device|chardev|netdev) (\\S+)");
  private static final String NIC = "enp1s0";
  private static final String PING = "ping -c 1 -w 1 " + Topology.GATEWAY;
  private static final String MAIN_PID = "systemctl show -P MainPID braid-guest";

  private Testbed testbed;
  private DefaultCluster cluster;
  private Lan lan;
  private List<String> hardware;
  private DebianVm vm;
  private Child receiver;

  @AfterEach
  void keepTheJournal() throws IOException {
    try (Testbed ending = testbed) {
      if (vm != null && vm.guest().process().alive()) {
        Files.writeString(ending.logs().resolve("journal.log"), vm.attempt("journalctl").text());
      }
    }
  }

  @Test
  void withAnIommu() throws IOException {
    aConnectionOutlivesEveryFaultAndDisableRestoresTheMachine(true);
  }

  @Test
  void withoutAnIommu() throws IOException {
    aConnectionOutlivesEveryFaultAndDisableRestoresTheMachine(false);
  }

  private void aConnectionOutlivesEveryFaultAndDisableRestoresTheMachine(boolean iommu)
      throws IOException {
    boot("enable-dhcp-" + (iommu ? "vfio" : "kernel"), iommu);
    vm.run(DebianPackage.INSTALL_WITH_ARCHIVE);
    vm.run(
        """
        printf '[Match]\\nName=en*\\n[Network]\\nDHCP=ipv4\\n' >/etc/systemd/network/80-lan.network
        systemctl enable --now systemd-networkd
        """);
    vm.await(PING);
    vm.run("ip route add 10.99.0.0/24 via " + Topology.GATEWAY);
    String before = settings();
    String files = configurationFiles();

    assertThat(overSsh("braid guest enable")).contains("ssi0 is up");
    assertThat(settings()).isEqualTo(before.replace(NIC, "ssi0"));
    JsonNode frontEnd = Json.parse(vm.run("braid status -o json")).required("front_end");
    assertThat(frontEnd.required("nics").findValuesAsString("name"))
        .containsExactlyInAnyOrder("alpha/lan", "beta/lan", "gamma/lan");
    assertThat(frontEnd.required("devices").findValuesAsString("driver"))
        .containsExactly(iommu ? "vfio" : "kernel");

    startTransfer();
    pullTwoCables();
    migrateToBeta();
    unplugAndPlugTheDevice();
    restartBy("kill -9 $(" + MAIN_PID + ")", !iommu);
    restartBy("dpkg -i braid_*.deb", !iommu);
    assertThat(settings()).isEqualTo(before.replace(NIC, "ssi0"));
    assertTransferIntact();

    vm.run("ip route delete 10.99.0.0/24");
    String enabled = settings();
    vm.reboot();
    vm.await(PING);
    assertThat(settings()).isEqualTo(enabled);

    vm.run("braid guest disable");
    assertThat(settings()).isEqualTo(enabled.replace("ssi0", NIC));
    assertThat(configurationFiles()).isEqualTo(files);
    vm.await(PING);
    assertThat(Files.readAllLines(leases())).as("one DHCP identity throughout").hasSize(1);
  }

  @Test
  void ifupdownKeepsItsSettingsAndGetsThemBackWhenJavaCannotStart() throws IOException {
    boot("enable-ifupdown", true);
    vm.run(DebianPackage.INSTALL_WITH_ARCHIVE);
    vm.run(
        """
        cat >/etc/network/interfaces.d/lan <<END
        auto enp1s0 enp1s0.20
        iface enp1s0 inet static
          address 10.77.0.50/24
          gateway 10.77.0.1
          mtu 1400
          up ip route add 10.99.0.0/24 via 10.77.0.1 dev enp1s0
        iface enp1s0.20 inet static
          address 10.20.0.50/24
        END
        ifup -a
        """);
    String before = settings();
    String files = configurationFiles();
    vm.run("braid guest enable");
    assertThat(settings()).isEqualTo(before.replace(NIC, "ssi0"));
    assertThat(vm.run("cat /sys/class/net/ssi0/mtu")).isEqualTo("1400");

    vm.run("chmod -x /usr/lib/braid/runtime/bin/java");
    vm.reboot();
    assertThat(settings()).isEqualTo(before);
    vm.await(PING);

    vm.run("chmod +x /usr/lib/braid/runtime/bin/java");
    vm.reboot();
    assertThat(settings()).isEqualTo(before.replace(NIC, "ssi0"));
    vm.await(PING);

    vm.run("dpkg --remove braid");
    assertThat(settings()).isEqualTo(before);
    assertThat(configurationFiles()).isEqualTo(files);
    vm.await(PING);
  }

  @Test
  void netplanKeepsItsSettingsAndAPowerFailureUndoesAnUnfinishedEnable() throws IOException {
    boot("enable-netplan", false);
    // Only here does the package train its class archive in the slow guest.
    assertThat(vm.run("dpkg -i braid_*.deb")).doesNotContain("WARNING", "starts slowly");
    vm.run(
        """
        umask 077
        cat >/etc/netplan/50-lan.yaml <<END
        network:
          ethernets:
            lan:
              match: {macaddress: "$(cat /sys/class/net/enp1s0/address)"}
              set-name: enp1s0
              addresses: [10.77.0.50/24, "fd77::50/64"]
              routes: [{to: default, via: 10.77.0.1}]
          vlans:
            v20: {id: 20, link: lan, addresses: [10.20.0.50/24]}
        END
        """);
    vm.run("netplan apply");
    vm.await(PING + " && ip address show dev v20 | grep 10.20.0.50");
    String before = settings();

    // The command is killed as by a lost SSH connection, and a silent gateway prolongs the trial.
    vm.run("braid guest enable >/dev/null 2>&1 & echo $! >enable.pid");
    vm.await("test -e /run/braid-guest-network/switched");
    lan.namespace().ip("address", "delete", Topology.GATEWAY + "/24", "dev", "br0");
    vm.run("kill -9 $(cat enable.pid)");
    vm.await("ip address show dev ssi0 | grep 10.77.0.50");
    assertThat(vm.attempt("braid guest enable").text()).contains("under way");
    vm.run("sync");
    vm.losePower();
    lan.address(Topology.GATEWAY + "/24");
    vm.await(PING + " && ip address show dev v20 | grep 10.20.0.50");
    assertThat(settings()).isEqualTo(before);

    vm.run("braid guest enable");
    assertThat(settings()).isEqualTo(before.replace(NIC, "ssi0"));
    vm.run("netplan apply");
    vm.await(PING + " && ip address show dev v20 | grep 10.20.0.50");
    vm.run("systemctl stop braid-guest");
    assertThat(settings()).isEqualTo(before.replace(NIC, "ssi0"));
    vm.run("systemctl start braid-guest");
    vm.await(PING);
  }

  private void boot(String name, boolean iommu) throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", name));
    cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    lan = cluster.lan();
    // Addresses are given in order, so a client with a new identity would get another one.
    String dnsmasq =
        "dnsmasq -k -C /dev/null -p 0 -i br0 -u root --no-ping --pid-file= --log-facility=-"
            + " --dhcp-sequential-ip --dhcp-range=10.77.0.100,10.77.0.199,1h --dhcp-leasefile=";
    testbed.start("dnsmasq", lan.namespace(), List.of((dnsmasq + leases()).split(" ", -1)));
    hardware =
        DEVICE_ARGUMENT
            .matcher(
                cluster
                    .alpha()
                    .run(
                        "braid guest-config vm1 --ssi --format qemu --memory 1G --no-kvm --qemu "
                            + GuestFiles.here().qemu10())
                    .replaceAll("(?m)^#.*", ""))
            .results()
            .filter(argument -> iommu || !argument.group(2).startsWith("intel-iommu"))
            .flatMap(argument -> List.of("-" + argument.group(1), argument.group(2)).stream())
            .map(word -> iommu ? word : word.replace(",iommu_platform=on,ats=on", ""))
            .toList();
    Testbed.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key()));
    vm =
        new DebianVm(
            testbed,
            "vm",
            on(cluster.alpha()),
            List.of(
                DebianPackage.file(),
                DebianPackage.classArchive(testbed),
                Path.of(key() + ".pub")));
  }

  /// The machine's devices, with the sockets of this host.
  private List<String> on(Machine host) {
    return hardware.stream()
        .map(word -> word.replace("path=/run/braid", "path=" + host.file("/run/braid")))
        .toList();
  }

  private Path leases() {
    return testbed.directory().resolve("leases");
  }

  private String key() {
    return testbed.directory().resolve("key").toString();
  }

  private String overSsh(String command) {
    vm.run("install -D -m 600 key.pub .ssh/authorized_keys; systemctl start ssh");
    String ssh =
        "ssh -n -F /dev/null -o BatchMode=yes -o StrictHostKeyChecking=no"
            + " -o UserKnownHostsFile=/dev/null -i %s root@10.77.0.100 %s";
    Child client =
        testbed.start(
            "ssh", lan.namespace(), List.of(ssh.formatted(key(), command).split(" ", -1)));
    int status = client.awaitExit(DebianVm.PATIENCE);
    String said = String.join("\n", client.console().lines());
    assertThat(status).as(said).isZero();
    return said;
  }

  /// The global addresses and the IPv4 routes, each with its interface.
  private String settings() {
    return vm.run(
        """
        { ip -o address show scope global | awk '{ print $4, $2 }'; ip route; } |
          sed 's/ linkdown//; s/ *$//' | sort
        """);
  }

  private String configurationFiles() {
    return vm.run(
        """
        find /etc/braid /etc/network /etc/dhcpcd.conf /etc/udev /etc/systemd /run/systemd/network \\
          ! -type d -exec sha256sum {} + 2>/dev/null | sort -k 2
        """);
  }

  private void startTransfer() {
    receiver =
        testbed.start(
            "tcp-receive",
            lan.namespace(),
            List.of(GuestFiles.here().traffic().toString(), "tcp-receive", "6100"));
    receiver.console().await(Pattern.compile("^listening"), DebianVm.PATIENCE);
    vm.run(
        "traffic tcp-send %s 6100 1000000000000 20000 1 >tcp.log 2>&1 & echo $! >tcp.pid"
            .formatted(Topology.GATEWAY));
    awaitTransfer();
  }

  /// The receiver prints a line for each second in which bytes arrive.
  private void awaitTransfer() {
    int lines = receiver.console().mark();
    await().atMost(DebianVm.PATIENCE).until(() -> receiver.console().mark() > lines + 1);
  }

  private void assertTransferIntact() {
    vm.run("kill $(cat tcp.pid)");
    receiver.awaitExit(DebianVm.PATIENCE);
    vm.await("grep ^tcp tcp.log");
    TcpReport sent = TcpReport.parse(vm.run("cat tcp.log").lines().toList());
    TcpReport received = TcpReport.parse(receiver.console().lines());
    assertThat(received.sameBytes(sent)).as("%s and %s", sent, received).isTrue();
  }

  private void pullTwoCables() {
    List<Machine> pulled = List.of(cluster.alpha(), cluster.beta());
    for (Machine host : pulled) {
      lan.unplug(Topology.port(host));
      awaitTransfer();
    }
    vm.await("journalctl -u braid-guest | grep -e '-> gamma/lan'");
    pulled.forEach(host -> lan.plug(Topology.port(host)));
    cluster.awaitAllMembers();
  }

  private void migrateToBeta() {
    vm.migrate(on(cluster.beta()));
    awaitTransfer();
  }

  private void unplugAndPlugTheDevice() {
    vm.monitor("device_del braid-vm1-nic");
    vm.await("! test -e /sys/bus/pci/devices/0000:01:00.0");
    String device = hardware.stream().filter(word -> word.startsWith("virtio-net")).toList().get(0);
    // QEMU frees the device some time after the guest has let go of it.
    await()
        .atMost(DebianVm.PATIENCE)
        .ignoreException(TestbedException.class)
        .untilAsserted(() -> vm.monitor("device_add " + device));
    awaitTransfer();
  }

  /// @param offloaded the kernel forwards, also while there is no process
  private void restartBy(String command, boolean offloaded) {
    String stored = "systemctl show --value -p NFileDescriptorStore braid-guest";
    vm.await("[ $(%s) = %d ]".formatted(stored, offloaded ? 1 : 0));
    String losses = "cat /sys/class/net/ssi0/carrier_down_count";
    String lossesBefore = vm.run(losses);
    String before = vm.run(MAIN_PID);
    vm.run(command);
    vm.await("[ $(%s) != %s ] && systemctl is-active braid-guest".formatted(MAIN_PID, before));
    awaitTransfer();
    assertThat(vm.run(losses).equals(lossesBefore))
        .as("ssi0 kept its carrier")
        .isEqualTo(offloaded);
  }
}
