package braid.ssi.pool;

/// Supplies the [PortLoad] of one member. The bond's worker calls it, so it must not block.
@FunctionalInterface
public interface LoadSource {
  /// Returns the latest result.
  PortLoad load();

  /// Begins a measurement. A busy bond calls this four times a second.
  ///
  /// @param active the member is the bond's active one, so its traffic cannot go elsewhere
  default void measure(boolean active) {}
}
