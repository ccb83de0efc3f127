/// NICs that the node drives itself through VFIO ([VfioUplink]). The package `braid.host.dma`
/// decides which memory of the guests they may read.
package braid.daemon.nic.vtd;
