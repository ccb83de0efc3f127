/// What Linux offers to user space, by the foreign function interface: no JNI, no Unsafe.
///
/// This package has files and memory; beside it are `socket` (Unix sockets), `net` (interfaces and
/// TAPs), `uring` (the one place where a worker waits), `vfio` (PCI functions driven from user
/// space) and `process` (threads and their memory). `sys` has the system calls themselves.
///
/// **Reading order**: [Fd] and [LinuxException]; [MemFd], [Mapping], [EventFd]. Layouts and numbers
/// come from `braid.kernel.jextract`, which is generated from the kernel's headers (see
/// `kernel-shim/bindings`), committed, and compared with a C compiler's view by a test.
///
/// **Errors**: the control path throws [LinuxException] with the call, the error and what was
/// tried. The data path gets the kernel's negative number and counts.
///
/// **Never** in this module: knowledge of virtqueues, of the vhost-user protocol or of bonds.
package braid.kernel;
