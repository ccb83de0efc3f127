/// The demos: hosts in network namespaces, a virtual machine, faults, and a table of their effect
/// on the traffic.
///
/// **Reading order**: [Demo] (the command line), [SsiDemo] and [ClusterDemo] over a
/// [braid.vm.cluster.TestCluster], [FailoverDemo] over [FailoverScene], [MigrationDemo] over
/// [MigrationScene], [WiringDemo] over [WiringScenario], [FaultReport].
package braid.vm.demo;
