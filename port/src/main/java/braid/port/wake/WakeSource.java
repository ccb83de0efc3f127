package braid.port.wake;

/// The side of a port that lets its pump sleep. **Thread**: the port's worker.
public interface WakeSource {
  /// Sets what runs when the armed, [#idle] port gets a frame to return, another link or an earlier
  /// deadline. It may also run without a reason, and on another worker.
  void onWork(Runnable wake);

  /// False while the port may need a visit that neither [#onWork] nor its deadline announces.
  boolean idle();
}
