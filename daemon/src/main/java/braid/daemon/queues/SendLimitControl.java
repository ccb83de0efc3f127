package braid.daemon.queues;

import braid.daemon.config.NicSpec;
import braid.daemon.host.Uplinks;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.port.Clock;

/// Sets how much of a NIC's frames may wait in the kernel: about a millisecond of the link's real
/// rate. The rest waits in the NIC's switch, where guests take turns.
///
/// The limit counts frames wherever they wait, and one stuck or slow receiver must not hold up all
/// guests. So it is lifted for a minute when the queue stalls, and when the frames pass a bridge
/// while a VM or container of the host has a rate limit.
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
  private int bytes;
  private long liftedUntil = Long.MIN_VALUE;

  /// For queues that have no limit yet.
  public SendLimitControl(NodeThreads threads, InterfaceQueues queues) {
    this.threads = threads;
    this.queues = queues;
  }

  /// Follows the link's rate; about once a second.
  ///
  /// @throws braid.kernel.LinuxException when the host's interfaces cannot be read
  public void update(NicSpec nic) {
    if (queues.file().isEmpty() || Clock.SYSTEM.nanos() < liftedUntil) {
      return;
    }
    long wait = queues.takeMeanWait();
    queues.limitChannels(wait > 0 ? bytes : MOST_BYTES / 2);
    if (bytes == 0) {
      set(FIRST_BYTES);
    } else if (wait > 0 && mayWaitElsewhere(nic)) {
      suspend();
    } else if (wait > 0 && (wait < WAIT_NANOS / 3 || wait > WAIT_NANOS)) {
      set(Math.clamp(Long.highestOneBit(bytes * WAIT_NANOS / wait), LEAST_BYTES, MOST_BYTES));
    }
  }

  private static boolean mayWaitElsewhere(NicSpec nic) {
    try (Netlink netlink = new Netlink()) {
      boolean bridged =
          nic.kind() == NicSpec.Kind.TAP
              || netlink.requireLink(nic.interfaceName()).kind().equals("bridge");
      return bridged
          && LinkDetails.shaped(netlink).stream()
              .anyMatch(link -> !Uplinks.physical(link) && !link.name().equals(nic.uplink()));
    }
  }

  private void suspend() {
    liftedUntil = Clock.SYSTEM.nanos() + LIFTED_NANOS;
    lift();
  }

  /// Ends the limit until the next [#update]; also before the queues are closed or handed over.
  public void lift() {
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
