/// What a node could not open when it started, and opens when that becomes possible.
package braid.daemon.wiring.start;
