package braid.vm.pooling;

import static braid.vm.pooling.PoolingRig.POOLED;
import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.Namespace;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pooling beside the last release, whose launcher is in `BRAID_RELEASED`. Each borrows
/// from the other, and then hands over to it while clients hold aliases.
@Tag("real")
@Tag("long")
@Tag("clusters")
class PooledReleaseTest {
  private static final String GUEST = "10.77.0.101";

  private final PoolingRig rig = new PoolingRig("pooled-release");

  @AfterEach
  void stop() {
    rig.close();
  }

  @Test
  void noClientIsCutOffByATakeoverInEitherDirection() throws IOException {
    String launcher = System.getenv("BRAID_RELEASED");
    assertThat(launcher).as("BRAID_RELEASED, which ./dev test --all sets").isNotNull();
    String released = "#!/bin/sh\nexec '" + launcher + "' \"$@\"\n";
    String current = Files.readString(command(rig.cluster.alpha()));
    PoolingRig.setMode(rig.cluster.alpha(), POOLED);
    Namespace guest = rig.tapGuest(101);

    borrowFromAndHandOverTo(released, guest);
    borrowFromAndHandOverTo(current, guest);
  }

  /// @param program the script that runs the other build's `braid`
  private void borrowFromAndHandOverTo(String program, Namespace guest) throws IOException {
    for (Machine lender : rig.cluster.others()) {
      handOver(lender, program);
    }
    // A new process learns the guest's IP address from its next ARP frame.
    guest.ip("neighbour", "flush", "all");
    guest.run("ping", "-c", "1", "-w", "60", Topology.GATEWAY);
    rig.clients.forEach(client -> client.ip("neighbour", "flush", "all"));
    rig.serve(guest);
    rig.load(GUEST, PoolingRig.mac(101), POOLED);
    assertThat(rig.reaching(GUEST)).hasSize(3);

    handOver(rig.cluster.alpha(), program);
    rig.endLoad();
    assertThat(rig.reaching(GUEST)).hasSize(3);
  }

  private void handOver(Machine host, String program) throws IOException {
    Files.writeString(command(host), program);
    host.upgradeNode();
    rig.cluster.awaitAllMembers();
  }

  private static Path command(Machine host) {
    return Path.of(host.shell("command -v braid").strip());
  }
}
