/// The commands with which an operator queries and controls a running node.
///
/// Each sends a request over the control socket ([braid.control.ControlClient]) and prints the
/// answer: `-o json` unchanged, otherwise as a table ([Screens]).
///
/// **Reading order**: [StatusCommand] (the simplest), [BondCommand], [Screens], [CaptureCommand].
///
/// Nothing here may load Netty, JGroups or the kernel bindings: a command starts in a fraction of a
/// second.
package braid.cli.operator;
