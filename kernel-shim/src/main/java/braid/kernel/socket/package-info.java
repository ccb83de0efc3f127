/// Unix sockets over which descriptors travel ([UnixSocket], [UnixListener]), who may connect to
/// them ([SocketAccess]), and the system calls of all sockets ([LinuxSocket]).
///
/// **Threads**: control threads; the calls may block.
@org.jspecify.annotations.NullMarked
package braid.kernel.socket;
