package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.debian.DebianPackage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// The package's units in a boot with cloud-init, which holds `sysinit.target` back until the
/// network is online. The Debian of the virtual machines boots in a container here, with the real
/// systemd, cloud-init, network managers and node. A container has no virtio NIC, so the test
/// writes the files of `braid guest enable`, and the node uses a second veth. `CloudGuestTest`
/// reboots a virtual machine with Braid's driver.
@Tag("real")
@Tag("long")
@Tag("debian")
@Tag("transparent")
class CloudInitBootTest {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final String MAC = "02:00:00:00:77:01";
  private static final String GATEWAY = "10.77.0.1";
  private static final String ADDRESS = "10.77.0.50";

  /// The package is only unpacked, because its configuration trains the class archives.
  private static final String INSTALL =
      """
      dpkg --no-triggers --unpack /mnt/braid.deb
      systemctl daemon-reload
      rm /etc/cloud/cloud-init.disabled
      systemctl --no-reload disable debian-agent
      : >/etc/fstab
      mkdir -p /var/lib/cloud/seed/nocloud
      cd /var/lib/cloud/seed/nocloud
      echo 'instance-id: new' >meta-data
      touch user-data
      echo '{version: 2, ethernets: {eth0: {dhcp4: true}}}' >network-config
      """;

  /// The kernel loses the NIC when the node starts, as it does to Braid's driver.
  private static final String ENABLE =
      """
      printf '%%s\\n' version=1 interface=eth0 'member=eth0 %1$s' manager=%2$s \\
        >/etc/braid/guest-network.conf
      cat >/etc/braid/guest.yaml <<END
      control: /run/braid-guest/node.sock
      state: /var/lib/braid-guest/state.json
      nics: {device: {packet: device}}
      bonds: {ssi: {members: [device]}}
      guests: {ssi0: {tap: ssi0, bond: ssi, mac: "%1$s", offload: off}}
      END
      mkdir /etc/systemd/system/braid-guest.service.d
      cat >/etc/systemd/system/braid-guest.service.d/device.conf <<END
      [Service]
      ExecStartPre=+ip link set device up
      ExecStartPre=+ip link delete eth0
      END
      systemctl daemon-reload
      systemctl start braid-guest-trial
      """;

  private Testbed testbed;
  private Lan lan;
  private Path disk;
  private Path shared;
  private Namespace network;
  private DebianBox box;
  private List<String> nics = List.of("eth0");
  private int boots;

  @BeforeEach
  void install(TestInfo test) throws IOException {
    String name = test.getTestMethod().orElseThrow().getName();
    testbed = Testbed.open(Path.of("target", "logs", "cloud-init-boot", name));
    lan = Lan.create(testbed, "lan");
    lan.address(GATEWAY + "/24");
    lan.checksums();
    String dnsmasq =
        "dnsmasq -k -C /dev/null -p 0 -i br0 -u root --no-ping --pid-file= --log-facility=-"
            + " --dhcp-authoritative --leasefile-ro --dhcp-range=10.77.0.0,static --dhcp-host=%s,%s";
    testbed.start(
        "dnsmasq", lan.namespace(), List.of(dnsmasq.formatted(MAC, ADDRESS).split(" ", -1)));
    shared = Files.createDirectory(testbed.directory().resolve("shared"));
    Files.copy(DebianPackage.file(), shared.resolve("braid.deb"));
    disk = testbed.directory().resolve("disk.raw");
    Path image = GuestFiles.here().debian("vm").resolve("disk.img");
    Testbed.run(List.of("cp", "--sparse=always", image.toString(), disk.toString()));
    network = testbed.namespace("install");
    box = testbed.own(DebianBox.startFrom(disk, testbed, network, shared));
    box.shell(INSTALL);
  }

  @AfterEach
  void keepTheJournal() throws IOException {
    try (Testbed ending = testbed) {
      Files.writeString(ending.logs().resolve("journal.log"), box.run("journalctl"));
    }
  }

  @Test
  void ssi0ReturnsUnderNetplan() {
    ssi0Returns("netplan", "networkd");
  }

  @Test
  void ssi0ReturnsUnderNetworkd() {
    box.shell("systemctl enable systemd-networkd");
    ssi0Returns("networkd", "networkd");
  }

  @Test
  void ssi0ReturnsUnderIfupdown() {
    // dhcpcd would probe its address for five seconds in each boot.
    box.shell("echo noarp >>/etc/dhcpcd.conf");
    ssi0Returns("eni", "ifupdown");
  }

