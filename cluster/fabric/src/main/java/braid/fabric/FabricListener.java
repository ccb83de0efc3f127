package braid.fabric;

/// Gets the events of connections, for `events` and metrics. Called on the worker, so it must be
/// quick.
@FunctionalInterface
public interface FabricListener {
  /// Called for every event, repeated ones too; only the log is rate limited.
  void event(FabricEvent event);
}
