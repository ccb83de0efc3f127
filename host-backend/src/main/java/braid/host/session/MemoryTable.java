package braid.host.session;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.Fd;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.MemoryRegion;
import java.util.ArrayList;
import java.util.List;

/// Checks and maps the regions of memory that a front-end describes. **Thread**: the session's
/// control thread.
final class MemoryTable {
  private MemoryTable() {}

  /// A whole table.
  ///
  /// @param files one for each region; the caller closes them
  static List<Region> map(List<MemoryRegion> table, List<Fd> files) throws ProtocolException {
    if (table.isEmpty() || files.size() != table.size()) {
      throw new ProtocolException(
          "VHOST_USER_SET_MEM_TABLE",
          table.size() + " regions with " + files.size() + " file descriptors");
    }
    requireSpace(0, table);
    List<Region> mapped = new ArrayList<>();
    try {
      for (int i = 0; i < table.size(); i++) {
        mapped.add(Region.map(place(table.get(i)), files.get(i)));
      }
      return mapped;
    } catch (ProtocolException e) {
      mapped.forEach(Region::close);
      throw e;
    }
  }

  /// One more region.
  static Region map(MemoryRegion region, Fd file, List<Region> present) throws ProtocolException {
    requireSpace(present.stream().mapToLong(Region::size).sum(), List.of(region));
    return Region.map(place(region), file);
  }

  /// The others; the one that goes is named by addresses and size.
  static List<Region> without(MemoryRegion region, List<Region> present) throws ProtocolException {
    List<Region> regions = new ArrayList<>(present);
    boolean found =
        regions.removeIf(each ->
            each.guestAddress() == region.guestAddress()
                && each.userAddress() == region.userAddress()
                && each.size() == region.size());
    if (!found) {
      throw new ProtocolException("VHOST_USER_REM_MEM_REG", "there is no " + place(region));
    }
    return regions;
  }

  /// Before anything is mapped: all guests share the address space.
  private static void requireSpace(long present, List<MemoryRegion> more) throws ProtocolException {
    long left = GuestMemory.BYTES_MAX - present;
    for (MemoryRegion each : more) {
      if (Long.compareUnsigned(each.size(), left) > 0) {
        throw new ProtocolException(
            "Memory regions description",
            place(each) + ": a guest may have " + (GuestMemory.BYTES_MAX >> 40) + " TiB in all");
      }
      left -= each.size();
    }
  }

  private static Region.Place place(MemoryRegion region) {
    return new Region.Place(
        region.guestAddress(), region.size(), region.userAddress(), region.mmapOffset());
  }
}
