package braid.directory;

import java.time.Instant;

/// Why a map may be out of date.
///
/// @param reason one clause for people, such as `no majority: 1 of 3 members`
/// @param since  since when; until then the map was correct
public record Staleness(String reason, Instant since) {}
