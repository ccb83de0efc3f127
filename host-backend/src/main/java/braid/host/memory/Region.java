package braid.host.memory;

import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.Mapping;
import braid.port.thread.Threads;
import braid.virtio.ProtocolException;
import braid.virtio.vhostuser.MemoryRegion;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// One region of a guest's memory, mapped.
///
/// The file behind it is the front-end's, which can make it shorter at any time; then accessing the
/// missing part raises SIGBUS, which Java turns into an error on the worker. [#shrunk] finds the
/// region that caused it, and [#replace] puts memory of our own in its place, so that addresses
/// still in use are safe.
///
/// **Lifetime**: mapped by [#map], used by one or more [GuestMemory] snapshots ([#use], [#unuse]),
/// unmapped on another thread when the last one releases it: unmapping gigabytes takes long.
public final class Region {
  /// A region as a front-end describes it.
  ///
  /// @param guest  guest address of its first byte
  /// @param size   bytes
  /// @param user   the front-end's own address of its first byte
  /// @param offset where it starts in the file
  public record Place(long guest, long size, long user, long offset) {
    @Override
    public String toString() {
      return "region guest "
          + Long.toHexString(guest)
          + " size "
          + Long.toHexString(size)
          + " user "
          + Long.toHexString(user)
          + " offset "
          + Long.toHexString(offset);
    }
  }

  private static final long PAGE = GuestMemory.PAGE;

  private static final long UNMAPPED_SECONDS = 2;

  /// One thread for all guests: one that changes its table again and again must not start threads.
  private static final ThreadPoolExecutor UNMAPPING = unmapping();

  private final Place place;
  private final Fd file;
  private final Mapping mapping;
  private final long nativeAddress;
  private final AtomicInteger users = new AtomicInteger();
  private long changedAt;
  private boolean smallPages;

  private Region(Place place, Fd file, Mapping mapping, long nativeAddress) {
    this.place = place;
    this.file = file;
    this.mapping = mapping;
    this.nativeAddress = nativeAddress;
    this.changedAt = file.changedAt();
  }

  /// Checks what a front-end described and maps it.
  ///
  /// @param file its own copy of the descriptor is kept; the caller closes this one
  /// @throws ProtocolException when the description makes no sense or does not fit the file
  public static Region map(Place place, Fd file) throws ProtocolException {
    long size = place.size;
    if (size <= 0 || place.offset < 0 || place.offset + size < 0) {
      throw broken(place + ": size 0, or beyond 2^63");
    }
    if (Long.compareUnsigned(place.guest + size - 1, place.guest) < 0
        || Long.compareUnsigned(place.user + size - 1, place.user) < 0) {
      throw broken(place + ": wraps");
    }
    if ((place.offset & (PAGE - 1)) != 0) {
      throw broken(place + ": the offset is not on a page border");
    }
    if (!file.isRegularFile()) {
      throw broken(place + ": the descriptor is not a file but " + file.target());
    }
    if (!file.isLocal()) {
      throw broken(
          place
              + ": "
              + file.target()
              + " is on a file system whose pages another program delivers; use a memfd, /dev/shm,"
              + " huge pages or a local disk");
    }
    if (file.size() < place.offset + size) {
      throw broken(place + ": the file has " + Long.toHexString(file.size()) + " bytes");
    }
    return mapped(place, file);
  }

  private static Region mapped(Place place, Fd file) throws ProtocolException {
    // First, so that nothing is mapped when there are too many descriptors.
    Fd own = duplicate(place, file);
    try {
      // Whole pages of the file's own size: less of a huge page could be mapped, but never unmapped
      // or replaced.
      long align = Math.max(PAGE, Long.highestOneBit(file.blockBytes()));
      long before = place.offset & (align - 1);
      long length = (before + place.size + align - 1) & -align;
      Mapping mapping = Mapping.shared(file, place.offset - before, length);
      return new Region(place, own, mapping, mapping.address() + before);
    } catch (LinuxException e) {
      own.close();
      throw broken(place + ": " + e);
    }
  }

  private static Fd duplicate(Place place, Fd file) throws ProtocolException {
    try {
      return file.duplicate();
    } catch (LinuxException e) {
      throw broken(place + ": " + e);
    }
  }

