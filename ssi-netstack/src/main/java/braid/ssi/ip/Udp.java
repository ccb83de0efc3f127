package braid.ssi.ip;

import braid.port.Frame;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// UDP (RFC 768): the bound sockets, and their datagrams in both directions.
final class Udp {
  private static final int HEADER_BYTES = 8;

  /// Linux's range for sockets that name no port.
  private static final int EPHEMERAL = 32_768;

  private static final int EPHEMERALS = 61_000 - EPHEMERAL;

  /// The `gso_type` of several datagrams in one frame (VIRTIO 1.3, 5.1.6).
  private static final int GSO_UDP_L4 = 5;

  /// The owner of a socket. Its methods may send, and may close any socket.
  interface Receiver {
    /// Takes a datagram, whose bytes and addresses are valid only during the call.
    void datagram(IpPacket packet, int fromPort, int offset, int bytes);

    /// No more datagrams of this batch follow.
    void batchEnded();

    /// The connected peer has no socket at its port.
    void refused();

    void hostClosed();
  }

  /// A bound port. An unspecified address stands for all of both versions.
  static final class Socket {
    final Ip address = new Ip();
    final Ip peer = new Ip();
    int port;

    /// 0 unless it is connected.
    int peerPort;

    private final Receiver receiver;
    private @Nullable Socket next;
    private boolean inBatch;

    private Socket(Receiver receiver) {
      this.receiver = receiver;
    }
  }

  private final IpOutput out;
  private final Routes routes;
  private final NextHops hops;
  private final IcmpOutput icmp;
  private final RandomGenerator random;
  private final @Nullable Socket[] byPort = new Socket[1 << 16];
  private final List<Socket> inBatch = new ArrayList<>();
  private final Ip to = new Ip();
  private boolean closed;

  Udp(IpOutput out, Routes routes, NextHops hops, IcmpOutput icmp, RandomGenerator random) {
    this.out = out;
    this.routes = routes;
    this.hops = hops;
    this.icmp = icmp;
    this.random = random;
  }

  Socket bind(InetSocketAddress local, Receiver receiver) throws BindException {
    Socket socket = new Socket(receiver);
    Ip address = socket.address.set(local.getAddress());
    if (closed || !(address.unspecified() || routes.owns(address))) {
      String why = closed ? "the host is closed" : "the host's IpConfig lacks that address";
      throw new BindException("cannot bind " + local + ": " + why);
    }
    socket.port = local.getPort() == 0 ? freePort() : local.getPort();
    for (Socket other = byPort[socket.port]; other != null; other = other.next) {
      if (address.unspecified() || other.address.unspecified() || other.address.is(address)) {
        throw new BindException("cannot bind " + local + ": another channel has that port");
      }
    }
    socket.next = byPort[socket.port];
    byPort[socket.port] = socket;
    return socket;
  }

  private int freePort() throws BindException {
    int first = random.nextInt(EPHEMERALS);
    for (int i = 0; i < EPHEMERALS; i++) {
      int port = EPHEMERAL + (first + i) % EPHEMERALS;
      if (byPort[port] == null) {
        return port;
      }
    }
    throw new BindException("all ports from 32768 to 60999 are in use. Close a channel");
  }

  void unbind(Socket socket) {
    if (socket.equals(byPort[socket.port])) {
      byPort[socket.port] = socket.next;
    }
    for (Socket each = byPort[socket.port]; each != null; each = each.next) {
      each.next = socket.equals(each.next) ? socket.next : each.next;
    }
  }

  private @Nullable Socket find(Ip local, int port, Ip remote, int remotePort) {
    for (Socket each = byPort[port]; each != null; each = each.next) {
      if ((each.address.unspecified() || each.address.is(local))
          && (each.peerPort == 0 || (each.peerPort == remotePort && each.peer.is(remote)))) {
        return each;
      }
    }
    return null;
  }

