/// A cluster of three hosts on a LAN, for tests of Braid and of what runs on it. Start at
/// [TestCluster].
///
/// Hosts, guests and LAN clients are each a [Computer], which runs programs. A [ClusterHost] also
/// takes faults, and closing a [ClusterFault] repairs it. Everything that waits has a generous time
/// limit, and then throws a [braid.vm.TestbedException] that says what it saw instead.
package braid.vm.cluster;
