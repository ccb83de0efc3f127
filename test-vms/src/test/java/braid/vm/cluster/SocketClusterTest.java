package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Job;
import braid.vm.Testbed;
import braid.vm.cluster.ClusterFault.Kind;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The test cluster without any privilege.
@Tag("real")
@Tag("sockets")
@Tag("long")
@Tag("clusters")
class SocketClusterTest extends ClusterContract {
  @Override
  ClusterWiring wiring() {
    return ClusterWiring.SOCKETS;
  }

  @Test
  void whatItLacksIsRefusedByName() {
    List<ThrowingCallable> calls =
        List.of(
            alpha::address,
            alpha::network,
            cluster.gateway()::network,
            () -> alpha.run("ip", "link"),
            () -> alpha.braid("doctor"),
            () -> alpha.inject(Kind.CLUSTER_LINK_SILENT));
    calls.forEach(call -> assertThatThrownBy(call).hasMessageContaining("wiring 'namespaces'"));
  }

  @Test
  void itsNodesUseOnlyLoopback() {
    String pid = "pid=" + alpha.node().pid() + ",";
    assertThat(Testbed.run(List.of("ss", "-Hanptuw")).lines().filter(line -> line.contains(pid)))
        .isNotEmpty()
        .allSatisfy(line -> assertThat(line.split("\\s+")[4]).matches("(\\[::ffff:)?127\\..*"));
  }

  @Test
  void aClientServesAgainAfterAReboot() {
    LanClient gateway = cluster.gateway();
    Job running = gateway.start("sleep", "600");

    assertThat(gateway.run("reboot").status()).isZero();

    assertThatThrownBy(() -> running.awaitExit(Duration.ofMinutes(1)))
        .hasMessageContaining("it has rebooted");
    gateway.pingUntilAnswered(guest);
    guest.check("until iperf3 -c gateway -n 1000; do sleep 0.1; done");
  }

  @Test
  void anInterruptEndsTheProgramInTheGuest() throws InterruptedException {
    OutputStream none = OutputStream.nullOutputStream();
    Thread caller =
        Thread.ofPlatform()
            .uncaughtExceptionHandler((_, _) -> {})
            .start(() ->
                guest.exec(List.of("sleep", "7777"), InputStream.nullInputStream(), none, none));
    cluster.await("the program", () -> guest.check("ps").contains("sleep 7777"));

    caller.interrupt();
    caller.join();

    cluster.await("its end", () -> !guest.check("ps").contains("sleep 7777"));
  }
}
