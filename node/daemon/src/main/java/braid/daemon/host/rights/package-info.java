/// The rights and limits of the process that runs a node, and the steps that give the packaged
/// service a `vfio` NIC. The node asks about itself; `braid doctor` and `braid config check` ask
/// systemd about the service.
package braid.daemon.host.rights;
