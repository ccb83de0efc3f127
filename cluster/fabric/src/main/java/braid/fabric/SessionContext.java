package braid.fabric;

import braid.port.Clock;
import java.util.random.RandomGenerator;

/// The environment of a session's end.
///
/// @param node   this node's name
/// @param window memory of a session
/// @param timing time limits
/// @param clock  the worker's time
/// @param random spreads new attempts, and names sessions
/// @param events called for events
public record SessionContext(
    String node,
    Window window,
    Timing timing,
    Clock clock,
    RandomGenerator random,
    FabricListener events) {}
