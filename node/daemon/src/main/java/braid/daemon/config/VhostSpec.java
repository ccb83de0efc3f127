package braid.daemon.config;

/// Settings of a vhost-user guest that can change while its VMM stays connected.
///
/// @param fixedMemory     the machine has neither a balloon nor virtio-mem, which would replace
///     pages that the IOMMU maps, so a `vfio` NIC may read its memory in place
/// @param receiveOffloads the guest gets large frames and partial checksums if it negotiates them
/// @param automaticQueues the guest has no key `queues`, so its VMM chooses the number of pairs
/// @param trunk a guest without `vlan` may send and receive tagged frames
public record VhostSpec(
    boolean fixedMemory, boolean receiveOffloads, boolean automaticQueues, boolean trunk) {
  static final VhostSpec DEFAULT = new VhostSpec(false, true, false, true);

  /// Reads them from all keys of a guest.
  static VhostSpec read(Field field) {
    return new VhostSpec(false, true, !field.has("queues") && !field.has("tap"), true).with(field);
  }

  /// The same with the keys that `field` has.
  VhostSpec with(Field field) {
    return new VhostSpec(
        field.flag("fixed-memory", fixedMemory),
        field.flag("receive-offloads", receiveOffloads),
        automaticQueues,
        field.flag("trunk", trunk));
  }
}
