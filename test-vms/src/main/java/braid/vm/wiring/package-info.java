/// Clusters as users make them: hosts with the packaged configuration, set up by the documented
/// commands alone, on the kinds of wiring that small clusters have.
///
/// **Reading order**: [Machine], [Topology], [DefaultCluster].
package braid.vm.wiring;
