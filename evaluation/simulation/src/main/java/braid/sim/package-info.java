/// A small cluster in virtual time: the real bond, switch and fabric; simulated are the guests, the
/// NICs, the networks and the clock. Faults are random, and an all-knowing observer checks each
/// frame.
///
/// **Reading order**: [Simulation] (one run of one seed), [Plan] (made from a seed), [World],
/// [FaultInjector], [Ledgers] and [PathOracle] (the checks), [Sim] (the command line).
///
/// **Ownership** of guests' addresses has a run of its own in each seed, in seconds instead of
/// milliseconds: [OwnershipRun] (the faults and the rules), [OwnerNode], [OwnerGroup].
///
/// **Paths**: every fourth seed also has a [PathRun], with three networks between the nodes.
///
/// **Segments** and silent ports have one in every fourth seed: [braid.sim.segment.SegmentRun].
///
/// **Large clusters**: [LargeClusterRun] (the faults and the rules), [LargeCluster], [ClusterNode].
/// The directory's map, its messages and the choice of members are real too. The group
/// communication is not, because the threads of JGroups cannot run in virtual time: [SimGroup]
/// stands for it, with views as late as JGroups' settings make them, and messages to all in one
/// order.
package braid.sim;
