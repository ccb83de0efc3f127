package braid.ssi.announce;

/// Source MACs of frames sent through the bond: its hosts, and at worst addresses that they forged.
/// A fixed size; when it is full, the oldest is replaced.
@SuppressWarnings("deprecation") // serves only the deprecated classes
final class HostTable {
  private final long[] macs = new long[KnownHosts.ADDRESSES];
  private int size;
  private int oldest;
  private long last;

  int size() {
    return size;
  }

  long mac(int i) {
    return macs[i];
  }

  boolean contains(long mac) {
    for (int i = 0; i < size; i++) {
      if (macs[i] == mac) {
        return true;
      }
    }
    return false;
  }

  /// `mac` is the source of a frame.
  void seen(long mac) {
    if (mac == last) {
      return;
    }
    last = mac;
    if (contains(mac)) {
      return;
    }
    if (size < macs.length) {
      macs[size++] = mac;
    } else {
      macs[oldest] = mac;
      oldest = oldest + 1 == macs.length ? 0 : oldest + 1;
    }
  }
}
