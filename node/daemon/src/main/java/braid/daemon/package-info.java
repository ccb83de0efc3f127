/// The running node: the other modules do not know each other, and here they are connected as
/// ports. This package holds the entry points: [Node] (start, reload, stop), [Standby], and
/// [GuestStack] for `braid guest`.
///
/// The parts are in packages that are not exported. Each uses only those before it: `runtime`,
/// `datapath`, `vtd`, `uplink`, `guest`, `bond`, `cluster`, `takeover`, `wiring`, `diagnosis`; and
/// beside them `warmup` and `inguest`.
///
/// **Threads**: one control thread changes the wiring; workers move the frames.
package braid.daemon;
