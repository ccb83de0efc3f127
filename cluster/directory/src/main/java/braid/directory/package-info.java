/// The directory of NICs: which nodes and NICs there are, and which node owns which guest's MAC
/// address.
///
/// **Reading order**: [Directory] (the interface), [NicRecord] and [NicMap] (its data), then the
/// parts that decide, without threads: [NicTable] (makes the map from records and members),
/// [OwnershipTable] (makes owners from commands), [PublishLimiter] (when to publish). Around them:
/// [FileDirectory] for one machine, [JGroupsDirectory] for a cluster.
///
/// **Threads**: the public methods are for any control thread; never for a worker's data path.
///
/// **Never** in this package: frames, ports, and failover decisions. A NIC that vanishes from the
/// map is shown to operators; the bond's monitors watch the path to it.
@org.jspecify.annotations.NullMarked
package braid.directory;
