package braid.vm.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.Agent;
import braid.vm.BraidProgram;
import braid.vm.Child;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.LibvirtHost;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.wiring.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A Debian that virt-install has defined on a bridge is attached to a cluster of two hosts, first
/// without an added device and then with one for each NIC.
@Tag("real")
@Tag("long")
@Tag("debian")
@Tag("attach")
class AttachedDebianTest {
  private static final Duration WAIT = Duration.ofMinutes(5);
  private static final String MAC = "52:54:00:00:77:01";

  private Testbed testbed;
  private Lan lan;
  private LibvirtHost host;
  private Agent agent;
  private String address;

  @AfterEach
  void end() throws IOException {
    try (Testbed ending = testbed) {
      if (agent != null) {
        Files.writeString(
            ending.logs().resolve("journal.log"),
            agent.run("journalctl; braid status", WAIT).text());
      }
    }
  }

  @Test
  void itKeepsItsLeaseListsTheNicsOutlivesAPulledCableAndIsDetached() throws IOException {
    startCluster();
    defineDomain();
    String definition = host.definition("web1");
    boot();
    guest(
        """
        printf '[Match]\\nName=enp1s0\\n[Network]\\nDHCP=ipv4\\n' >/etc/systemd/network/lan.network
        systemctl enable --now systemd-networkd
        tar -xf /dev/vdb
        """
            + DebianPackage.INSTALL_WITH_ARCHIVE);
    address = leasedAddress();

    assertThat(host.braid("attach", "web1")).contains("until you shut it down");
    awaitPings();
    shutDown();
    boot();
    assertThat(guest("ls /sys/class/net").lines()).containsExactly("enp1s0", "lo");
    guest("braid guest enable --transparent");
    checkAttached("host/nic1", "lender1/nic1");
    guest("braid guest disable");
    assertThat(host.braid("detach", "web1")).contains("Guest web1 stays");
    awaitPings();
    shutDown();
    host.braid("detach", "web1");
    assertThat(host.definition("web1")).isEqualTo(definition);

    host.braid("attach", "web1", "--ssi", "--transparent", "--per-nic");
    boot();
    guest("braid guest enable --transparent --mode balance-tlb");
    guest("until [ $(ls /sys/bus/pci/drivers/vfio-pci | grep -c ^0000) = 2 ]; do sleep 1; done");
    awaitOurDriver();
    checkAttached("alpha/lan", "beta/lan");
    awaitOurDriver();
    shutDown();
    assertThat(host.braid("detach", "web1")).contains("Guest web1 is removed");
    assertThat(host.definition("web1")).isEqualTo(definition);
  }

  private void checkAttached(String... nics) throws IOException {
    assertThat(leasedAddress()).isEqualTo(address);
    assertThat(Files.readAllLines(leases())).singleElement().asString().contains(MAC, address);
    await()
        .atMost(WAIT)
        .untilAsserted(() -> assertThat(agent.run("braid status", WAIT).text()).contains(nics));
    assertThat(guest("ip address show ssi0")).contains(address, MAC);
    awaitPings();
    lan.unplug("to-alpha");
    awaitPings();
    assertThat(lan.portOf(MAC)).isEqualTo("to-beta");
    lan.plug("to-alpha");
  }

