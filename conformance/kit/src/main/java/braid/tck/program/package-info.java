/// Starts and ends the user's programs: a back-end, or QEMU with a guest.
///
/// [ChildProgram] owns a process and all that it starts. [QemuCommand] composes the command line
/// that boots a [GuestImage] on the kit's device.
package braid.tck.program;
