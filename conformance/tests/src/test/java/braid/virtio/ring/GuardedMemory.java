package braid.virtio.ring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A guest's memory of one page, at address 0. Behind it is as much that is not there as an index
/// of a descriptor can reach: an access throws an [InternalError], also one that no segment checks.
final class GuardedMemory implements AddressSpace {
  static final int BYTES = 4096;

  private static final int BEHIND = SplitRing.DESC_BYTES << 16;

  /// Addresses from [#BYTES] to here are not known yet; those beyond are no memory.
  private static final int UNKNOWN_TO = 2 * BYTES;

  final MemorySegment page;

  /// A piece ends at every multiple of this.
  int border = BYTES;

  GuardedMemory() {
    try {
      Path path = Files.createTempFile("braid-fuzz", "");
      try (FileChannel file =
          FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        MemorySegment all =
            file.map(FileChannel.MapMode.READ_WRITE, 0, BYTES + BEHIND, Arena.global());
        file.truncate(BYTES);
        page = all.asSlice(0, BYTES);
      } finally {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public int translate(long address, int length, boolean write, Chain into) {
    if (length < 1) {
      throw new AssertionError("a range of " + length + " bytes");
    }
    if (address < 0 || address > UNKNOWN_TO - length) {
      return FAULT;
    }
    if (address + length > BYTES) {
      return into.miss(Math.max(address, BYTES));
    }
    int at = (int) address;
    int end = at + length;
    while (at < end) {
      int stop = Math.min(end, (at / border + 1) * border);
      into.append(page.address() + at, stop - at);
      at = stop;
    }
    return OK;
  }

  @Override
  public long direct(long address, int length, boolean write) {
    boolean whole = address >= 0 && address <= BYTES - length;
    return whole && address / border == (address + length - 1) / border
        ? page.address() + address
        : 0;
  }

  /// Fails unless a piece of a chain lies in this memory.
  void check(long nativeAddress, int length) {
    long at = nativeAddress - page.address();
    if (length < 1 || at < 0 || at > BYTES - length) {
      throw new AssertionError("a piece of " + length + " bytes at " + at);
    }
  }
}
