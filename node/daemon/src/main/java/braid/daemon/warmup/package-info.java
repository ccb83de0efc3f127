/// Runs the code of a guest's session once before the first real guest connects ([GuestRehearsal]),
/// so that its classes are loaded and its system calls are linked. [FabricRehearsal] does the same
/// for the sessions of other nodes.
package braid.daemon.warmup;