  private void ssi0Returns(String renderer, String manager) {
    nics = List.of("eth0", "device");
    firstBoot(renderer);
    box.shell(ENABLE.formatted(MAC, manager));
    reboot();
    assertOnlineThrough("ssi0");
    assertThat(box.run("systemctl", "show", "-p", "NRestarts,SubState", "braid-guest").lines())
        .containsExactlyInAnyOrder("NRestarts=0", "SubState=running");
    assertThat(property("ActiveState", "braid-guest-follow.path"))
        .isEqualTo(manager.equals("networkd") ? "active" : "inactive");

    // The way back must not wait for the boot either.
    box.shell(
        """
        printf '[Service]\\nExecStart=\\nExecStart=false\\n' \\
          >/etc/systemd/system/braid-guest.service.d/device.conf
        """);
    reboot();
    assertOnlineThrough("eth0");
  }

  @Test
  void theTransparentModeReturnsUnderNetplan() {
    theTransparentModeReturns("netplan");
  }

  @Test
  void theTransparentModeReturnsUnderIfupdown() {
    theTransparentModeReturns("eni");
  }

  @Test
  void theTransparentModeReturnsUnderNetworkManager() {
    Path packages = GuestFiles.here().debian("network-manager");
    Testbed.run(List.of("cp", "-r", packages.toString(), shared.toString()));
    box.shell("dpkg --no-triggers --force-unsafe-io -i /mnt/network-manager/*.deb");
    theTransparentModeReturns("network-manager");
  }

  private void theTransparentModeReturns(String renderer) {
    firstBoot(renderer);
    box.shell("braid guest enable --transparent");
    reboot();
    assertOnlineThrough("eth0");
    await().atMost(WAIT).until(() -> Files.exists(box.file("/run/braid-guest/node.sock")));
    assertThat(property("NRestarts", "braid-guest-transparent")).isEqualTo("0");
  }

  @Test
  void aHostsNodeStartsWhileCloudInitWaitsForADeadNic() {
    firstBoot("netplan");
    box.shell(
        """
        adduser --system --group --no-create-home braid
        cp /usr/share/braid/braid.yaml /etc/braid
        systemctl --no-reload enable braid
        mkdir /etc/systemd/system/braid.service.d
        printf '[Unit]\\nWants=braid-vfio@absent.service\\nAfter=braid-vfio@absent.service\\n' \\
          >/etc/systemd/system/braid.service.d/vfio.conf
        """);
    powerCycle(false);

    await().atMost(WAIT).until(() -> property("ActiveState", "braid").equals("active"));
    assertThat(property("ActiveState", "sysinit.target")).isEqualTo("inactive");
    // cloud-init runs bootcmd in this state.
    assertThat(box.shell("timeout 30 braid guest enable --transparent 2>&1 || true"))
        .contains("runcmd");

    lan.plug("eth0-" + boots);
    awaitBoot();
    assertOnlineThrough("eth0");
  }

  /// Boots a new instance, whose network cloud-init configures.
  private void firstBoot(String renderer) {
    box.shell("sed -i 's/netplan/%s/' /etc/cloud/cloud.cfg.d/99-test-vm.cfg".formatted(renderer));
    reboot();
    assertOnlineThrough("eth0");
  }

  private void reboot() {
    powerCycle(true);
    awaitBoot();
  }

  /// A new namespace takes the place of the new kernel.
  private void powerCycle(boolean cable) {
    box.close();
    network.close();
    network = testbed.namespace("boot" + ++boots);
    for (String nic : nics) {
      lan.attach(nic + "-" + boots, network, nic);
      network.ip("link", "set", nic, "down");
    }
    network.ip("link", "set", "eth0", "address", MAC);
    if (!cable) {
      lan.unplug("eth0-" + boots);
    }
    box = testbed.own(DebianBox.startFrom(disk, testbed, network, shared));
  }

  private void awaitBoot() {
    await()
        .atMost(WAIT)
        .untilAsserted(() -> assertThat(box.run("systemctl", "list-jobs")).contains("No jobs"));
  }

  private void assertOnlineThrough(String nic) {
    assertThat(box.run("ip", "-4", "address", "show", "dev", nic)).contains(ADDRESS);
    assertThat(box.run("ping", "-c", "1", "-w", "20", GATEWAY)).contains("bytes from");
    assertThat(Files.exists(box.file("/run/cloud-init/result.json"))).as("cloud-init ran").isTrue();
    assertThat(box.run("cat", "/run/cloud-init/result.json")).contains("\"errors\": []");
    assertThat(box.run("systemctl", "--failed")).doesNotContain("wait-online", "cloud-");
    assertThat(box.run("journalctl", "-b")).doesNotContain("ordering cycle");
  }

  private String property(String name, String unit) {
    return box.run("systemctl", "show", "-P", name, unit).strip();
  }
}
