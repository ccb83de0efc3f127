package braid.daemon.host;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import jdk.net.ExtendedSocketOptions;

/// How large packets may be on the way to another host. It sends datagrams that must not be
/// fragmented to a port where nobody listens, as traceroute does: the other host's "port
/// unreachable" shows that one has arrived.
///
/// @param link    the interface towards that host
/// @param own     that interface's MTU, bytes
/// @param arrives the largest packet that arrived, bytes; 0 when none was answered, not even a
///                small one: the way's MTU cannot be told
/// @param told    larger ones were refused by ICMP, so that senders adapt; otherwise they vanish
public record PathMtu(String link, int own, int arrives, boolean told) {
  /// The first port that traceroute uses.
  private static final int PORT = 33_434;

  private static final Duration PATIENCE = Duration.ofMillis(300);

  /// Every IPv4 host takes this (RFC 791).
  private static final int SMALL = 576;

  private static final int LARGEST = 0xFFFF;

  /// Where ways get narrower: jumbo frames, Ethernet, PPPoE, VXLAN, WireGuard, tunnels, IPv6's
  /// least.
  private static final int[] USUAL = {9000, 1500, 1492, 1450, 1420, 1400, 1280};

  private static final int UDP_BYTES = 8;
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;

  /// What became of a packet.
  enum Fate {
    ARRIVED,
    /// This host or a router on the way said that it is too long.
    TOO_LONG,
    /// Nothing came back.
    SILENCE
  }

  /// Sends one packet that must not be fragmented.
  @FunctionalInterface
  interface Shot {
    /// What became of it.
    ///
    /// @param bytes of the IP packet
    Fate of(int bytes) throws IOException;
  }

  /// Measures; takes up to four seconds when packets vanish.
  ///
  /// @throws IOException when no interface leads there
  public static PathMtu to(InetAddress host) throws IOException {
    InetSocketAddress at = new InetSocketAddress(host, PORT);
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(at);
      NetworkInterface link = NetworkInterface.getByInetAddress(socket.getLocalAddress());
      if (link == null) {
        throw new IOException("no interface has " + socket.getLocalAddress().getHostAddress());
      }
      int own = Math.min(link.getMTU(), LARGEST);
      return search(link.getName(), own, bytes -> shoot(at, bytes));
    }
  }

  /// A host answers only a few packets a second: the good case takes one.
  static PathMtu search(String link, int own, Shot shot) throws IOException {
    Fate whole = again(own, shot);
    if (whole == Fate.ARRIVED) {
      return new PathMtu(link, own, own, true);
    }
    if (own <= SMALL || again(SMALL, shot) != Fate.ARRIVED) {
      return new PathMtu(link, own, 0, false);
    }
    boolean told = whole == Fate.TOO_LONG;
    int arrives = SMALL;
    for (int i = 0; i < USUAL.length && arrives == SMALL; i++) {
      if (USUAL[i] < own) {
        Fate fate = shot.of(USUAL[i]);
        told |= fate == Fate.TOO_LONG;
        arrives = fate == Fate.ARRIVED ? USUAL[i] : SMALL;
      }
    }
    // The answers may have been too many for that host, or lost by chance.
    return !told && shot.of(own) == Fate.ARRIVED
        ? new PathMtu(link, own, own, true)
        : new PathMtu(link, own, arrives, told);
  }

  private static Fate again(int bytes, Shot shot) throws IOException {
    Fate first = shot.of(bytes);
    return first == Fate.SILENCE ? shot.of(bytes) : first;
  }

  /// With a socket of its own, so that a late answer is not taken for that to the next packet.
  private static Fate shoot(InetSocketAddress at, int bytes) throws IOException {
    int headers = UDP_BYTES + (at.getAddress() instanceof Inet6Address ? IPV6_BYTES : IPV4_BYTES);
    byte[] data = new byte[bytes - headers];
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
      socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
      socket.connect(at);
      socket.send(new DatagramPacket(data, data.length));
      socket.receive(new DatagramPacket(new byte[1], 1));
      return Fate.ARRIVED;
    } catch (PortUnreachableException _) {
      return Fate.ARRIVED;
    } catch (SocketTimeoutException _) {
      return Fate.SILENCE;
    } catch (IOException e) {
      return String.valueOf(e.getMessage()).contains("too long") ? Fate.TOO_LONG : Fate.SILENCE;
    }
  }
}
