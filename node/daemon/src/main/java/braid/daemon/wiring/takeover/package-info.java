/// Replacing a node's process while its guests stay connected. The old process talks to its
/// [Successor], the new one to its [Predecessor], over a [HandOverSocket].
package braid.daemon.wiring.takeover;
