/// The bond: one port made of many, and the state of each of them.
///
/// A `Bond` is a [braid.port.Port] made of Ports. It sends on one member or on many
/// and receives on all; each member has a `MemberState`, driven by its carrier and by the checks of
/// `monitor`. After a change `announce` announces the hosts' addresses; `lacp` talks to a switch
/// that aggregates links; `vswitch` lets many ports share one; `wire` reads headers.
///
/// **Reading order**: `MemberState` (the table), `Member` and `Checks` (one port), `ActiveBackup`
/// and `Election` (the choice), `BondHealth` and `Bond` (its effect), `Forwarder` with
/// `BondReceiver` (frames in), `BondSender` and
/// `Steering` (frames out: `OneMember`, `RoundRobin`, `HashSteering`, `Flowlets` with `Load`).
///
/// **Threads**: everything in this module belongs to the worker that owns the ports. **Never** in
/// it: system calls, the system's clock, logging; a listener is called for changes.
package braid.ssi.bond;
