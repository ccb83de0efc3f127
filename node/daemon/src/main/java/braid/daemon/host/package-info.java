/// The machine that a node runs on: checks of a configuration against it ([Preflight],
/// [UplinkCheck]), and the changes that nodes made to it.
///
/// **Every change is marked** on the interface itself ([HostMark]), so that it can be undone after
/// a `kill -9`: [HostView] reads the marks, [StaleChanges] finds changes that no node needs any more,
/// [HostCleanup] undoes them.
package braid.daemon.host;
