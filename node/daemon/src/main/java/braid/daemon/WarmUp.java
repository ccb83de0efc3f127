package braid.daemon;

import braid.control.Json;
import braid.control.health.Resources;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.warmup.GuestRehearsal;
import braid.port.thread.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [GuestRehearsal] in parallel with the start of a node. That takes as long as reading the
/// configuration and looking at the host together, so it is best begun before either ([#early]).
///
/// **Thread**: control threads.
public final class WarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.rehearsal");
  private static final AtomicReference<@Nullable WarmUp> EARLY = new AtomicReference<>();

  /// This process has rehearsed for a cluster.
  private static final AtomicBoolean CLUSTERED = new AtomicBoolean();

  private final CountDownLatch over = new CountDownLatch(1);
  private volatile boolean enough;

  private WarmUp() {}

  /// Begins for a node that this process will probably start. End it with [#unneeded].
  public static void early() {
    // One processor gains nothing by it, and the node may turn out not to need it.
    if (Runtime.getRuntime().availableProcessors() > 1) {
      EARLY.set(begun());
    }
  }

  /// Ends what [#early] began, if no node has taken it.
  public static void unneeded() {
    WarmUp left = EARLY.getAndSet(null);
    if (left != null) {
      left.close();
    }
  }

  /// Begins, unless [#early] has.
  ///
  /// Other nodes use the NICs of a node with a fabric a second after it is ready. So it also does
  /// now what it would otherwise first do under their traffic: frames cross a switch into the
  /// kernel, and it looks at its resources and writes JSON. Each loads up to hundreds of classes,
  /// and no frame moves during the collections that follow.
  static WarmUp begin(NodeConfig config) {
    WarmUp early = EARLY.getAndSet(null);
    // A front-end serves no vhost-user session, and its guest has no network until it has started.
    boolean needed =
        config.frontEnd() == null || config.guests().stream().anyMatch(GuestSpec::vhost);
    WarmUp first = early != null ? early : needed ? begun() : begun(_ -> {});
    first.enough = !needed;
    if (config.fabric() == null || CLUSTERED.getAndSet(true)) {
      return first;
    }
    return begun(enough -> {
      first.await();
      if (!enough.getAsBoolean()) {
        GuestRehearsal.whole();
        Json.parse(Json.line(Json.of(Resources.judge())));
      }
    });
  }

  private static WarmUp begun() {
    return begun(GuestRehearsal::run);
  }

  /// @param work gets what tells it to end early
  private static WarmUp begun(Consumer<BooleanSupplier> work) {
    WarmUp begun = new WarmUp();
    Threads.daemon("braid-warm-up", () -> begun.perform(work)).start();
    return begun;
  }

  private void perform(Consumer<BooleanSupplier> work) {
    try {
      work.accept(() -> enough);
    } finally {
      over.countDown();
    }
  }

  /// Waits until it is complete.
  void await() {
    try {
      over.await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      LOG.warn("the first guest will wait longer than others: the start was interrupted");
    }
  }

  /// Ends it, early if necessary: when this returns nothing of it is left.
  @Override
  public void close() {
    enough = true;
    await();
  }
}
