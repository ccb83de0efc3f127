/// BPF programs for packet sockets and tc filters. Exported only to the daemon.
///
/// **Reading order**: [HostUnicastFilter] (the host's own traffic), [StationPrograms] (frames from
/// or to given addresses), [RedirectPrograms] with [Ebpf] (what classic BPF cannot do).
///
/// **Threads**: any; nothing here has state.
package braid.kernel.bpf;
