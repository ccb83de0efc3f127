package braid.daemon.config;

/// Settings of a vhost-user guest that can change while its VMM stays connected.
///
/// @param fixedMemory     the machine has neither a balloon nor virtio-mem, which would replace
///     pages that the IOMMU maps, so a `vfio` NIC may read its memory in place
public record VhostSpec(boolean fixedMemory) {
  static final VhostSpec DEFAULT = new VhostSpec(false);

  /// The same with the keys that `field` has.
  VhostSpec with(Field field) {
    return new VhostSpec(field.flag("fixed-memory", fixedMemory));
  }
}
