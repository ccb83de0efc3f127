/// NICs of a node that run on Braid's own driver, and have no interface in the kernel. The variant
/// for PCI functions is in `braid.daemon.nic.vtd`.
package braid.daemon.nic.driver;
