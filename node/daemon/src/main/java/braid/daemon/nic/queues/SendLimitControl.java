package braid.daemon.nic.queues;

import braid.daemon.config.NicSpec;
import braid.daemon.datapath.Pacer;
import braid.daemon.host.HostView;
import braid.daemon.host.Uplinks;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.port.Port;
import java.util.Optional;
import java.util.Set;

/// Sets how much of a NIC's frames may wait in the kernel: about a millisecond of the link's real
/// rate. The rest waits in the NIC's switch, where guests take turns.
///
/// The limit counts frames wherever they wait, and one stuck receiver must not hold up all guests.
/// So it is lifted for a minute when the queue stalls. In a bridge any VM may be a slow receiver,
/// and bridge netfilter can hide the queue; such a NIC gets a [PacingControl] instead.
///
/// **Thread**: the control thread.
public final class SendLimitControl {
  private static final int FIRST_BYTES = 128 << 10;
  private static final int LEAST_BYTES = 32 << 10;
  private static final int MOST_BYTES = 4 << 20;
  private static final long WAIT_NANOS = 1_200_000;
  private static final long LIFTED_NANOS = 60_000_000_000L;

  private final NodeThreads threads;
  private final InterfaceQueues queues;
  private final Pacer pacer;
  private final PacingControl pacing;
  private int bytes;
  private long liftedUntil = Long.MIN_VALUE;

  /// For queues that have no limit yet.
  public SendLimitControl(NodeThreads threads, InterfaceQueues queues) {
    this.threads = threads;
    this.queues = queues;
    this.pacer = new Pacer(queues.port(), threads.clock());
    this.pacing = new PacingControl(threads, pacer);
  }

  /// The queues' port with these limits; the first worker's.
  public Port port() {
    return pacer;
  }

  /// Follows the link's rate; about once a second.
  ///
  /// @throws braid.kernel.LinuxException when the host's queues cannot be read
  public void update(NicSpec nic, HostView host) {
    Link link = host.link(nic.interfaceName()).orElse(null);
    if (link == null || queues.file().isEmpty()) {
      return;
    }
    Optional<Link> bridge =
        host.links().stream()
            .filter(one -> one.kind().equals("bridge") && Uplinks.through(link, one, host.links()))
            .findFirst();
    pacing.update(bridge.map(one -> Uplinks.layers(one, host.links())).orElse(Set.of()));
    if (bridge.isPresent() || nic.kind() == NicSpec.Kind.TAP) {
      set(0);
      queues.limitChannels(MOST_BYTES / 2);
    } else if (Clock.SYSTEM.nanos() >= liftedUntil) {
      adjust();
    }
  }

  private void adjust() {
    long wait = queues.takeMeanWait();
    queues.limitChannels(wait > 0 ? bytes : MOST_BYTES / 2);
    if (bytes == 0) {
      set(FIRST_BYTES);
    } else if (wait > 0 && (wait < WAIT_NANOS / 3 || wait > WAIT_NANOS)) {
      set(Math.clamp(Long.highestOneBit(bytes * WAIT_NANOS / wait), LEAST_BYTES, MOST_BYTES));
    }
  }

  private void suspend() {
    liftedUntil = Clock.SYSTEM.nanos() + LIFTED_NANOS;
    lift();
  }

  /// Ends the limit until the next [#update]; also before the queues are closed or handed over.
  public void lift() {
    pacing.update(Set.of());
    queues.limitChannels(Integer.MAX_VALUE);
    set(0);
  }

  private void set(int next) {
    if (next != bytes) {
      bytes = next;
      queues.limit(next, () -> threads.later(this::suspend));
    }
  }
}
