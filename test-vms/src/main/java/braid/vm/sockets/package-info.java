/// A LAN that needs no privilege, because its ports are vhost-user sockets. Start at [SocketLan].
package braid.vm.sockets;
