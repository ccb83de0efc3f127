package braid.guest;

import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;

/// Which features this driver accepts, and how it negotiates them (VIRTIO 1.3, 3.1.1 steps 4 to 6).
final class Negotiation {
  /// Features that this driver supports; it accepts those of them that the device offers.
  static final long DRIVER_FEATURES =
      Features.of(
          Feature.VERSION_1,
          Feature.ACCESS_PLATFORM,
          Feature.MAC,
          Feature.STATUS,
          Feature.MTU,
          Feature.CSUM,
          Feature.GUEST_CSUM,
          Feature.HOST_TSO4,
          Feature.HOST_TSO6,
          Feature.HOST_ECN,
          Feature.HOST_USO,
          Feature.GUEST_TSO4,
          Feature.GUEST_TSO6,
          Feature.GUEST_ECN,
          Feature.GUEST_USO4,
          Feature.GUEST_USO6,
          Feature.GUEST_HDRLEN,
          Feature.MRG_RXBUF,
          Feature.INDIRECT_DESC,
          Feature.EVENT_IDX,
          Feature.RING_PACKED,
          Feature.IN_ORDER);

  /// What a driver that uses the control queue accepts in addition. The driver never changes the
  /// address; CTRL_MAC_ADDR assures the device of that, so that it can filter unicast.
  static final long CONTROL_FEATURES =
      Features.of(
          Feature.CTRL_VQ,
          Feature.CTRL_RX,
          Feature.CTRL_MAC_ADDR,
          Feature.GUEST_ANNOUNCE,
          Feature.SPEED_DUPLEX);

  /// With either of these a device has several queue pairs (VIRTIO 1.3, 5.1.2).
  static final long MULTIQUEUE_FEATURES = Features.of(Feature.MQ, Feature.RSS);

  /// Features that are useless without merged receive buffers: ours hold 4 KiB.
  private static final long MERGING_ONLY =
      Features.of(
          Feature.GUEST_TSO4,
          Feature.GUEST_TSO6,
          Feature.GUEST_ECN,
          Feature.GUEST_USO4,
          Feature.GUEST_USO6,
          Feature.MTU);

  private Negotiation() {}

  /// Agrees with the device, up to FEATURES_OK.
  ///
  /// @param offered  by the device
  /// @param optional what to accept besides [#DRIVER_FEATURES]
  /// @return the feature bits in use
  /// @throws TransportException when the device lacks what we need, or refuses
  static long agree(VirtioTransport transport, long offered, long optional) {
    long required = Feature.VERSION_1.mask() | transport.requiredFeatures();
    if ((offered & required) != required) {
      throw new TransportException(
          transport.name()
              + " does not offer "
              + Features.names(required & ~offered)
              + "; QEMU: -device virtio-net-pci,disable-legacy=on,iommu_platform=on,ats=on");
    }
    long taken = chosen(offered, optional);
    transport.driverFeatures(taken);
    if ((taken & MULTIQUEUE_FEATURES) != 0
        && transport.config().maxPairs() > DriverQueues.DEVICE_PAIRS_MAX) {
      // There is no memory for so many unused rings.
      taken &= ~MULTIQUEUE_FEATURES;
      transport.driverFeatures(taken);
    }
    transport.status(DeviceStatus.FEATURES_OK.bits());
    if ((transport.status() & DeviceStatus.FEATURES_OK_BIT) == 0) {
      throw new TransportException(
          transport.name() + " refuses the features " + Features.names(taken));
    }
    return taken;
  }

  /// The offered features that we accept: no bit without those it depends on (VIRTIO 1.3, 5.1.3.1).
  static long chosen(long offered, long optional) {
    long wanted = offered & (DRIVER_FEATURES | optional);
    if (!Feature.RING_PACKED.in(offered)) {
      // Our half of a split ring wants every used element written.
      wanted &= ~Feature.IN_ORDER.mask();
    }
    return Features.reduce(Feature.MRG_RXBUF.in(offered) ? wanted : wanted & ~MERGING_ONLY);
  }
}
