/// A small IP host for a program without a kernel, and Netty's datagram channel on it.
///
/// Start at [braid.ssi.ip.IpHost]. `IpInput` checks each packet and passes it to its protocol,
/// which sends through `NextHops` and `IpOutput`. Only [braid.ssi.ip.SsiEventLoop] and
/// [braid.ssi.ip.SsiDatagramChannel] need Netty. Everything runs on one worker.
package braid.ssi.ip;
