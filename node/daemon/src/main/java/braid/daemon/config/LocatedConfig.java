package braid.daemon.config;

/// A configuration, with the place of each thing in it.
///
/// @param config checked as far as possible without looking at the machine
/// @param places for messages
public record LocatedConfig(NodeConfig config, SourceLocations places) {}
