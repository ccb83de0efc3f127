package braid.daemon.bypass;

import braid.daemon.config.BridgeSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.port.Port;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether the frames of one NIC pass around its bridge. They do if the NIC watches the
/// uplink of a protected bridge, that bridge does not have `filter-borrowed`, and no running guest
/// of this node can use the NIC: its frames would share the TAP, and must pass the host's filter.
///
/// **Thread**: the control thread; [#active] any.
public final class Bypass {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// Marks the interfaces that get filters, so that these are removed if the process dies.
  public interface Marks {
    /// Marks an interface before it gets filters.
    void markFilters(Link link);

    /// Removes the filters and the mark.
    void unmarkFilters(Link link);
  }

  private final NodeThreads threads;
  private final Marks marks;
  private final BypassPort port;
  private volatile @Nullable BypassFilters filters;
  private String obstacle = "";
  private boolean guestsRun = true;
  private BypassFilters.@Nullable Links marked;

  /// One that passes all frames through the bridge until [#update].
  ///
  /// @param tap     the NIC's port
  /// @param blocked whether the bridge has blocked its uplink; asked on the worker
  public Bypass(NodeThreads threads, Marks marks, Port tap, BooleanSupplier blocked) {
    this.threads = threads;
    this.marks = marks;
    this.port = new BypassPort(tap, threads.clock(), blocked, this::changed);
  }

  private void changed() {
    BypassFilters open = filters;
    if (open != null) {
      open.wake();
    }
  }

  /// The port to use in place of the TAP's; the worker's.
  public Port port() {
    return port;
  }

  /// Whether frames pass around the bridge.
  public boolean active() {
    BypassFilters open = filters;
    return open != null && open.failure().isEmpty();
  }

  /// Tells whether any guest of this node runs; [#update] is to follow.
  public void guestsRun(boolean any) {
    guestsRun = any;
  }

  /// Follows the configuration and the host; after each change, and once a second.
  ///
  /// @param watches the NIC watches the uplink of a bridge that is protected now
  /// @param links   all interfaces of the host
  public void update(NicSpec nic, NodeConfig config, boolean watches, List<Link> links) {
    Optional<BridgeSpec> bridge =
        Optional.ofNullable(nic.bridge())
            .flatMap(config::bridge)
            .filter(spec -> watches && !spec.filterBorrowed());
    Optional<BypassFilters.Links> found = bridge.flatMap(_ -> find(nic, links));
    if (found.isEmpty()) {
      close();
      report(nic, "");
    } else if (guestsRun && !nic.name().equals(bridge.get().nic().name())) {
      close();
      report(nic, "running guests of this node share the NIC");
    } else {
      report(nic, open(found.get()));
    }
  }

  private static Optional<BypassFilters.Links> find(NicSpec nic, List<Link> links) {
    Link bridge = named(links, nic.bridge());
    Link tap = named(links, nic.made());
    Link uplink = named(links, nic.uplink());
    if (bridge == null || tap == null || uplink == null) {
      return Optional.empty();
    }
    return tap.up() && tap.master() == bridge.index() && uplink.master() == bridge.index()
        ? Optional.of(new BypassFilters.Links(bridge, tap, uplink))
        : Optional.empty();
  }

  private static @Nullable Link named(List<Link> links, @Nullable String name) {
    return links.stream().filter(link -> link.name().equals(name)).findFirst().orElse(null);
  }

  /// @return why that failed; empty when it did not
  private String open(BypassFilters.Links links) {
    if (marked != null && !marked.same(links)) {
      close();
    }
    BypassFilters open = filters;
    if (open == null) {
      try {
        marked = links;
        marks.markFilters(links.uplink());
        marks.markFilters(links.tap());
      } catch (LinuxException e) {
        return String.valueOf(e.getMessage());
      }
      threads.run(() -> port.learn(true));
      open = new BypassFilters(threads, port, links);
      filters = open;
      open.start();
    }
    return open.failure();
  }

  private void report(NicSpec nic, String why) {
    if (!why.isEmpty() && !why.equals(obstacle)) {
      LOG.info(
          "{}: frames of other nodes pass the packet filter of {}: {}", nic, nic.bridge(), why);
    }
    obstacle = why;
  }

  /// Returns the TAP to the bridge until the next [#update]. A process that takes this node over
  /// finds no filters then, so it may be of any release.
  public void suspend() {
    BypassFilters open = filters;
    if (open != null) {
      filters = null;
      open.close();
    }
  }

  /// Restores the interfaces.
  public void close() {
    suspend();
    BypassFilters.Links links = marked;
    if (links != null) {
      marked = null;
      threads.run(() -> port.learn(false));
      marks.unmarkFilters(links.tap());
      marks.unmarkFilters(links.uplink());
    }
  }
}
