/// The NICs of this node. Start at `uplink`, which opens each of them. `queues`, `driver` and `vtd`
/// have the kinds of port, `bypass` and `hostpath` the ways around and to the host, and `beacon`
/// and `load` what is measured.
package braid.daemon.nic;
