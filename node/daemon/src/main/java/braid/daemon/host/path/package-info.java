/// The paths between this host and other nodes: where the node listens, and which paths its
/// sessions are offered.
///
/// **Reading order**: [HostNetwork] (a snapshot of interfaces and addresses), [AddressSelection]
/// (where to listen), [PathPlan] (the paths to one NIC, ranked), [NodePaths] (follows them while
/// the node runs). For operators: [SingleFailures] and [PathDiagnosis].
///
/// **Never** in this package: the decision that a path is dead. Sessions make that themselves
/// ([braid.fabric.FabricPort#paths(java.util.List)]), without the control thread.
package braid.daemon.host.path;
