/// The demos: hosts in network namespaces, a virtual machine, faults, and a table of their effect
/// on the traffic.
///
/// **Reading order**: [Demo] (the command line), [Scene] (hosts and faults), [FailoverDemo] over
/// [FailoverScene], [ClusterDemo] over [ClusterScene], [MigrationDemo] over [MigrationScene],
/// [WiringDemo] over [WiringScenario], [FaultReport].
package braid.vm.demo;
