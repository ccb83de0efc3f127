package braid.daemon.guest;

import braid.ssi.guard.SourceAddresses;

/// What a guest's anti-spoofing and rate limit carry over a takeover.
///
/// @param addresses what was learned from its frames
/// @param debtNanos for how long its rate still pays for frames that it has sent
public record GuardState(SourceAddresses.Learned addresses, long debtNanos) {}
