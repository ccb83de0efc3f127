package braid.host.memory;

import braid.virtio.ProtocolException;
import braid.virtio.ring.AddressSpace;
import braid.virtio.ring.Chain;
import braid.virtio.ring.RingFormat;
import java.util.List;

/// The places of a ring's three areas, from SET_VRING_NUM and SET_VRING_ADDR: user addresses, or
/// I/O virtual ones when ACCESS_PLATFORM was negotiated.
///
/// @param format     how it is laid out
/// @param size       entries
/// @param descriptor address of the descriptor area
/// @param driver     address of the driver area: the available ring of a split one
/// @param device     address of the device area: the used ring of a split one
public record RingPlace(RingFormat format, int size, long descriptor, long driver, long device) {
  public RingPlace {
    assert format.validSize(size) : size;
  }

  /// One of the three areas.
  ///
  /// @param name       what VIRTIO calls it
  /// @param align      what its address must be a multiple of
  /// @param permission that the device needs: [Iotlb#READ], [Iotlb#WRITE] or both
  record Part(String name, long address, int bytes, int align, int permission) {
    private boolean overlaps(long first, long last) {
      return Long.compareUnsigned(address, last) <= 0
          && Long.compareUnsigned(first, address + bytes - 1) <= 0;
    }

    /// Checks the result of a translation.
    ///
    /// @param result as [AddressSpace#translate]
    /// @return the same pieces
    Chain checked(int result, Chain pieces) throws ProtocolException {
      if (result != AddressSpace.OK) {
        throw new ProtocolException(
            "VHOST_USER_SET_VRING_ADDR", this + " is not in the memory table");
      }
      if (pieces.address(0) % align != 0) {
        throw new ProtocolException(
            "VIRTIO 2.7, 2.8.10.1", this + " is not " + align + "-byte aligned");
      }
      return pieces;
    }

    /// Where it lies in this memory, by user address.
    Chain in(GuestMemory memory) throws ProtocolException {
      Chain pieces = new Chain(4);
      return checked(memory.translateUser(address, bytes, pieces), pieces);
    }

    @Override
    public String toString() {
      return name + " of " + bytes + " bytes at " + Long.toHexString(address);
    }
  }

  /// Descriptor area, driver area, device area. The device writes into the descriptors of a packed
  /// ring.
  List<Part> parts() {
    boolean packed = format == RingFormat.PACKED;
    return List.of(
        new Part(
            packed ? "descriptor ring" : "descriptor table",
            descriptor,
            format.descriptorBytes(size),
            format.descriptorAlign,
            packed ? Iotlb.READ | Iotlb.WRITE : Iotlb.READ),
        new Part(
            packed ? "driver event suppression" : "available ring",
            driver,
            format.driverBytes(size),
            format.driverAlign,
            Iotlb.READ),
        new Part(
            packed ? "device event suppression" : "used ring",
            device,
            format.deviceBytes(size),
            format.deviceAlign,
            Iotlb.WRITE));
  }

  /// Checks that the ring lies in this memory, by user addresses.
  public void require(GuestMemory memory) throws ProtocolException {
    for (Part part : parts()) {
      part.in(memory);
    }
  }

  /// The ring lies in this memory, by user addresses.
  public boolean inside(GuestMemory memory) {
    try {
      require(memory);
      return true;
    } catch (ProtocolException _) {
      return false;
    }
  }

  /// Some of the ring lies in this range of addresses.
  public boolean overlaps(long first, long last) {
    return parts().stream().anyMatch(part -> part.overlaps(first, last));
  }

  /// Brings its pages in, and waits until they have come; not for a worker.
  ///
  /// @param regions of the guest, whose user addresses these are
  public void bringIn(List<Region> regions) {
    for (Part part : parts()) {
      for (Region region : regions) {
        long offset = part.address() - region.userAddress();
        if (Long.compareUnsigned(offset, region.size()) < 0) {
          // The front-end chose the address, so the part may reach beyond this region.
          region.bringIn(offset, Math.min(part.bytes(), region.size() - offset));
        }
      }
    }
  }
}
