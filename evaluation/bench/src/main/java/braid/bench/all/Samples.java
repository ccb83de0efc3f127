package braid.bench.all;

/// How many samples a published figure needs.
enum Samples {
  /// A figure of the README, or a comparison with a peer.
  COMPARISON(5),
  /// An outage.
  OUTAGE(10);

  final int least;

  Samples(int least) {
    this.least = least;
  }

  /// Returns the count as a table shows it.
  ///
  /// @throws IllegalStateException if it is too small
  String require(int count, String figure) {
    if (count < least) {
      throw new IllegalStateException(
          "%s has %d samples, and needs %d".formatted(figure, count, least));
    }
    return Integer.toString(count);
  }
}
