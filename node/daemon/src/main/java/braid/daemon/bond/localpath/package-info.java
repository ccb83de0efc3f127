/// Keeps guests connected to their host's bridge while no uplink is left.
///
/// `LocalPaths` decides on the control thread which switches need that, and a `LocalPath` moves the
/// frames on the worker. While an uplink works, no frame takes this way.
@org.jspecify.annotations.NullMarked
package braid.daemon.bond.localpath;
