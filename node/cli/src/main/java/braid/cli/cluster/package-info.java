/// The commands that make a cluster: `braid cluster init` on the first host, `braid cluster token`
/// there for each other one, and `braid join` on that one.
///
/// **Reading order**: [JoinMessages] (what the two hosts say to each other), [JoinListener] (lets a
/// host in), [JoinCall] (asks), then the commands [ClusterCommand] and [JoinCommand], which write
/// the host's files by [NewHost].
///
/// **Trust**: the joining host knows the other one by the authority's fingerprint in the token. It
/// is known itself by the token's secret, which works once. Nothing listens unless a token is
/// valid, and only `braid cluster token` reads the authority's key, never a node. A node's private
/// key is made on its host and stays there.
@org.jspecify.annotations.NullMarked
package braid.cli.cluster;
