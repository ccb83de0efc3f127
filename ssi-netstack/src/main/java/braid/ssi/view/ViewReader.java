package braid.ssi.view;

import braid.port.Frame;
import braid.port.Memory;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reassembles a list of NICs from its fragments. They must come in order; after a gap the guest's
/// next request brings the whole list again.
///
/// **Thread**: one at a time.
public final class ViewReader {
  private final byte[] bytes = new byte[NicList.BYTES_MAX];
  private int version;
  private int total;
  private int have;

  /// Takes a fragment. The frame stays the caller's.
  ///
  /// @param answer any frame for which [ViewMessage#isAnswer] holds
  /// @return the bytes for [NicList#decode] when this fragment completes them, otherwise null
  public byte @Nullable [] accept(Frame answer) {
    int offset = ViewMessage.offset(answer);
    int whole = ViewMessage.total(answer);
    int of = ViewMessage.version(answer);
    if (!ViewMessage.knownFormat(answer) || whole == 0 || whole > bytes.length) {
      return null;
    }
    if (offset == 0) {
      version = of;
      total = whole;
      have = 0;
    }
    int length = Math.min(ViewMessage.FRAGMENT_BYTES, total - have);
    if (of != version
        || offset != have
        || length == 0
        || answer.headLength() < ViewMessage.FRAGMENT + length) {
      return null;
    }
    Memory.read(answer.head() + ViewMessage.FRAGMENT, bytes, have, length);
    have += length;
    return have == total && ViewMessage.versionOf(bytes, total) == version
        ? Arrays.copyOf(bytes, total)
        : null;
  }

  /// The version of the list that [#accept] has just returned.
  int version() {
    return version;
  }
}
