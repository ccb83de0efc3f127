package braid.host;

/// A test class that [SessionsOnWorkersTest] repeats with more workers.
interface OnWorkers {
  /// How many its [TestNode] has.
  default int workers() {
    return 1;
  }
}