  private void startCluster() throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", "attached-debian"));
    lan = Lan.create(testbed, "lan");
    lan.address("10.77.0.1/24");
    String dnsmasq =
        "dnsmasq -k -C /dev/null -p 0 -i br0 -u root --no-ping --pid-file= --log-facility=-"
            + " --dhcp-sequential-ip --dhcp-range=10.77.0.100,10.77.0.199,1h --dhcp-leasefile=";
    testbed.start("dnsmasq", lan.namespace(), List.of((dnsmasq + leases()).split(" ", -1)));
    Namespace alpha = testbed.namespace("alpha");
    Machine beta = new Machine(testbed, "beta");
    lan.attach("to-alpha", alpha, "eth0");
    lan.attach("to-beta", beta.network(), "eth0");
    alpha.veth("eth1", beta.network(), "eth1");
    host = new LibvirtHost(testbed, alpha);
    String setUp =
        """
        ip link add br0 address 02:00:00:00:00:%1$d up type bridge
        ip link set eth0 master br0
        ip link set eth1 up
        ip address add 10.77.0.%1$d/24 dev br0
        ip address add 10.78.0.%1$d/24 dev eth1
        ip route add default via 10.77.0.1
        install -D -m 644 '%2$s' /etc/braid/braid.yaml
        """;
    Path packaged = BraidProgram.source("packaging/debian/braid.yaml").toAbsolutePath();
    host.shell(setUp.formatted(11, packaged));
    beta.shell(setUp.formatted(12, packaged));
    host.braid("cluster", "init");
    Child token = host.start("token", BraidProgram.command("cluster", "token"));
    beta.run(token.console().await(Pattern.compile("^braid join \\S+$"), WAIT).group());
    token.awaitExit(WAIT);
    beta.startNode();
    host.start("node-alpha", BraidProgram.command("node", "--config", Machine.CONFIGURATION))
        .console()
        .await(Pattern.compile("node is ready"), WAIT);
    beta.awaitNode();
  }

  /// QEMU's user cannot enter the cache, so its files are copied or mounted below /var/lib.
  private void defineDomain() throws IOException {
    host.shell(
        """
        mkdir /var/lib/vm /var/lib/qemu
        cd /var/lib/vm
        mount --bind '%s' /var/lib/qemu
        cp --sparse=always '%s'/* '%s' '%s' .
        tar -cf files.img braid_*.deb archives.tar
        chown -R libvirt-qemu .
        virt-install --name web1 --osinfo debian11 --virt-type qemu --memory 1024 --vcpus 1 \\
          --cpu Westmere,+rdrand,+x2apic --import --graphics none --print-xml \\
          --boot emulator=/var/lib/qemu/qemu-system-x86_64,kernel=$PWD/vmlinux,initrd=$PWD/initrd,kernel_args='%s' \\
          --disk $PWD/disk.img,cache=unsafe --disk $PWD/files.img --network bridge=br0,mac=%s \\
          --serial file,path=$PWD/console \\
          --channel unix,mode=bind,path=$PWD/agent,target.type=virtio,target.name=braid.agent >web1.xml
        # libvirt's probe would make a private QEMU 10 load the modules of Debian 12's, and crash.
        [ ! -d /var/lib/qemu/root ] || mount -t tmpfs tmpfs /usr/lib/x86_64-linux-gnu/qemu
        virsh define web1.xml
        """
            .formatted(
                GuestFiles.here().qemu10().getParent(),
                GuestFiles.here().debian("vm"),
                DebianPackage.file(),
                DebianPackage.classArchive(testbed),
                DebianVm.KERNEL_WORDS,
                MAC));
  }

  private void boot() throws IOException {
    host.shell("rm -f /var/lib/vm/console; virsh start web1");
    Agent connected = host.agent("/var/lib/vm/agent");
    await()
        .atMost(DebianVm.PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(host.run("cat", "/var/lib/vm/console")).contains("READY"));
    agent = connected;
    guest("systemctl is-system-running --wait || true");
  }

  private void shutDown() {
    agent.start("systemctl poweroff");
    agent = null;
    await()
        .atMost(WAIT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> host.run("virsh", "list", "--name").isBlank());
  }

  private String guest(String script) {
    return agent.check("set -e; cd /root\n" + script, DebianVm.PATIENCE);
  }

  private Path leases() {
    return testbed.directory().resolve("leases");
  }

  private String leasedAddress() {
    return guest("until ip -4 -br address show enp1s0 | grep -o '10.77.0.[0-9]*'; do sleep 1; done")
        .strip();
  }

  private void awaitPings() {
    await()
        .atMost(WAIT)
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(lan.namespace().run("ping", "-c5", "-i0.2", "-W2", "-s1300", address))
                .contains(" 0% packet loss"));
  }

  /// Waits until pings pass without the kernel's driver counting them.
  private void awaitOurDriver() {
    await()
        .atMost(WAIT)
        .until(() -> {
          long before = kernelBytes();
          awaitPings();
          return kernelBytes() - before < 5 * 1300;
        });
  }

  private long kernelBytes() {
    return guest("cat /sys/class/net/enp1s0/statistics/?x_bytes")
        .lines()
        .mapToLong(Long::parseLong)
        .sum();
  }
}
