/// Passes the frames of other nodes around a protected bridge that lends its uplink, so that this
/// host's packet filter and connection tracking treat them as they treat the LAN.
///
/// The kernel forwards by tc filters ([braid.kernel.filter.BridgeBypass]). [BypassPort] learns on
/// the worker which stations need them, [BypassFilters] keeps them up to date on a thread of its
/// own, and [Bypass] decides whether a NIC has them at all.
package braid.daemon.bypass;
