package braid.daemon.bridge;

import braid.daemon.host.Uplinks;
import braid.daemon.runtime.BackgroundWork;
import braid.daemon.runtime.TimedLoop;
import braid.kernel.LinuxException;
import braid.kernel.link.NicBacklog;
import braid.kernel.net.Link;
import braid.kernel.net.LinkReset;
import braid.kernel.net.Netlink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resets a hung NIC of a bridge that has failed over. Linux does not retransmit a TCP segment that
/// is still in a queue of the host, so the host's connections stand still until that NIC lets go of
/// its frames.
///
/// If the uplink is a kernel bond or a VLAN device, only the NICs below it are reset.
///
/// **Thread**: one of its own from the first failover on, because a driver may take seconds.
/// Methods are for one other thread at a time.
final class HungNicReset implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final long POLL_NANOS = 200_000_000;
  private static final long RETRY_NANOS = 1_000_000_000;
  private static final long IDLE_NANOS = 3_600_000_000_000L;

  /// How often addresses and routes are tried. A NIC that stays down is tried without a limit.
  private static final int REPAIRS_MAX = 10;

  /// Hardware, and what stands in for it in a container.
  private static final Set<String> NIC_KINDS = Set.of("", "veth");

  /// Two bridges may share a NIC. A second reset must not note the routes while the first has not
  /// restored them.
  private static final Semaphore ONE_AT_A_TIME = new Semaphore(1);

  /// One failover. The pauses outlast it, or a NIC that hangs after each return would be reset each
  /// time.
  private record Failover(long number, int bridge, int uplink) {}

  private final String bridge;
  private final BackgroundWork background;
  private final LongConsumer holdUplink;
  private @Nullable TimedLoop loop;
  private volatile @Nullable Failover wanted;

  // The thread's own.
  private final Map<String, NicHangDetector> nics = new HashMap<>();
  private @Nullable Netlink netlink;
  private @Nullable Failover watched;
  private @Nullable LinkReset unfinished;
  private int failures;

  /// @param holdUplink gets, before each reset, the nanoseconds for which the bridge is not to
  ///     return
  HungNicReset(String bridge, BackgroundWork background, LongConsumer holdUplink) {
    this.background = background;
    this.holdUplink = holdUplink;
    this.bridge = bridge;
  }

  /// Sets the bridge whose NICs are watched; null for none.
  ///
  /// @param failover the number of the present failover
  void watch(@Nullable BridgeLinks at, long failover) {
    Failover next =
        at == null ? null : new Failover(failover, at.bridge().index(), at.uplink().index());
    // The first call of a record's equals takes milliseconds, which a failover does not have.
    if (wanted == null ? next == null : wanted.equals(next)) {
      return;
    }
    wanted = next;
    if (loop == null) {
      loop = new TimedLoop("reset-" + bridge, this::turn);
      loop.start();
    }
    loop.wake();
  }

  private long turn(long now) {
    long delay = background.delay();
    if (delay > 0) {
      return now + delay;
    }
    if (netlink == null) {
      netlink = new Netlink();
    }
    Netlink kernel = netlink;
    if (!finish()) {
      return now + RETRY_NANOS;
    }
    Failover failover = wanted;
    if (failover == null) {
      return now + IDLE_NANOS;
    }
    if (!failover.equals(watched)) {
      List<String> names = nicsOf(failover.bridge, kernel.links());
      nics.keySet().retainAll(names);
      names.forEach(nic -> nics.putIfAbsent(nic, new NicHangDetector()));
      watched = failover;
    }
    nics.forEach((name, detector) ->
        kernel.link(name).filter(Link::up).ifPresent(nic -> check(kernel, nic, detector, now)));
    return now + POLL_NANOS;
  }

  /// The names of the NICs that may be reset for a bridge.
  static List<String> nicsOf(int bridge, List<Link> all) {
    return all.stream()
        .filter(link -> link.index() == bridge)
        .map(link -> Uplinks.layers(link, all))
        .flatMap(layers -> all.stream().filter(link -> layers.contains(link.index())))
        .filter(link -> NIC_KINDS.contains(link.kind()) && Uplinks.physical(link))
        .map(Link::name)
        .toList();
  }

  private void check(Netlink kernel, Link nic, NicHangDetector detector, long now) {
    long sent = NicBacklog.packetsSent(kernel, nic);
    if (!detector.hangs(sent, () -> NicBacklog.of(kernel, nic), now)) {
      return;
    }
    String obstacle = obstacle(kernel, nic);
    if (!obstacle.isEmpty()) {
      detector.pause(now);
      LOG.warn(
          "bridge {}: {} holds frames and sends none. It is not reset, because {}",
          bridge,
          nic.name(),
          obstacle);
    } else if (ONE_AT_A_TIME.tryAcquire()) {
      holdUplink.accept(detector.pause(now));
      LOG.warn("bridge {}: {} holds frames and sends none, so it is reset", bridge, nic.name());
      failures = 0;
      try {
        unfinished = LinkReset.begin(kernel, nic);
      } catch (LinuxException e) {
        LOG.warn("bridge {}: {}", bridge, e.getMessage());
      } finally {
        if (unfinished == null) {
          ONE_AT_A_TIME.release();
        }
      }
      finish();
    }
  }

  private static String obstacle(Netlink kernel, Link nic) {
    if (hasVirtualFunctions(nic)) {
      return "its virtual functions may still work";
    }
    return LinkReset.losesNexthops(kernel, nic) ? "that would delete nexthop objects" : "";
  }

  private static boolean hasVirtualFunctions(Link nic) {
    try {
      Path count = Path.of("/sys/class/net", nic.name(), "device", "sriov_numvfs");
      return !Files.readString(count).strip().equals("0");
    } catch (IOException _) {
      return false;
    }
  }

  /// @return false while the last reset needs another attempt
  private boolean finish() {
    LinkReset reset = unfinished;
    if (reset == null) {
      return true;
    }
    try {
      reset.finish();
    } catch (LinuxException e) {
      boolean again = !e.errorName().equals("ENODEV") && (!reset.up() || failures < REPAIRS_MAX);
      if (++failures == 1 || !again) {
        LOG.warn("bridge {}: {}{}", bridge, e.getMessage(), again ? ". It is tried again" : "");
      }
      if (again) {
        return false;
      }
    }
    unfinished = null;
    ONE_AT_A_TIME.release();
    return true;
  }

  @Override
  public void close() {
    if (loop != null) {
      loop.stop();
    }
    if (!finish()) {
      unfinished = null;
      ONE_AT_A_TIME.release();
    }
    if (netlink != null) {
      netlink.close();
    }
  }
}
