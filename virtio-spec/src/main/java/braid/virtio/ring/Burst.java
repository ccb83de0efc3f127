package braid.virtio.ring;

/// Several chains worked on together, each of one descriptor whose memory is in one piece, as
/// nearly all that drivers offer. Arrays of numbers, so that a loop over them is a loop over
/// nothing else.
///
/// A device has native addresses and heads in it, a driver addresses as the device sees them and
/// its own numbers instead of heads.
///
/// An index outside the burst, or a negative length, throws [IndexOutOfBoundsException].
///
/// **Thread**: the one that owns the queue.
public final class Burst {
  final int[] head;
  final long[] address;
  final int[] length;

  /// An empty one.
  ///
  /// @param most chains in it, at least 1
  public Burst(int most) {
    head = new int[most];
    address = new long[most];
    length = new int[most];
  }

  /// Most chains in it.
  public int most() {
    return head.length;
  }

  /// The head of chain `i`, for the used ring; or the driver's number for it.
  public int head(int i) {
    return head[i];
  }

  /// Native address of its memory.
  public long address(int i) {
    return address[i];
  }

  /// Bytes of it, at least 1; or what was put there.
  public int length(int i) {
    return length[i];
  }

  /// Makes chain `i` one that a driver offers.
  ///
  /// @param label the driver's number for it
  /// @param at    where the device sees the buffer; unchecked
  public void offer(int i, int label, long at, int bytes) {
    Lengths.check(bytes);
    head[i] = label;
    address[i] = at;
    length[i] = bytes;
  }

  /// Makes chain `i` one that is to be completed.
  ///
  /// @param written bytes that the device wrote
  public void done(int i, int chainHead, int written) {
    Lengths.check(written);
    head[i] = chainHead;
    length[i] = written;
  }
}