  private static ProtocolException broken(String detail) {
    return new ProtocolException("Memory regions description", detail);
  }

  /// Guest address of the first byte.
  public long guestAddress() {
    return place.guest;
  }

  /// The front-end's address of the first byte.
  public long userAddress() {
    return place.user;
  }

  /// Bytes.
  public long size() {
    return place.size;
  }

  /// How the front-end described it, for another back-end.
  public MemoryRegion described() {
    return new MemoryRegion(place.guest, place.size, place.user, place.offset);
  }

  /// The same with our own address of the first byte in place of the front-end's.
  public MemoryRegion mapped() {
    return new MemoryRegion(place.guest, place.size, nativeAddress, place.offset);
  }

  /// Brings pages in, and waits until they have come; not for a worker.
  ///
  /// @param offset of the first byte in the region
  /// @throws IndexOutOfBoundsException when the range is not in the region
  public void bringIn(long offset, long bytes) {
    Objects.checkFromIndexSize(offset, bytes, place.size);
    Mapping.readable(nativeAddress + offset, bytes);
  }

  /// The memory file; stays owned by this.
  public Fd file() {
    return file;
  }

  /// The memory file, see [Fd#identity].
  long identity() {
    return file.identity();
  }

  /// Our address of the first byte.
  long nativeAddress() {
    return nativeAddress;
  }

  /// Its whole pages, as they are mapped here; as long as somebody has it ([#use]).
  public MemorySegment pages() {
    return MemorySegment.ofAddress(nativeAddress).reinterpret(place.size & -PAGE);
  }

  /// Maps a part of the region a second time.
  ///
  /// @param address native, of its first byte; on a page border, as `bytes`
  /// @param window  where to
  /// @param at      offset in the window
  /// @throws LinuxException when it lies in a huge page: such a file maps only on their borders
  void show(long address, long bytes, Mapping window, long at) {
    if (!smallPages) {
      // It throws for a file of huge pages. Mapped straight into a window, a whole huge page could
      // cover the memory behind the window.
      Mapping.shared(file, PAGE, PAGE).close();
      smallPages = true;
    }
    window.show(at, file, place.offset + address - nativeAddress, bytes);
  }

  /// The file is shorter than the region: some of the memory is gone.
  public boolean shrunk() {
    return file.isOpen() && file.size() < place.offset + place.size;
  }

  /// The file was made longer or shorter, or lost pages, since this was asked last.
  public boolean changed() {
    if (!file.isOpen()) {
      return false;
    }
    long now = file.changedAt();
    boolean changed = now != changedAt;
    changedAt = now;
    return changed;
  }

  /// A process that holds the file can make it shorter.
  public boolean canShrink() {
    return file.isOpen() && !file.cannotShrink();
  }

  /// Puts zeroed memory of our own where the file was mapped: reads through old addresses give
  /// zeros.
  public void replace() {
    mapping.replaceByZeros();
  }

  /// One more snapshot, or other user, has it.
  public void use() {
    users.incrementAndGet();
  }

  /// One user less has it; the last one unmaps it.
  public void unuse() {
    if (users.decrementAndGet() == 0) {
      UNMAPPING.execute(this::closeLater);
    }
  }

  /// Waits until the regions that are free by now are unmapped, so that a front-end cannot use up
  /// descriptors and addresses by sending tables faster than they are unmapped. The session's
  /// control thread.
  public static void awaitUnmapped() {
    try {
      UNMAPPING.submit(() -> {}).get(UNMAPPED_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException _) {
      // Another guest's terabytes are being unmapped: this one was slowed down enough.
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static ThreadPoolExecutor unmapping() {
    ThreadPoolExecutor one =
        new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Threads.factory("unmap"));
    one.prestartAllCoreThreads();
    return one;
  }

  private void closeLater() {
    try {
      close();
    } catch (LinuxException e) {
      Threads.caught(e);
    }
  }

  /// No snapshot has it.
  public boolean unused() {
    return users.get() == 0;
  }

  /// Unmaps a region that no snapshot ever had.
  public void close() {
    try {
      mapping.close();
    } finally {
      file.close();
    }
  }

  @Override
  public String toString() {
    return place.toString();
  }
}
