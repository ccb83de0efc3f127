package braid.tck.device;

import braid.kernel.Fd;
import braid.kernel.Mapping;
import braid.tck.wire.WireMessage;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The memory that a front-end has given, and the translations of an IOMMU in front of it.
///
/// Without an IOMMU buffers have the guest's addresses and rings the front-end's; with one both
/// have I/O virtual addresses, which lead to the front-end's, page by page.
final class GuestMap {
  /// Most regions.
  static final int REGIONS = 8;

  private static final long PAGE = 4096;
  private static final long BYTES_MAX = 1L << 40;

  /// 0 guest address u64 | 8 size u64 | 16 front-end address u64 | 24 offset in the file u64.
  private record Region(long guest, long size, long user, Mapping mapping) {
    boolean touches(Region other) {
      return overlap(guest, size, other.guest, other.size)
          || overlap(user, size, other.user, other.size);
    }

    private static boolean overlap(long a, long aSize, long b, long bSize) {
      return a < b + bSize && b < a + aSize;
    }
  }

  private final List<Region> regions = new ArrayList<>();
  private final TreeMap<Long, Long> translations = new TreeMap<>();
  private @Nullable MemorySegment log;

  /// SET_MEM_TABLE: takes all of it or nothing.
  void replace(WireMessage message) {
    ByteBuffer data = message.data();
    Breach.unless(message.size() >= 8, "a table without a count");
    int count = data.getInt(0);
    // Some front-ends send room for more regions than there are.
    Breach.unless(
        count > 0
            && count <= REGIONS
            && message.size() >= 8 + 32 * count
            && message.fds().size() == count,
        "a table of " + count + " regions in " + message);
    GuestMap next = new GuestMap();
    try {
      for (int i = 0; i < count; i++) {
        next.add(data, 8 + 32 * i, message.fds().get(i));
      }
    } catch (RuntimeException e) {
      next.close();
      throw e;
    }
    close();
    regions.addAll(next.regions);
  }

  /// ADD_MEM_REG.
  void add(ByteBuffer data, int at, Fd file) {
    long guest = data.getLong(at);
    long size = data.getLong(at + 8);
    long user = data.getLong(at + 16);
    long offset = data.getLong(at + 24);
    boolean possible =
        size > 0
            && size <= BYTES_MAX
            && guest >= 0
            && guest + size > 0
            && user >= 0
            && user + size > 0
            && offset >= 0
            && offset % PAGE == 0
            && file.isRegularFile()
            && offset + size <= file.size();
    Breach.unless(possible, "a region of 0x%x bytes at 0x%x".formatted(size, guest));
    Breach.unless(regions.size() < REGIONS, "a ninth region");
    // A file of huge pages is mapped in whole ones.
    long block = Math.max(PAGE, file.blockBytes());
    Mapping mapping = Mapping.shared(file, offset, (size + block - 1) / block * block);
    Region region = new Region(guest, size, user, mapping);
    for (Region other : regions) {
      if (other.touches(region)) {
        region.mapping.close();
        throw new Breach("regions that overlap");
      }
    }
    regions.add(region);
  }

  /// Whether exactly the region of this ADD_MEM_REG is mapped.
  boolean has(ByteBuffer data) {
    return regions.stream()
        .anyMatch(each ->
            each.guest == data.getLong(8)
                && each.size == data.getLong(16)
                && each.user == data.getLong(24));
  }

  /// REM_MEM_REG.
  void remove(ByteBuffer data) {
    for (Region region : regions) {
      if (region.guest == data.getLong(8)
          && region.size == data.getLong(16)
          && region.user == data.getLong(24)) {
        region.mapping.close();
        regions.remove(region);
        return;
      }
    }
    throw new Breach("no such region to remove");
  }

