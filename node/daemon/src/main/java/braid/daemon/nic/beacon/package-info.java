/// Runs the beacon monitors of this node's NICs, and feeds them from the host and the directory.
package braid.daemon.nic.beacon;
