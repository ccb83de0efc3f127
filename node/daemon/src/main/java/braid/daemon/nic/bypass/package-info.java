/// Passes the frames of other nodes around a protected bridge that lends its uplink, so that this
/// host's packet filter and connection tracking treat them as they treat the LAN.
///
/// The kernel forwards by tc filters ([braid.kernel.filter.BridgeBypass]). Where those cannot be
/// used, [ZonePort] gives the borrowed frames to an [UplinkSocket]. [BypassPort] learns the
/// stations on the worker, [BypassFilters] chooses the way and keeps it up to date on a thread of
/// its own, and [Bypass] decides whether a NIC has a bypass at all.
package braid.daemon.nic.bypass;
