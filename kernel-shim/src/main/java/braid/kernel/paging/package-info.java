/// Keeps the running program in memory: [ProgramPages]. Exported only to the daemon.
package braid.kernel.paging;
