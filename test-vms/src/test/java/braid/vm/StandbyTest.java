package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

/// A guest with a NIC passed through to it has Braid as its standby (virtio-net failover): its
/// kernel makes one interface of both, and uses ours when the other is taken out, as QEMU does for
/// a migration.
@Tag("real")
@Tag("long")
class StandbyTest {
  private static final String MAC = "02:00:00:00:00:01";
  private static final String HOST = "10.9.0.1";

  private static final Pings PINGS = new Pings(20, 50, HOST);

  private Testbed testbed;

  @AfterEach
  void close() {
    testbed.close();
  }

  @Test
  void aGuestGoesOnWithUsWhenItsOwnNicIsTakenOut() {
    testbed = Testbed.open(Path.of("target", "logs", "standby"));
    Namespace host = testbed.namespace("host");
    Path socket = testbed.directory().resolve("vm1.sock");
    BraidProgram.node(
        testbed,
        "node",
        host,
        "--nic",
        "a0=tap:brd-a0,bridge=br0",
        "--guest",
        // Anti-spoofing would not learn an address that the other NIC uses on the LAN.
        "vm1=" + socket + ",nic=a0,mac=" + MAC);
    host.address("br0", HOST + "/24");
    host.tap("own");
    host.ip("link", "set", "own", "master", "br0", "up");
    QemuVm vm =
        QemuVm.builder("stock")
            .namespace(host)
            .nic(new Nic.VhostUser(socket, MAC + ",failover=on"))
            .more(
                "-device",
                "pcie-root-port,id=port1,chassis=1,slot=1",
                "-netdev",
                "tap,id=own,ifname=own,script=,downscript=",
                "-device",
                "e1000e,id=primary,bus=port1,netdev=own,mac="
                    + MAC
                    + ",failover_pair_id=nic0,romfile=")
            .address("10.9.0.2/24")
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    vm.check("modprobe e1000e; until dmesg | grep -q 'failover primary slave'; do sleep 0.1; done");
    vm.check("until [ \"$(cat /sys/class/net/eth2/carrier)\" = 1 ]; do sleep 0.1; done");
    long before = sent(vm);
    PINGS.assertAnswered(vm);
    assertThat(sent(vm) - before).as("frames through us, while it has its own NIC").isLessThan(10);

    vm.qmp().execute("device_del", JsonNodeFactory.instance.objectNode().put("id", "primary"));
    vm.check("while [ -e /sys/class/net/eth2 ]; do sleep 0.1; done");
    before = sent(vm);
    PINGS.assertAnswered(vm);
    assertThat(sent(vm) - before).as("frames through us").isGreaterThanOrEqualTo(20);
  }

  /// Frames that the guest has sent through the standby.
  private static long sent(Guest vm) {
    return Long.parseLong(vm.check("cat /sys/class/net/eth1/statistics/tx_packets"));
  }
}
