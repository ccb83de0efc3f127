package braid.vm.demo;

import braid.vm.BraidProgram;
import braid.vm.Namespace;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.function.Function;

/// Two hosts between which a guest moves, on a LAN with a peer: two back-ends whose interfaces are
/// in one bridge.
public final class MigrationScene {
  private static final String BRIDGE = "br0";

  /// What serves the guest's NIC on both hosts.
  public enum Backend {
    /// A node.
    BRAID("braid node"),
    /// QEMU, with a TAP.
    QEMU("QEMU's TAP"),
    /// DPDK's testpmd between net_vhost and net_tap. It polls a processor.
    DPDK("DPDK's net_vhost");

    private final String shown;

    Backend(String shown) {
      this.shown = shown;
    }

    /// The guest may go on before its memory has come.
    boolean postcopy() {
      return this != DPDK;
    }

    @Override
    public String toString() {
      return shown;
    }
  }

  private final Testbed testbed;
  private final Backend backend;
  private final QemuVm.Version version;
  private final Namespace space;

  /// Starts the hosts.
  ///
  /// @param testbed owner of all
  /// @param version of the guest's QEMU
  public MigrationScene(Testbed testbed, Backend backend, QemuVm.Version version) {
    this.testbed = testbed;
    this.backend = backend;
    this.version = version;
    this.space = testbed.namespace("hosts");
    space.ip("link", "add", BRIDGE, "type", "bridge", "mcast_snooping", "0");
    space.ip("link", "set", BRIDGE, "up");
    space.address(BRIDGE, Topology.GATEWAY + "/24");
    for (int host = 0; host < 2; host++) {
      start(host);
    }
  }

  private static String tap(int host) {
    return "host" + host;
  }

  private Path socket(int host) {
    return testbed.directory().resolve(host + ".sock");
  }

  private void start(int host) {
    switch (backend) {
      case BRAID -> {
        BraidProgram.node(
            testbed,
            "node" + host,
            space,
            "--control",
            testbed.directory().resolve(host + ".control").toString(),
            "--nic",
            "a0=tap:" + tap(host) + ",bridge=" + BRIDGE,
            "--guest",
            "vm=" + socket(host) + ",nic=a0");
        return;
      }
      case QEMU -> space.tap(tap(host));
      case DPDK -> {
        String tap = "--vdev net_tap0,iface=" + tap(host);
        NetVhost.start(testbed, space, "testpmd" + host, socket(host), tap, "io");
      }
    }
    space.ip("link", "set", tap(host), "master", BRIDGE, "up");
  }

  /// The guest's settings on a host, from the name of its process.
  ///
  /// @param host 0 or 1
  public Function<String, QemuVm.Builder> host(int host) {
    Nic nic =
        backend == Backend.QEMU
            ? new Nic.Tap(tap(host), Topology.GUEST_MAC)
            : new Nic.VhostUser(socket(host), Topology.GUEST_MAC);
    return name ->
        QemuVm.builder(name)
            .version(version)
            .namespace(space)
            .nic(nic)
            .address(Topology.GUEST + "/24");
  }

  /// Where the peer is.
  public Namespace lan() {
    return space;
  }
}
