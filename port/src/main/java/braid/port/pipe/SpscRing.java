package braid.port.pipe;

/// Objects on their way from one thread to another. It has room for all there are, so only
/// emptiness has to be asked.
final class SpscRing<T> {
  private final T[] slots;

  /// How many were put in, ever.
  private volatile int tail;

  /// @param size a power of two
  @SuppressWarnings("unchecked") // the array never leaves this class
  SpscRing(int size) {
    slots = (T[]) new Object[size];
  }

  int size() {
    return slots.length;
  }

  /// The writer's side: an object of its own, so that the two threads do not write to the same
  /// cache line for each element.
  static final class Writer<T> {
    private final SpscRing<T> ring;
    private int written;
    private int published;

    Writer(SpscRing<T> ring) {
      this.ring = ring;
    }

    void put(T element) {
      ring.slots[written++ & (ring.slots.length - 1)] = element;
    }

    /// Shows the reader what was put in.
    ///
    /// @return false when that was nothing
    boolean publish() {
      if (written == published) {
        return false;
      }
      published = written;
      ring.tail = written;
      return true;
    }
  }

  /// The reader's side.
  static final class Reader<T> {
    private final SpscRing<T> ring;
    private int read;
    private int seen;

    Reader(SpscRing<T> ring) {
      this.ring = ring;
    }

    int waiting() {
      if (read == seen) {
        seen = ring.tail;
      }
      return seen - read;
    }

    T take() {
      return ring.slots[read++ & (ring.slots.length - 1)];
    }
  }
}
