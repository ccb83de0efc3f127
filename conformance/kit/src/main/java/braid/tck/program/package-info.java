/// Starts and ends the user's programs: a back-end, or QEMU with a guest.
///
/// [ChildProgram] owns a process and all that it starts. [QemuCommand] composes the command line
/// that boots a [GuestImage] on the kit's device. [QemuMachine] runs it for each boot, and
/// watches the console ([ProgramLog]), the trace ([QemuTrace]) and the monitor ([QemuMonitor]).
package braid.tck.program;
