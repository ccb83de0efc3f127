/// NICs that the node drives itself through VFIO ([VfioUplink]), and the guest memory that is
/// mapped in the IOMMU for them ([LentPages]).
package braid.daemon.nic.vtd;
