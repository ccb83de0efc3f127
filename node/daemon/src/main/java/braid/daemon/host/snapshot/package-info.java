/// The node's one model of its host.
///
/// ```
///   rtnetlink ── NetlinkEvents ── HostTables ── HostSnapshot ─┬─ the wiring's reconciliation
///                                 StationCache                └─ the announcers of bridges
/// ```
/// A [HostSnapshot] is an immutable picture of the interfaces, addresses, default routes and bridge
/// stations. Only [HostMonitor] produces snapshots. It reads everything at its start and after the
/// kernel has dropped notifications, and otherwise only applies notifications.
///
/// Carriers do not wait for this package. A [braid.kernel.net.LinkMonitor] has its own socket and
/// thread for them, so that no flood of FDB entries can delay a failover.
package braid.daemon.host.snapshot;
