/// Filters in the kernel that redirect or discard frames. Exported only to the daemon.
///
/// **Reading order**: [IngressDrop] and [FrameSink] (discarding), [FilterSlot] over
/// [TrafficControl] (attaching and checking), [Redirect] (the offload), [BridgeBypass] (redirecting
/// around a bridge), [PortPrograms] (what others have attached to an interface).
///
/// **Threads**: control threads only, because every call waits for the kernel.
package braid.kernel.filter;
