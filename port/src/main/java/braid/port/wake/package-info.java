/// What lets a worker leave out an idle pump: its `Sleeper`, and the `WakeSource`s of its ports.
/// The worker's side is `braid.port.PumpSchedule`.
package braid.port.wake;
