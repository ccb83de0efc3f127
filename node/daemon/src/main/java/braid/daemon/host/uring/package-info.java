/// Opens a node's io_uring instances, or the fallback for machines that forbid io_uring.
package braid.daemon.host.uring;
