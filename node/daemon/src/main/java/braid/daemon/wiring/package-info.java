/// Connects NICs, bonds and guests as a configuration says ([Wiring]), and changes from one
/// configuration to the next ([Reconfiguration]).
///
/// **Thread**: the control thread.
package braid.daemon.wiring;
