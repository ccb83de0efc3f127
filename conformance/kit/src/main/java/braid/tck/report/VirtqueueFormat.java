package braid.tck.report;

import java.util.Locale;

/// The layout of a virtqueue.
public enum VirtqueueFormat {
  /// VIRTIO 2.7.
  SPLIT,
  /// VIRTIO 2.8.
  PACKED;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
