package braid.host;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lets frames for the guest go only where the driver wants them. **Thread**: the worker's.
final class PairSteering implements ReceiveSteering {
  private final List<QueuePair> pairs;
  private final Runnable changed;
  private Consumer<@Nullable ReceiveScaling> spreading;

  /// @param changed   run when other pairs are wanted
  /// @param spreading gets how the driver spreads frames over the pairs, null for our own way
  PairSteering(
      List<QueuePair> pairs, Runnable changed, Consumer<@Nullable ReceiveScaling> spreading) {
    this.pairs = pairs;
    this.changed = changed;
    this.spreading = spreading;
  }

  /// From now on frames are spread somewhere else.
  void spreading(Consumer<@Nullable ReceiveScaling> elsewhere) {
    spreading = elsewhere;
  }

  @Override
  public void automatic(int count) {
    want(count);
    spreading.accept(null);
  }

  @Override
  public void scaled(ReceiveScaling scaling) {
    want(pairs.size());
    spreading.accept(scaling);
  }

  private void want(int count) {
    for (int i = 0; i < pairs.size(); i++) {
      pairs.get(i).want(i < count);
    }
    changed.run();
  }
}
