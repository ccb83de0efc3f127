package braid.host.session;

import braid.host.SpreadDevice;
import braid.host.memory.DirtyLog;
import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.Fd;
import braid.virtio.ProtocolException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The memory in which a front-end wants to find the pages that the device has written; see
/// [DirtyLog]. **Thread**: the session's control thread.
final class FrontEndLog {
  private static final String CLAUSE = "VHOST_USER_SET_LOG_BASE";

  /// Most bytes that are mapped, since all guests share the addresses of one process: enough for
  /// physical addresses of 52 bits.
  private static final long BYTES_MAX = 1L << 37;

  private final SpreadDevice device;
  private @Nullable Region place;
  private boolean on;

  /// The last place that was wanted is none.
  private boolean refused;

  /// The last place was given back, because the guest's memory has outgrown it.
  private boolean outgrown;

  /// The last place was given while the log was off, and it has not been on since.
  private boolean prepared;

  /// A log that is off and has no place.
  FrontEndLog(SpreadDevice device) {
    this.device = device;
  }

  /// Takes a new place.
  ///
  /// @param files  the first is mapped, from `offset` on; the caller closes it
  /// @param size   bytes
  /// @param memory whose pages are noted
  void base(List<Fd> files, long size, long offset, GuestMemory memory) throws ProtocolException {
    refused = true;
    if (files.isEmpty() || !files.getFirst().isRegularFile()) {
      throw new ProtocolException(CLAUSE, "a log without a file to map");
    }
    long end = files.getFirst().size();
    long used = Math.min(size, BYTES_MAX);
    if (used < DirtyLog.bytesFor(memory)
        || size % DirtyLog.WORD_BYTES != 0
        || (offset & (GuestMemory.PAGE - 1)) != 0
        || offset < 0
        || size > end - offset) {
      throw new ProtocolException(
          CLAUSE,
          "%d bytes at %d of a file of %d; this guest's memory needs %d, on a page border"
              .formatted(size, offset, end, DirtyLog.bytesFor(memory)));
    }
    // As a region: the front-end can take its pages away like those of the guest.
    replace(Region.map(new Region.Place(0, used, 0, offset), files.getFirst()));
    refused = false;
    outgrown = false;
    prepared = !on;
  }

  private void replace(@Nullable Region next) {
    Region before = place;
    place = next;
    use();
    if (before != null) {
      before.close();
    }
  }

  /// Pages are noted from now on, or not any more. Without a place that was asked for it is
  /// refused: the guest would go on elsewhere with old pages.
  ///
  /// @param running a ring runs; otherwise a place may still follow, as with QEMU
  void on(boolean wanted, boolean running) throws ProtocolException {
    if (wanted && outgrown && running) {
      throw new ProtocolException("VHOST_F_LOG_ALL", "the guest's memory has outgrown the log");
    }
    if (wanted && refused) {
      throw new ProtocolException("VHOST_F_LOG_ALL", "the log was refused before");
    }
    on = wanted;
    prepared &= !wanted;
    use();
  }

  /// A migration begins: the front-end has given a place, and is about to switch the log on.
  boolean prepared() {
    return prepared && place != null;
  }

  private void use() {
    Region to = on ? place : null;
    device.each(part -> part.space().log().in(to));
  }

  /// Before a table of memory is taken. If the log is too short for it, the table is refused while
  /// pages are being noted. Otherwise the log is left over from a migration that has ended, and is
  /// given back: no message does that.
  ///
  /// @param running a ring runs
  void require(GuestMemory next, boolean running) throws ProtocolException {
    if (place == null || place.size() >= DirtyLog.bytesFor(next)) {
      return;
    }
    if (on && running) {
      throw new ProtocolException(
          CLAUSE, "a log of " + place.size() + " bytes is too short for it");
    }
    replace(null);
    outgrown = true;
  }

  /// Gives the place back; the device does not use it any more.
  void close() {
    if (place != null) {
      place.close();
    }
  }
}
