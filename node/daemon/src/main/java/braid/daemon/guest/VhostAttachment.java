package braid.daemon.guest;

import braid.daemon.config.ConfigException;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.VhostSpec;
import braid.daemon.host.KvmGuests;
import braid.daemon.host.SocketReach;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.NodeThreads;
import braid.host.NetDevice;
import braid.host.SentLedger;
import braid.host.SpreadDevice;
import braid.host.memory.Region;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.socket.SocketAccess;
import braid.kernel.socket.SocketFolder;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.text.Failures;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guest on a vhost-user socket: its virtio-net device and the endpoint for its front-end.
///
/// The device's queues may have other workers than the switch ([SpreadDevice]); a
/// [braid.port.pipe.ThreadPipe] is between them then.
///
/// **Thread**: the control thread, except where a method names another.
public final class VhostAttachment implements Attachment {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final List<String> HANG_UPS = List.of("protocol_errors", "memory_lost");

  private final ClosingStack undo = new ClosingStack(LOG);
  private final SpreadDevice device;
  private final Port port;
  private final KvmGuests kvmGuests;
  private final VhostUserEndpoint server;
  private volatile GuestSpec spec;
  private volatile SocketAccess access;

  /// Makes the device; front-ends cannot connect yet.
  ///
  /// @param from             index of the guests' worker that gets its first pair of queues
  /// @param mac              the address in the device's configuration
  /// @param mayTake          whether the driver may change its address to that one; any worker
  /// @param hangUpOnLinkDown see [VhostUserEndpoint]
  /// @throws ConfigException when the socket's owner or group does not exist
  VhostAttachment(
      NodeThreads threads,
      int from,
      GuestSpec spec,
      long mac,
      LongPredicate mayTake,
      BooleanSupplier hangUpOnLinkDown) {
    this.spec = spec;
    this.kvmGuests = threads.kvmGuests();
    this.access = kvmGuests.access(spec);
    this.device = threads.device(spec.name(), spec.queues(), from);
    device.parts().forEach(part -> part.device().addresses(mayTake));
    this.port = threads.port(device);
    undo.own(device::close);
    this.server =
        new VhostUserEndpoint(
            new VhostUserEndpoint.Settings(
                spec.name(),
                spec.socket(),
                spec.mode() == GuestSpec.Mode.CLIENT,
                NetDevice.of(mac, spec.mtu(), spec.queues()).withOffloads()),
            device,
            Clock.SYSTEM,
            hangUpOnLinkDown);
    apply(spec.vhostUser());
  }

  private void apply(VhostSpec settings) {
    server.automaticPairs(settings.automaticQueues());
    device.each(part -> part.receiveOffloads(settings.receiveOffloads()));
  }

  @Override
  public Port port() {
    return port;
  }

  @Override
  public void start() {
    try {
      SocketFolder.open(spec.socket());
    } catch (IOException e) {
      throw new ConfigException(
          "socket " + spec.socket(),
          "its directory cannot be made: " + Failures.words(e),
          "Choose another place");
    }
    SentLedger.beside(spec.socket(), NetDevice.PAIRS_MAX)
        .ifPresent(ledger -> {
          undo.own(ledger);
          device.ledger(ledger);
        });
    server.access(access);
    server.start();
  }

  @Override
  public void link(LinkState state) {
    server.link(state);
  }

  @Override
  public void reconfigure(GuestSpec next) {
    if (!next.access().equals(spec.access())) {
      SocketAccess given = kvmGuests.access(next);
      server.access(given);
      access = given;
    }
    apply(next.vhostUser());
    spec = next;
  }

  @Override
  public long connection() {
    return server.connected() ? server.sessions() : 0;
  }

  /// The front-end's process. A socket that the node connects to may have been made by the
  /// manager of all machines, whose process the kernel then names.
  @Override
  public int machine() {
    return spec.mode() == GuestSpec.Mode.SERVER ? server.frontEndProcess() : 0;
  }

  @Override
  public void discard() {
    device.forget();
  }

  @Override
  public List<Counter> counters() {
    return server.counters();
  }

  @Override
  public String location() {
    return spec.socket().toString();
  }

  /// Whether the users who may connect can reach the socket. Empty when a front-end has connected,
  /// or when the front-end makes the socket. Any thread.
  Optional<SocketReach> reach() {
    return spec.mode() == GuestSpec.Mode.CLIENT || server.connected()
        ? Optional.empty()
        : Optional.of(SocketReach.of(spec.socket(), spec.access(), access));
  }

  /// How often a session ended because of the front-end's faults; any thread.
  long hungUp() {
    long sum = 0;
    for (Counter counter : server.counters()) {
      sum += HANG_UPS.contains(counter.name()) ? counter.get() : 0;
    }
    return sum;
  }

  /// The device, which the guests' workers share; any thread.
  public SpreadDevice device() {
    return device;
  }

  /// The memory that a NIC may read in place, each region with a user for the caller. The worker of
  /// a device in one piece.
  public List<Region> useFixedMemory() {
    return spec.vhostUser().fixedMemory() ? device.first().space().use() : List.of();
  }

  /// The endpoint for the front-end; any thread.
  public VhostUserEndpoint server() {
    return server;
  }

  @Override
  public void close() {
    server.close();
    undo.close();
  }
}
