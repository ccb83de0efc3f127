/// The netlink protocol, for the other packages of this module. Not exported.
///
/// **Reading order**: [NetlinkMessage] (building requests and reading attributes), [NetlinkSocket]
/// (datagrams), [NetlinkClient] (requests and their answers), [TcMessages] with [TcAction] (traffic
/// control), [PhysicalKinds] (the kinds of interfaces that end at a NIC).
///
/// **Threads**: a [NetlinkClient] may be shared; a message or a socket has one thread at a time.
package braid.kernel.netlink;