  void read(IpPacket packet) {
    Frame frame = packet.frame;
    int at = packet.payload;
    int bytes = packet.payloadBytes() < HEADER_BYTES ? 0 : frame.u16(at + 4);
    if (bytes < HEADER_BYTES
        || bytes > packet.payloadBytes()
        || !(frame.u16(at + 6) == 0
            ? packet.source.v4()
            : packet.checksumHolds(IpPacket.UDP, bytes))) {
      (packet.ownAddress ? out.counters.invalid : out.counters.ignored).add(1);
      return;
    }
    packet.end = at + bytes;
    int step = frame.gsoType() == GSO_UDP_L4 && frame.gsoSize() > 0 ? frame.gsoSize() : bytes;
    int done = HEADER_BYTES;
    do {
      Socket socket = find(packet.destination, frame.u16(at + 2), packet.source, frame.u16(at));
      if (socket == null) {
        out.counters.ignored.add(1);
        icmp.error(packet, packet.source.v4() ? 3 : 1, packet.source.v4() ? 3 : 4, 0);
        return;
      }
      if (!socket.inBatch) {
        socket.inBatch = true;
        inBatch.add(socket);
      }
      socket.receiver.datagram(packet, frame.u16(at), at + done, Math.min(step, bytes - done));
      done += step;
    } while (done < bytes);
  }

  void endBatch() {
    while (!inBatch.isEmpty()) {
      Socket socket = inBatch.removeLast();
      socket.inBatch = false;
      socket.receiver.batchEnded();
    }
  }

  /// Reads an ICMP error, which quotes the start of a packet that this host may have sent.
  void portUnreachable(IpPacket error) {
    Frame frame = error.frame;
    boolean v4 = error.source.v4();
    int ip = error.payload + IcmpOutput.HEADER_BYTES;
    int udp = ip + (v4 ? IpPacket.V4_BYTES : IpPacket.V6_BYTES);
    if (udp + HEADER_BYTES <= error.end && frame.u8(ip + (v4 ? 9 : 6)) == IpPacket.UDP) {
      Ip peer = v4 ? to.set4(frame.i32(ip + 16)) : to.read6(frame, ip + 24);
      Socket socket = find(error.destination, frame.u16(udp), peer, frame.u16(udp + 2));
      if (socket != null && socket.peerPort != 0) {
        socket.receiver.refused();
      }
    }
  }

  /// Returns the host's address for a socket's datagrams to a peer.
  ///
  /// @throws SocketException if none can be sent there
  Ip source(Socket socket, Ip peer, int port, boolean broadcasts) throws SocketException {
    Ip from = socket.address.unspecified() ? routes.source(peer) : socket.address;
    boolean broadcast = routes.broadcast(peer);
    if (broadcast && !broadcasts) {
      throw new SocketException("a broadcast needs the option SO_BROADCAST");
    }
    boolean group = broadcast || peer.multicast();
    if (port == 0 || !(group || routes.neighbour(peer))) {
      throw new SocketException(
          "cannot send to port %d of %s: the host reaches only other hosts, at ports from 1"
              .formatted(port, peer.toInet().getHostAddress()));
    }
    if (from == null || from.v4() != peer.v4() || !(group || routes.nextHop(peer) != null)) {
      throw new NoRouteToHostException(
          "no route to %s. It needs an address of that version, and a gateway beyond the LAN"
              .formatted(peer.toInet().getHostAddress()));
    }
    return from;
  }

  /// Refuses a datagram that would need fragments.
  void checkLength(Ip peer, int bytes) throws SocketException {
    int most = out.payloadMax(peer) - HEADER_BYTES;
    if (bytes > most) {
      throw new SocketException(
          "a datagram of %d bytes is too long: the host makes no fragments, so %d fit"
              .formatted(bytes, most));
    }
  }

  /// Sends a datagram that has passed [#source] and [#checkLength].
  ///
  /// @return false, with nothing sent, while the port has no room
  boolean send(Ip from, int port, Ip peer, int peerPort, byte[] data, int bytes, int trafficClass) {
    Frame frame = out.tryTake();
    if (frame == null) {
      return false;
    }
    int at = IpOutput.payload(peer);
    int limit = peer.multicast() ? 1 : IpOutput.HOPS;
    out.headers(frame, from, peer, IpPacket.UDP, HEADER_BYTES + bytes, limit, trafficClass);
    frame.put32(at, port << 16 | peerPort);
    frame.put16(at + 4, HEADER_BYTES + bytes);
    frame.put(at + HEADER_BYTES, data, 0, bytes);
    IpOutput.checksum(frame, at, IpPacket.UDP);
    hops.send(frame, peer);
    return true;
  }

  void close() {
    closed = true;
    for (int port = 0; port < byPort.length; port++) {
      for (Socket socket = byPort[port]; socket != null; socket = byPort[port]) {
        unbind(socket);
        socket.receiver.hostClosed();
      }
    }
  }
}
