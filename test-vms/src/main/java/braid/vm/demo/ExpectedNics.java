package braid.vm.demo;

import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.TestCluster;
import java.util.List;

/// Knows which NICs alpha's bond must be able to use, and which it must not, under the present
/// faults of a cluster.
final class ExpectedNics {
  private ExpectedNics() {}

  /// Waits until the bond agrees.
  static void await(TestCluster cluster) {
    cluster.await(
        "alpha's bond to follow the faults",
        () -> {
          List<String> usable = cluster.host("alpha").usableNics();
          return cluster.hosts().stream()
              .allMatch(host -> agrees(host, usable.contains(host.name())));
        });
  }

  /// A host without its second link may still be reached through the LAN.
  private static boolean agrees(ClusterHost host, boolean usable) {
    return usable
        ? host.faults().stream().allMatch(it -> it.kind() == ClusterFault.Kind.CLUSTER_LINK_SILENT)
        : !host.faults().isEmpty();
  }
}
