/// Filters in the kernel that redirect or discard frames. Exported only to the daemon.
///
/// **Reading order**: [IngressDrop] and [FrameSink] (discarding), [BridgeBypass] with
/// [TrafficControl] (redirecting around a bridge), [BridgePortRules] (the filters that other
/// programs have tied to a bridge port).
///
/// **Threads**: control threads only, because every call waits for the kernel.
package braid.kernel.filter;
