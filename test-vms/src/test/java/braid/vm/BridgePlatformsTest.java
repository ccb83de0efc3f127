package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.UplinkFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A protected bridge with the real programs that manage and use one.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BridgePlatformsTest {
  private static final String CONTAINER = "10.77.0.50";

  private static final String IFUPDOWN2 =
      """
      mkdir -p /etc/network /etc/iproute2/rt_tables.d /run/network
      cat >/etc/network/interfaces <<END
      auto vmbr0
      iface vmbr0 inet static
        address %s/24
        gateway 10.77.0.1
        bridge-ports eth0
        bridge-stp off
        bridge-fd 0
      END
      ifreload -a
      """;

  /// Debian 12's Podman 4 joins a bridge by CNI, and Debian 13's Podman 5 only by netavark. Its
  /// `network create` refuses a subnet that the host is in, so the script writes the file.
  private static final String PODMAN =
      """
      case $(podman --version) in *"version "[34].*) backend=cni ;; *) backend=netavark ;; esac
      mkdir -p /etc/cni/net.d /etc/containers/networks /run/image/bin
      cp /bin/busybox /run/image/bin/sleep
      cat >/etc/containers/containers.conf <<END
      [containers]
      default_ulimits = []
      default_sysctls = []
      [engine]
      cgroup_manager = "cgroupfs"
      events_logger = "none"
      lock_type = "file"
      [network]
      network_backend = "$backend"
      END
      cat >/etc/cni/net.d/lan.conflist <<END
      {"cniVersion": "0.4.0", "name": "lan", "plugins": [{"type": "bridge", "bridge": "vmbr0", "capabilities": {"ips": true},
        "ipam": {"type": "host-local", "ranges": [[{"subnet": "10.77.0.0/24"}]]}}]}
      END
      cat >/etc/containers/networks/lan.json <<END
      {"name": "lan", "id": "$(echo lan | sha256sum | cut -c -64)", "driver": "bridge", "network_interface": "vmbr0",
        "options": {"mode": "unmanaged"}, "ipam_options": {"driver": "host-local"},
        "subnets": [{"subnet": "10.77.0.0/24", "gateway": "10.77.0.1"}]}
      END
      podman --storage-driver vfs run -d --cgroups disabled --ulimit nofile=1024:1024 --ulimit nproc=1024:1024 \\
        --network lan --ip %s --rootfs /run/image /bin/sleep 600
      """;

  private static void install(Machine host) {
    host.shell(
        """
        mount -t overlay overlay -o lowerdir=%1$s/usr:/usr /usr
        cp -a %1$s/etc/. /etc
        mount -t cgroup2 -o ro cgroup2 /sys/fs/cgroup
        for folder in /var/log /var/tmp; do mount -t tmpfs tmpfs $folder; done
        """
            .formatted(GuestFiles.here().bridgeUsers()));
  }

  @Test
  void aPodmanContainerFailsOverAndIfreloadOnBorrowerAndLenderDoesNoHarm() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "bridge-platforms"))) {
      BridgeCluster cluster = BridgeCluster.start(testbed).protect();
      Machine alpha = cluster.nodes().alpha();
      cluster.nodes().hosts().forEach(BridgePlatformsTest::install);
      cluster
          .nodes()
          .hosts()
          .forEach(host -> host.shell(IFUPDOWN2.formatted(cluster.address(host))));
      cluster.awaitHealthy();

      cluster.set(alpha, UplinkFault.SILENT, true);
      for (Machine host : List.of(alpha, cluster.awaitLender(alpha))) {
        host.run("ifreload -a");
        cluster.awaitPing(cluster.address(alpha));
      }

      testbed.own(() -> alpha.run("podman --storage-driver vfs rm --all --force --time 0"));
      alpha.shell(PODMAN.formatted(CONTAINER));
      cluster.awaitPing(CONTAINER);
      cluster.set(alpha, UplinkFault.SILENT, false);
      cluster.awaitHealthy();
      cluster.awaitPing(CONTAINER);
      cluster.set(alpha, UplinkFault.CABLE, true);
      cluster.awaitPing(CONTAINER);
      assertThat(BridgeCluster.bridge(alpha).required("state").stringValue())
          .isEqualTo("failed-over");
    }
  }

  /// The script has the steps and their checks.
  @Test
  void aVlanAwareBridgeOverAKernelBondInABootedKernel() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "bridge-vlans"))) {
      QemuVm vm =
          QemuVm.builder("hosts").memory(1536).processors(2).braid(AppDisk.braid()).start(testbed);
      vm.awaitReady(Guest.BOOT);

      String said =
          vm.agent()
              .check(
                  Files.readString(Path.of("src", "test", "resources", "vlan-aware-bridge.sh")),
                  Duration.ofMinutes(25));

      assertThat(said).contains("drill of vmbr0: passed", "all stations followed");
    }
  }
}
