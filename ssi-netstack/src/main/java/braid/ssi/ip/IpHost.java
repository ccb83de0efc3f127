package braid.ssi.ip;

import braid.port.Cable;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import braid.ssi.wire.Macs;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/// A host with static IPv4 and IPv6 addresses on a port. It answers ARP, neighbour discovery and
/// ping, and carries the datagrams of [SsiDatagramChannel]s. It has no TCP, DHCP, fragments or
/// loopback. Its drops are among the port's counters, with `_ip_` in their names.
///
/// **Thread**: the port's worker makes it and runs it as a pump. It receives all frames of the port.
public final class IpHost implements Pump {
  final IpOutput out;
  final Udp udp;
  private final Port port;
  private final Clock clock;
  private final NeighbourMessageWriter writer;
  private final NextHops hops;
  private final IpInput input;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private boolean announced;
  private boolean closed;

  /// Makes a host. `SsiStack.host` does that for a stack.
  ///
  /// @param pool for the frames that it sends
  /// @param mac in the low 48 bits
  /// @param mtu the port's present MTU, in bytes
  /// @param clock the worker's
  /// @param random chooses ports and hashes, which other hosts must not be able to guess
  public IpHost(
      IpConfig config,
      Port port,
      FramePool pool,
      long mac,
      IntSupplier mtu,
      Clock clock,
      RandomGenerator random) {
    Macs.check(mac);
    this.port = port;
    this.clock = clock;
    Routes routes = new Routes(config.addresses(), config.gateways(), mac);
    out = new IpOutput(port, pool, mac, mtu);
    writer = new NeighbourMessageWriter(out, routes);
    hops = new NextHops(out, routes, writer, clock, pool.available(), random.nextLong());
    IcmpOutput icmp = new IcmpOutput(out, routes, hops, clock);
    udp = new Udp(out, routes, hops, icmp, random);
    input = new IpInput(out, routes, writer, hops, icmp, udp);
  }

  @Override
  public int pump() {
    if (closed) {
      return 0;
    }
    int count = port.receive(batch, batch.length);
    boolean up = port.link().up();
    if (up && !announced) {
      writer.announce();
    }
    announced = up;
    for (int i = 0; i < count; i++) {
      input.read(batch[i]);
    }
    Frame.release(batch, 0, count);
    udp.endBatch();
    if (clock.nanos() >= hops.deadline()) {
      hops.sweep();
    }
    out.flush();
    return count;
  }

  @Override
  public boolean arm() {
    return !closed && (port.arm() || out.unflushed());
  }

  @Override
  public long deadline() {
    return closed ? Long.MAX_VALUE : Math.min(port.deadline(), hops.deadline());
  }

  /// Closes its channels, and gives all frames back. It then leaves the port alone.
  public void close() {
    if (!closed) {
      closed = true;
      udp.close();
      hops.close();
      out.flush();
    }
  }
}
