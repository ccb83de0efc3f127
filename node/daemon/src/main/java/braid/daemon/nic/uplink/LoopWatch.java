package braid.daemon.nic.uplink;

import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.LoopProbe;
import braid.kernel.process.ThreadPriority;
import braid.port.thread.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices when frames that leave by an uplink come back into its bridge: then every broadcast
/// would circulate without end. This happens when two ports of a bridge are on the same LAN, or
/// when the LAN returns an interface's own frames.
///
/// Each uplink sends a probe when an interface has changed, once a second while it receives more
/// than [#BUSY_FRAMES] a second, as it would in a loop, and every [#QUIET_ROUNDS] s otherwise. A
/// guest cannot fake a loop by returning a probe, because its port drops frames to the probes'
/// destination address.
///
/// **Thread**: one of its own, from the first uplink on, which reports loops; methods any.
final class LoopWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final long ROUND_MILLIS = 1_000;
  private static final int QUIET_ROUNDS = 10;
  private static final int BUSY_FRAMES = 1_000;
  private static final Path SYSFS = Path.of("/sys/class/net");
  private static final int TRIES = 3;
  private static final int TRY_MILLIS = 30;

  private final Consumer<Link> found;

  /// Frames that each uplink had received at the last look; this one's thread.
  private final Map<String, Long> received = new HashMap<>();

  private volatile List<Link> uplinks = List.of();
  private volatile boolean changed;
  private volatile boolean running = true;
  private @Nullable LoopProbe probe;
  private @Nullable Thread thread;

  /// @param found gets loops on this one's thread, one at a time: two uplinks that make a loop
  ///              would both be found, and removing one of them ends it
  LoopWatch(Consumer<Link> found) {
    this.found = found;
  }

  /// Watches these uplinks, each in its bridge, in place of those before.
  synchronized void watch(List<Link> next) {
    uplinks = List.copyOf(next);
    if (thread == null && !next.isEmpty() && running) {
      LoopProbe opened = open();
      if (opened != null) {
        probe = opened;
        thread = Threads.restarting("loop-watch", () -> run(opened));
        thread.start();
      }
    }
    hurry();
  }

  /// Interfaces have changed: checks at once.
  synchronized void hurry() {
    changed = true;
    if (probe != null) {
      probe.wake();
    }
  }

  /// The watched uplinks.
  List<Link> watched() {
    return uplinks;
  }

  private static @Nullable LoopProbe open() {
    try {
      return LoopProbe.open();
    } catch (LinuxException e) {
      LOG.warn("loops behind uplinks will not be noticed: {}", e.getMessage());
      return null;
    }
  }

  private void run(LoopProbe probe) {
    ThreadPriority.raise(); // the kernel is busy with the loop
    for (int turn = 0; running; turn++) {
      boolean all = changed || turn % QUIET_ROUNDS == 0;
      changed = false;
      Map<Long, Link> sent = new HashMap<>();
      for (Link uplink : uplinks) {
        long number = ThreadLocalRandom.current().nextLong();
        if ((busy(uplink.name()) || all) && probe.send(uplink, number)) {
          sent.put(number, uplink);
        }
      }
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS);
      LoopProbe.Echo echo = next(probe, end);
      while (echo != null) {
        Link uplink = sent.get(echo.number());
        if (uplink != null && back(uplink, uplink.master(), echo)) {
          sent.clear();
          found.accept(uplink);
        }
        echo = next(probe, end);
      }
    }
  }

  private boolean busy(String uplink) {
    long now;
    try {
      Path count = SYSFS.resolve(uplink).resolve("statistics/rx_packets");
      now = Long.parseLong(Files.readString(count).strip());
    } catch (IOException | NumberFormatException _) {
      return true; // cannot be told
    }
    Long before = received.put(uplink, now);
    return before == null || now - before > BUSY_FRAMES;
  }

  private static LoopProbe.@Nullable Echo next(LoopProbe probe, long end) {
    long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    return left <= 0 ? null : probe.receive((int) left);
  }

  private static boolean back(Link uplink, int bridge, LoopProbe.Echo echo) {
    return echo.source() == uplink.mac()
        && (echo.link() == bridge || echo.link() == uplink.index());
  }

  /// Tests whether an uplink that is not in a bridge yet would make a loop there.
  static boolean meet(Link uplink, Link bridge) {
    try (LoopProbe probe = open()) {
      if (probe == null) {
        return false;
      }
      long number = ThreadLocalRandom.current().nextLong();
      for (int i = 0; i < TRIES; i++) {
        probe.send(uplink, number);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TRY_MILLIS);
        LoopProbe.Echo echo = next(probe, end);
        while (echo != null) {
          if (echo.number() == number && back(uplink, bridge.index(), echo)) {
            return true;
          }
          echo = next(probe, end);
        }
      }
      return false;
    }
  }

  @Override
  public void close() {
    Thread ended;
    LoopProbe open;
    synchronized (this) {
      running = false;
      ended = thread;
      open = probe;
      probe = null;
    }
    if (ended == null || open == null) {
      return;
    }
    open.wake();
    try {
      ended.join(ROUND_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    open.close();
  }
}
