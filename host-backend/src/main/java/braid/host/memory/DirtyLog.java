package braid.host.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Which pages of a guest's memory the device has written, for a front-end that copies the guest to
/// another host while it runs (vhost-user, "Migration").
///
/// One bit for each 4 KiB of guest addresses from 0 on, the lowest first. The front-end takes bits
/// away before it copies their pages. So a bit is set after the write, and atomically.
///
/// **Thread**: the worker's.
public final class DirtyLog {
  private static final int PAGE_BITS = 12;

  /// A front-end's log is made of 64-bit words.
  public static final int WORD_BYTES = 8;

  private static final VarHandle WORD = ValueLayout.JAVA_LONG.varHandle();

  private final GuestAddresses addresses;
  private @Nullable MemorySegment words;
  private @Nullable Region file;

  /// A log that is off.
  DirtyLog(GuestAddresses addresses) {
    this.addresses = addresses;
  }

  /// How many bytes of log a table of memory needs.
  public static long bytesFor(GuestMemory memory) {
    // By the last byte: what is behind it may be 2^64, and addresses are unsigned.
    long pages =
        memory.regions().stream()
            .mapToLong(each -> ((each.guestAddress() + each.size() - 1) >>> PAGE_BITS) + 1)
            .max()
            .orElse(0);
    return (pages + Long.SIZE - 1) / Long.SIZE * WORD_BYTES;
  }

  /// From now on writes are noted there.
  ///
  /// @param log at least [#bytesFor] the present memory; null for nowhere
  public void to(@Nullable MemorySegment log) {
    words = log;
    file = null;
  }

  /// As [#to], for a log in a file of the front-end.
  ///
  /// @param log stays mapped until the next call
  public void in(@Nullable Region log) {
    to(log == null ? null : MemorySegment.ofAddress(log.nativeAddress()).reinterpret(log.size()));
    file = log;
  }

  /// What [#in] was given, while writes are noted there.
  public Optional<Region> file() {
    return Optional.ofNullable(file);
  }

  /// Writes are noted.
  public boolean on() {
    return words != null;
  }

  /// Some of the guest's memory was written; nothing is done while the log is off.
  ///
  /// @param address native, in one region of the present memory
  public void wrote(long address, long bytes) {
    MemorySegment log = words;
    if (log == null || bytes == 0) {
      return;
    }
    long at = addresses.memory().guestAddress(address);
    long last = (at + bytes - 1) >>> PAGE_BITS;
    for (long page = at >>> PAGE_BITS; page <= last; page++) {
      // Also when it is set: the front-end may just be taking it away.
      long _ = (long) WORD.getAndBitwiseOr(log, page / Long.SIZE * WORD_BYTES, 1L << page);
    }
  }
}
