package braid.vm.pooling;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.TestCluster;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A per-NIC guest whose own bond pools, on a cluster with the packaged configuration. The ports
/// are slow, and report no speed. Each guest is `braid guest` in a network namespace.
@Tag("real")
@Tag("long")
@Tag("clusters")
class GuestBondPoolingTest {
  /// What a port carries in about eight seconds.
  private static final long WINDOW_BYTES = 4_000_000;

  private static final List<String> SOCKETS =
      List.of("/run/braid/app.sock", "/run/braid/app@2.sock", "/run/braid/app@3.sock");

  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = TestCluster.builder().wiring(ClusterWiring.NAMESPACES).start();
    ClusterHost alpha = cluster.host("alpha");
    alpha.braid("guests add app per-nic=on");
    cluster.await(
        "three sockets", () -> SOCKETS.stream().allMatch(it -> Files.exists(alpha.file(it))));
    cluster.limitPorts(4);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void itYieldsToALendersGuestAndBorrowsAgainAfterwards() {
    ClusterHost beta = cluster.host("beta");
    startPooling("braid");

    LanClient client = cluster.addClient();
    upload(beta, "braid guest --socket /run/braid/vm1.sock", "10.77.0.61", 1, client);
    awaitShare("beta's guest has its port to itself", () -> received(client), beta::sentBytes, 0.9);
    // A bond without reports also leaves a port that slows its flows, but soon tries it again.
    long own = received(client);
    long all = beta.sentBytes();
    cluster.await("five more windows", () -> beta.sentBytes() - all >= 5 * WINDOW_BYTES);
    assertThat((double) (received(client) - own) / (beta.sentBytes() - all))
        .as("the share that beta's guest keeps")
        .isGreaterThan(0.85);

    awaitShown("alpha/lan", "gamma/lan");

    client.check("ip link set eth0 down");
    awaitBorrowed(beta);
    awaitShown("alpha/lan", "beta/lan", "gamma/lan");
  }

  @Test
  void aGuestOfTheLastReleasePools() {
    String released = System.getenv("BRAID_RELEASED");
    assertThat(released).as("BRAID_RELEASED, which ./dev test --all sets").isNotNull();
    startPooling(released);
  }

  /// Returns when the guest's uploads use both lenders.
  private void startPooling(String braid) {
    String command =
        braid + " guest --mode balance-alb --socket " + String.join(" --socket ", SOCKETS);
    upload(cluster.host("alpha"), command, "10.77.0.60", 9, cluster.gateway());
    awaitBorrowed(cluster.host("beta"));
    awaitBorrowed(cluster.host("gamma"));
  }

  private void upload(ClusterHost host, String frontEnd, String address, int flows, LanClient to) {
    String script =
        """
        %s &
        until ip link set ssi0 up 2>/dev/null; do sleep 0.1; done
        ip address add %s/24 dev ssi0
        until iperf3 -t 3600 -i 0 -l 8k -w 32k -P %d -c %s; do sleep 0.1; done
        """
            .formatted(frontEnd, address, flows, to.address());
    List<String> command = List.of("unshare", "--net", "sh", "-c", script);
    cluster.testbed().start("guest-" + host.name(), null, host.commandLine(command));
  }

  /// Waits until the host says that the guest sends through just these NICs.
  private void awaitShown(String... nics) {
    cluster.await(
        "the host to show " + List.of(nics),
        () ->
            cluster
                .host("alpha")
                .ask("guests")
                .valueStream()
                .map(device -> device.required("sends_through").stringValue())
                .filter(nic -> !nic.isEmpty())
                .collect(Collectors.toSet())
                .equals(Set.of(nics)));
  }

  private void awaitBorrowed(ClusterHost lender) {
    LongSupplier all = () -> cluster.hosts().stream().mapToLong(ClusterHost::sentBytes).sum();
    awaitShare(lender.name() + " carries a quarter of all bytes", lender::sentBytes, all, 0.25);
  }

  /// Waits for a window of bytes of `whole` in which `part` has at least this share.
  private void awaitShare(String what, LongSupplier part, LongSupplier whole, double share) {
    long[] before = {part.getAsLong(), whole.getAsLong()};
    cluster.await(
        what,
        () -> {
          long window = whole.getAsLong() - before[1];
          if (window < WINDOW_BYTES) {
            return false;
          }
          long got = part.getAsLong() - before[0];
          before[0] += got;
          before[1] += window;
          return got >= share * window;
        });
  }

  private static long received(LanClient client) {
    return Json.parse(client.check("ip -j -s link show eth0"))
        .requiredAt("/0/stats64/rx/bytes")
        .longValue();
  }
}