  /// IOTLB_MSG: 0 iova u64 | 8 size u64 | 16 front-end address u64 | 24 permissions u8 | 25 type
  /// u8.
  void translate(ByteBuffer data) {
    long iova = data.getLong(0);
    long size = data.getLong(8);
    switch (data.get(25)) {
      case 2 -> {
        Breach.unless(size > 0 && size <= BYTES_MAX, "a translation of " + size + " bytes");
        byUser(data.getLong(16), size);
        for (long at = 0; at < size; at += PAGE) {
          translations.put((iova + at) & -PAGE, (data.getLong(16) + at) & -PAGE);
        }
      }
      case 3 -> {
        // By comparison without sign: a range may cover all addresses.
        long last = iova + size - 1;
        translations
            .keySet()
            .removeIf(page ->
                Long.compareUnsigned(page, iova & -PAGE) >= 0
                    && (size < 0 || Long.compareUnsigned(page, last) <= 0));
      }
      default -> throw new Breach("an IOTLB message of type " + data.get(25));
    }
  }

  /// The device has stopped, and gets no invalidations from now on.
  void forgetTranslations() {
    translations.clear();
  }

  /// The first page of a range that has no translation.
  ///
  /// @return -1 when there is none
  long missing(long iova, long length) {
    for (long page = iova & -PAGE; page < iova + length; page += PAGE) {
      if (!translations.containsKey(page)) {
        return page;
      }
    }
    return -1;
  }

  /// Memory at an I/O virtual address that has its translations.
  MemorySegment byIova(long iova, long length) {
    long first = Breach.missing(translations.get(iova & -PAGE), "an address without a translation");
    for (long at = PAGE; (iova & -PAGE) + at < iova + length; at += PAGE) {
      Long next = translations.get((iova & -PAGE) + at);
      Breach.unless(next != null && next == first + at, "translations that scatter a buffer");
    }
    return byUser(first + (iova & (PAGE - 1)), length);
  }

  /// The bytes from a guest's address to the end of its region; any number if it has none.
  long restOfRegion(long address) {
    return regions.stream()
        .filter(region -> address >= region.guest && address - region.guest < region.size)
        .mapToLong(region -> region.guest + region.size - address)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /// Memory at a guest's address.
  MemorySegment byGuest(long address, long length) {
    for (Region region : regions) {
      long at = address - region.guest;
      if (address >= region.guest && at < region.size && length <= region.size - at) {
        return region.mapping.segment().asSlice(at, length);
      }
    }
    throw new Breach("nothing at the guest's 0x%x + 0x%x".formatted(address, length));
  }

  /// Memory at a front-end's address.
  MemorySegment byUser(long address, long length) {
    for (Region region : regions) {
      long at = address - region.user;
      if (address >= region.user && at < region.size && length <= region.size - at) {
        return region.mapping.segment().asSlice(at, length);
      }
    }
    throw new Breach("nothing at the front-end's 0x%x + 0x%x".formatted(address, length));
  }

  /// From now on writes are noted there; null for nowhere.
  void log(@Nullable MemorySegment pages) {
    log = pages;
  }

  /// Notes a write at a guest's address.
  void wrote(long guest, long length) {
    MemorySegment pages = log;
    if (pages == null || length == 0) {
      return;
    }
    for (long page = guest / PAGE; page <= (guest + length - 1) / PAGE; page++) {
      Breach.unless(page / 8 < pages.byteSize(), "a log that is too short");
      java.lang.foreign.ValueLayout.OfByte octet = java.lang.foreign.ValueLayout.JAVA_BYTE;
      byte now = pages.get(octet, page / 8);
      pages.set(octet, page / 8, (byte) (now | 1 << page % 8));
    }
  }

  /// The guest's address of memory; for the log.
  long guestOf(MemorySegment memory) {
    for (Region region : regions) {
      long at = memory.address() - region.mapping.address();
      if (at >= 0 && at < region.size) {
        return region.guest + at;
      }
    }
    return 0;
  }

  void close() {
    regions.forEach(region -> region.mapping.close());
    regions.clear();
  }
}
