/// Keeps a node from waiting for a name server, which a host with a dead NIC reaches only through
/// that node. [NodeResolver] installs the [BoundedResolver].
@org.jspecify.annotations.NullMarked
package braid.cli.resolver;
