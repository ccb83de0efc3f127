package braid.daemon.diagnosis.drill;

import braid.daemon.config.DefaultRoute;
import braid.daemon.host.BridgeCheck;
import braid.daemon.host.HostView;
import braid.daemon.host.Uplinks;
import braid.daemon.runtime.ControlFrames;
import braid.kernel.net.FrameSocket;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.monitor.ArpProbe;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Asks as the host does: through the bridge, or through a VLAN device on it.
final class BridgeProbe implements GatewayProbe {
  private static final int SMALL_BYTES = 64;
  private static final int USUAL_MTU = 1500;
  private static final int CALIBRATION_TRIES = 3;

  /// Enough for a gateway that answers one ping a second.
  private static final int TRIES = 15;

  private final FrameSocket socket = new FrameSocket(Ethernet.TYPE_ARP);
  private final ControlFrames memory = ControlFrames.of(1);
  private final HostPing ping;
  private List<Integer> sizes = List.of();
  private long targetMac;
  private final long mac;
  private final int sender;
  private final int target;

  private BridgeProbe(Link link, int sender, int target) {
    this.mac = link.mac();
    this.sender = sender;
    this.target = target;
    socket.bind(link);
    this.ping = new HostPing(link, sender, target);
  }

  /// Opens one.
  ///
  /// @param given the target; 0 for the gateway of a default route through the bridge
  /// @return empty without a target
  static Optional<GatewayProbe> open(String name, int given) {
    HostView host = HostView.withoutRoutes();
    Link bridge = new BridgeCheck(name, host.links(), "drill").bridge();
    List<Link> own =
        host.links().stream()
            .filter(link -> link.master() == 0 && Uplinks.through(link, bridge, host.links()))
            .toList();
    Map<String, Integer> gateways = DefaultRoute.gateways();
    int target =
        given != 0
            ? given
            : own.stream()
                .mapToInt(link -> gateways.getOrDefault(link.name(), 0))
                .filter(gateway -> gateway != 0)
                .findFirst()
                .orElse(0);
    if (target == 0) {
      return Optional.empty();
    }
    for (Link link : own) {
      for (IpAddress address : host.addresses()) {
        int sender = ByteBuffer.wrap(address.address().getAddress()).getInt();
        boolean reaches =
            Integer.numberOfLeadingZeros(sender ^ target) >= address.prefix()
                || gateways.getOrDefault(link.name(), 0) == target;
        if (address.link() == link.index()
            && address.address() instanceof Inet4Address
            && reaches) {
          return Optional.of(new BridgeProbe(link, sender, target));
        }
      }
    }
    return Optional.of(new BridgeProbe(bridge, ArpProbe.linkLocalSender(bridge.mac()), target));
  }

  @Override
  public int target() {
    return target;
  }

  @Override
  public long targetMac() {
    return targetMac;
  }

  @Override
  public boolean answered(Duration patience) {
    long end = Clock.SYSTEM.nanos() + patience.toNanos();
    Frame frame = Objects.requireNonNull(memory.pool().take());
    try {
      while (Clock.SYSTEM.nanos() < end && socket.receive(frame, 0)) {
        Thread.onSpinWait();
      }
      ArpProbe.request(frame, mac, sender, 0, target);
      socket.send(frame);
      for (long left = patience.toNanos(); left > 0; left = end - Clock.SYSTEM.nanos()) {
        if (socket.receive(frame, (int) TimeUnit.NANOSECONDS.toMillis(left) + 1)
            && GatewayProbe.isReply(frame, target, mac)) {
          targetMac = frame.mac(Ethernet.SOURCE);
          return true;
        }
      }
      return false;
    } finally {
      frame.release();
    }
  }

  @Override
  public void calibrate(Duration patience) {
    sizes =
        Stream.of(SMALL_BYTES, Math.min(USUAL_MTU, ping.mtu()), ping.mtu())
            .distinct()
            .takeWhile(bytes -> pings(bytes, CALIBRATION_TRIES, patience))
            .toList();
  }

  @Override
  public String unanswered(Duration patience) {
    return sizes.stream()
        .filter(bytes -> !pings(bytes, TRIES, patience))
        .findFirst()
        .map(bytes ->
            bytes == SMALL_BYTES
                ? "ARP is answered through it, but ping is not"
                : "a ping of " + bytes + " bytes is not answered through it")
        .orElse("");
  }

  private boolean pings(int bytes, int tries, Duration patience) {
    return IntStream.range(0, tries).anyMatch(_ -> ping.answered(targetMac, bytes, patience));
  }

  @Override
  public void close() {
    ping.close();
    socket.close();
  }
}
