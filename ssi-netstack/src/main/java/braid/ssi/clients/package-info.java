/// The stations of the LAN that send to hosts behind a bond, and what these tell them in ARP and
/// IPv6 neighbour discovery: [NeighbourMessage] reads and changes such a frame, [Client] is one station,
/// [ClientTable] all of them.
package braid.ssi.clients;
