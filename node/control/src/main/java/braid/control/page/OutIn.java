package braid.control.page;

/// An amount in both directions, as guests see them: bytes, or bits per second.
///
/// @param out from the guests to the network
/// @param in  from the network to the guests
record OutIn(long out, long in) {
  static final OutIn NONE = new OutIn(0, 0);

  OutIn plus(OutIn other) {
    return new OutIn(out + other.out, in + other.in);
  }
}
