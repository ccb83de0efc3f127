/// Filters in the kernel that redirect or discard frames. Exported only to the daemon.
///
/// **Reading order**: [IngressDrop] and [FrameSink] (discarding), [FilterSlot] over
/// [TrafficControl] (attaching and checking), [Redirect] (the offload), [BridgeBypass] (redirecting
/// around a bridge), [BridgePortRules] (the filters that others have tied to a bridge port).
///
/// **Threads**: control threads only, because every call waits for the kernel.
package braid.kernel.filter;
