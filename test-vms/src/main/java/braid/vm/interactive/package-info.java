/// `./dev vm`: a guest on the user's terminal, and the commands for a second terminal.
///
/// **Reading order**: [VmCommand], [ClusterSession], [ClusterCommands], [SessionSocket].
@org.jspecify.annotations.NullMarked
package braid.vm.interactive;
