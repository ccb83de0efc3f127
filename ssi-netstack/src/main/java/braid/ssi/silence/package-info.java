/// Decides when a missing answer means a dead path: one table of states ([Silence]) for all
/// monitors, and the part of a delay that is our own (`StallMeter`, [ReceiveState]).
///
/// **Thread**: the worker that owns the monitored port. Time is an argument, in nanoseconds.
package braid.ssi.silence;
