/// Certificates of a cluster: one authority, and for each node a certificate whose name is the
/// node's. They are for clusters without a public key infrastructure of their own; with one, use
/// its certificates in the same three PEM files.
///
/// **Reading order**: [Certificates] makes them, [PemFiles] keeps them on disk, [NodeIdentity]
/// loads and checks them for a node's connections. For a host that joins with a token: [JoinToken],
/// [SigningRequest], [JoinTls].
///
/// **Threads**: everything here is immutable or static; control threads only, never a worker.
///
/// **Never** in this package: sockets, and time that was not passed in.
@org.jspecify.annotations.NullMarked
package braid.pki;
