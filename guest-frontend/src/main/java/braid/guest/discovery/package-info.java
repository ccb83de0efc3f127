/// Finds the virtio NICs of this machine ([VirtioNic]) on which a node answers ([NodeProbe]).
/// [DeviceScan] does so again as NICs are plugged in.
///
/// **Threads**: a control thread, and one for each probe.
package braid.guest.discovery;
