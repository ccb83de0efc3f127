/// The host on the network of a guest whose driver is judged. It knows frames, but no virtqueues.
///
/// [WireHost] answers ARP, pings, DHCP and TCP. [Prober] makes the requests that the guest shall
/// answer, and checks the replies.
package braid.tck.peer;
