/// The running node: the other modules do not know each other, and here they are connected as
/// ports. This package holds the entry points: [Node] (start, reload, stop) and [Standby].
///
/// Each package directly below this one is a subject, with its own packages below it. The subjects
/// form no cycle, and ARCHITECTURE.md lists them in the order of their dependencies.
///
/// **Threads**: one control thread changes the wiring; workers move the frames.
package braid.daemon;
