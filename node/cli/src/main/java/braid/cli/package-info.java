/// The `braid` program: `braid node` on a host, `braid guest` inside a virtual machine, and the
/// commands of operators (`operator`).
///
/// **Reading order**: [Braid] (commands and exit codes), [NodeCommand] with [NodeOptions],
/// [GuestCommand].
///
/// **Exit codes**: 0 done, 1 the system refused (an error number, a device), 2 the operator's input
/// was wrong: the message names the place, the key and the remedy.
package braid.cli;
