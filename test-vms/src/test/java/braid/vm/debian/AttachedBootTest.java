package braid.vm.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Lan;
import braid.vm.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A Debian host with systemd, AppArmor and the package boots with an attached domain and another
/// one, which both start automatically. The domains have no disk, so only their firmware runs.
@Tag("real")
@Tag("long")
@Tag("debian")
@Tag("kvm")
class AttachedBootTest {
  private static final String DEFINE =
      """
      for name in attached plain; do
        cat >domain.xml <<END
      <domain type='kvm'>
        <name>$name</name><memory unit='MiB'>32</memory>
        <os><type arch='x86_64' machine='pc'>hvm</type></os>
        <devices>
          <interface type='user'><model type='virtio'/><rom enabled='no'/></interface>
          <controller type='usb' model='none'/><memballoon model='none'/>
        </devices>
      </domain>
      END
        virsh define domain.xml
        virsh autostart $name
      done
      # Firmware ignores a request to shut down, for which this unit would wait.
      systemctl mask --now libvirt-guests
      braid attach attached --force
      """;

  @Test
  void theAttachedDomainStartsAtBootAndHoldsNoOtherBack() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "attached-boot"))) {
      Lan lan = Lan.create(testbed, "lan");
      lan.address(KvmHost.GATEWAY + "/24");
      KvmHost host = new KvmHost(testbed, lan);
      host.run(DEFINE);

      host.reboot();
      awaitRunning(host, "plain");
      awaitRunning(host, "attached");
      assertThat(host.run("braid guests list")).containsPattern("attached +connected");

      host.run("echo 'no such key: 1' >>/etc/braid/braid.yaml");
      host.reboot();
      awaitRunning(host, "plain");
      assertThat(host.run("virsh domstate attached")).contains("shut off");
      assertThatThrownBy(() -> host.run("virsh start attached"))
          .hasMessageContaining("Braid's node has failed to start");

      assertThatThrownBy(() -> host.run("dpkg --remove braid"))
          .hasMessageContainingAll("  attached", "braid detach");
      host.run("braid detach attached; dpkg --remove braid; virsh start attached");
    }
  }

  private static void awaitRunning(KvmHost host, String domain) {
    host.run("until virsh domstate " + domain + " | grep -q running; do sleep 5; done");
  }
}
