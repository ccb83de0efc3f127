package braid.tck.program;

import java.util.Locale;

/// How the guest's driver reaches the NIC.
public enum NicTransport {
  /// A PCI device with the modern and the legacy interface.
  PCI("pci"),
  /// virtio-mmio in version 2.
  MMIO("device"),
  /// virtio-mmio in version 1, which has only the legacy interface.
  MMIO_LEGACY("device"),
  /// The channel I/O of s390x.
  CCW("ccw");

  private final String suffix;

  NicTransport(String suffix) {
    this.suffix = suffix;
  }

  /// Returns QEMU's name for a virtio device, such as `net`, on this transport.
  String device(String type) {
    return "virtio-" + type + "-" + suffix;
  }

  boolean isMmio() {
    return this == MMIO || this == MMIO_LEGACY;
  }

  /// Returns the name for `--transport`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
