/// Another node's NIC as a local port.
///
/// **Reading order**: [FabricPort] (the port), [Records] (the bytes between nodes, as a table),
/// [FabricSession] with its halves [Transmitter] and [Receiver], [ByteRing] and [Connection] (the
/// border to the I/O threads), [FabricSessions] (the end that answers), [PathSet] (which of
/// several paths a session uses). Then the sockets:
/// [SocketPump], [Sockets], [Lifeline] with [PeerKernelProbe], [Tls]; and [Fabric], which joins both.
/// Where the worker carries the bytes itself ([WorkerWire]): [SocketWire], [RingCipher],
/// [SocketHandover]; and between nodes that share memory [SharedWire], [ShmHandshake], [MemoryLinks],
/// and the package `shm`.
///
/// **Threads**: the whole protocol runs on the worker and takes its time from a clock, so a
/// simulation runs it with rings and without sockets. [SocketPump] and [Sockets] run on I/O
/// threads; both sides meet only in [Connection]. A [WorkerWire] runs on the worker.
///
/// **The memory** of a session is fixed when it begins ([Window]), and limits how much waits for a
/// slow or dead peer; frames without room are dropped in [Transmitter#send] and counted.
///
/// **Faults** that are told apart ([FabricEvent.Kind]): unreachable, refused, goodbye, cut, hung, a
/// socket that takes nothing, a broken protocol.
///
/// **Never** in this package: a decision that waits for the directory, a lock or an allocation per
/// frame (TLS has one of each per record), trust in a length or a number that a peer sent.
package braid.fabric;
