/// Finds where a host treats the standby port of a bridge otherwise than its uplink, and copies the
/// nftables rules that can be applied to both. [StationRules] finds those that `attach` would
/// bypass.
///
/// **Reading order**: [PortComparison], then [PortRule] and [ChainComparison] (what all packet
/// filters share), [NftComparison] with [NftCopier], and [LegacyTables].
///
/// **Threads**: control threads only, because every call waits for the kernel.
package braid.kernel.rules;
