/// What all parts of a running node share: its workers and its control thread ([NodeThreads]),
/// memory for control frames, and the order in which things are closed.
package braid.daemon.runtime;
