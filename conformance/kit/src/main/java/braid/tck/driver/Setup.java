package braid.tck.driver;

import braid.tck.wire.Bits;

/// What a driver asks a device for.
///
/// @param must     features without which the test cannot be run
/// @param may      features that are accepted when offered
/// @param protocol vhost-user protocol features that are needed
/// @param pairs    of queues to set up
/// @param ordered  of them, to be used from the beginning
/// @param size     entries of each queue; for split rings a power of 2
/// @param buffer   bytes of each receive buffer
/// @param base     how many buffers have passed through each ring when it begins
/// @param style    how the driver does the rest
public record Setup(
    long must,
    long may,
    long protocol,
    int pairs,
    int ordered,
    int size,
    int buffer,
    int base,
    DriverStyle style) {
  private static final int BUFFER = 2048;

  /// A split ring and nothing that a test has not asked for.
  public static final Setup SPLIT =
      new Setup(Bits.VERSION_1, Bits.PROTOCOL, 0, 1, 1, 64, BUFFER, 0, DriverStyle.USUAL);

  /// The same with packed rings.
  public static final Setup PACKED = SPLIT.must(Bits.PACKED);

  /// With these features, or the test is left out.
  public Setup must(long features) {
    return new Setup(must | features, may, protocol, pairs, ordered, size, buffer, base, style);
  }

  /// With these features when they are offered.
  public Setup may(long features) {
    return new Setup(must, may | features, protocol, pairs, ordered, size, buffer, base, style);
  }

  /// Without these, though they are offered.
  public Setup without(long features) {
    return new Setup(
        must & ~features, may & ~features, protocol, pairs, ordered, size, buffer, base, style);
  }

  /// With these protocol features, or the test is left out.
  public Setup protocol(long features) {
    return new Setup(must, may, protocol | features, pairs, ordered, size, buffer, base, style);
  }

  /// With several pairs of queues. Without CTRL_VQ, enabling their rings puts them to use.
  public Setup pairs(int count) {
    return new Setup(
        must | Bits.MQ, may | Bits.CTRL_VQ, protocol, count, count, size, buffer, base, style);
  }

  /// With as many pairs in use at the beginning.
  public Setup ordered(int count) {
    return new Setup(must, may, protocol, pairs, count, size, buffer, base, style);
  }

  /// With queues of another size.
  public Setup size(int entries) {
    return new Setup(must, may, protocol, pairs, ordered, entries, buffer, base, style);
  }

  /// With receive buffers of another size.
  public Setup buffers(int bytes) {
    return new Setup(must, may, protocol, pairs, ordered, size, bytes, base, style);
  }

  /// With another style.
  public Setup style(DriverStyle other) {
    return new Setup(must, may, protocol, pairs, ordered, size, buffer, base, other);
  }

  /// With rings that begin at another index.
  public Setup base(int index) {
    return new Setup(must, may, protocol, pairs, ordered, size, buffer, index, style);
  }
}
