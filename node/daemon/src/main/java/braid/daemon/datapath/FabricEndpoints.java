package braid.daemon.datapath;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;

/// The addresses and ports at which the cluster's nodes accept fabric connections. Recognizes the
/// TCP segments of those connections, over IPv4 or IPv6 and behind any VLAN tags.
///
/// **Thread**: any may [#set]; [#matches] does not allocate.
public final class FabricEndpoints {
  private static final int TCP = 6;
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;
  private static final int PORTS_BYTES = 4;

  /// An IPv4 address is in `low`, with `high` 0.
  private record Listener(int port, long high, long low) {
    boolean is(int otherPort, long otherHigh, long otherLow) {
      return port == otherPort && high == otherHigh && low == otherLow;
    }
  }

  private volatile Listener[] listeners = new Listener[0];

  /// Without endpoints.
  public FabricEndpoints() {}

  /// Replaces the endpoints. Unresolved ones are left out.
  public void set(Collection<InetSocketAddress> endpoints) {
    listeners =
        endpoints.stream()
            .filter(at -> !at.isUnresolved())
            .map(FabricEndpoints::listener)
            .distinct()
            .toArray(Listener[]::new);
  }

  private static Listener listener(InetSocketAddress at) {
    byte[] bytes = at.getAddress().getAddress();
    ByteBuffer address = ByteBuffer.allocate(16).put(16 - bytes.length, bytes);
    return new Listener(at.getPort(), address.getLong(0), address.getLong(8));
  }

  /// The frame is a TCP segment from or to one of the endpoints.
  public boolean matches(Frame frame) {
    int end = frame.headLength();
    int ip = VlanTag.payload(frame);
    if (ip + IPV4_BYTES + PORTS_BYTES > end) {
      return false;
    }
    return switch (VlanTag.type(frame)) {
      case Ethernet.TYPE_IPV4 -> overIpv4(frame, ip, end);
      case Ethernet.TYPE_IPV6 -> overIpv6(frame, ip, end);
      default -> false;
    };
  }

  private boolean overIpv4(Frame frame, int ip, int end) {
    int tcp = ip + 4 * (frame.u8(ip) & 0xf);
    boolean firstFragment = (frame.u16(ip + 6) & 0x1fff) == 0;
    return frame.u8(ip + 9) == TCP
        && firstFragment
        && tcp + PORTS_BYTES <= end
        && (listens(frame.u16(tcp), 0, Integer.toUnsignedLong(frame.i32(ip + 12)))
            || listens(frame.u16(tcp + 2), 0, Integer.toUnsignedLong(frame.i32(ip + 16))));
  }

  private boolean overIpv6(Frame frame, int ip, int end) {
    int tcp = ip + IPV6_BYTES;
    return frame.u8(ip + 6) == TCP
        && tcp + PORTS_BYTES <= end
        && (listens(frame.u16(tcp), frame.i64(ip + 8), frame.i64(ip + 16))
            || listens(frame.u16(tcp + 2), frame.i64(ip + 24), frame.i64(ip + 32)));
  }

  private boolean listens(int port, long high, long low) {
    for (Listener each : listeners) {
      if (each.is(port, high, low)) {
        return true;
      }
    }
    return false;
  }
}
