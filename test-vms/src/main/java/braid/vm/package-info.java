/// Virtual machines, networks and processes for tests and demos: everything real, nothing left
/// behind.
///
/// **Reading order**: [Testbed] (owns all that a run starts), [Child] and [Console] (a process and
/// its output), [Namespace] and [Lan] (virtual networks), [GuestFiles] (made by `./dev setup`),
/// [QemuVm] and [UmlVm] (two kinds of [Guest]), [Agent] (runs commands in a guest), [Qmp] (talks to
/// QEMU), [AppDisk] (this application as a disk for a guest).
///
/// **Threads**: a test thread calls; each process and each agent has one reader thread of its own,
/// which only stores lines and wakes waiting threads.
///
/// **Time**: everything that waits takes a time-out, and reports then what it waited for and what
/// it saw instead.
///
/// **Never** in this package: a process ended by name, an interface made outside a namespace of the
/// testbed, a wait without an end.
package braid.vm;
