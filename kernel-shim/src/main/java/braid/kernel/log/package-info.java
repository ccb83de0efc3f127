/// Reads the kernel's log: [KernelLog]. Exported only to the daemon.
///
/// **Threads**: never a worker, because a call waits for the kernel.
package braid.kernel.log;
