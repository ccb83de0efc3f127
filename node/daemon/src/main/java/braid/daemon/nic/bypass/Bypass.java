package braid.daemon.nic.bypass;

import braid.daemon.config.BridgeSpec;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.nic.hostpath.HostPath;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.port.Port;
import braid.ssi.vswitch.PortHooks;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether the borrowed frames of one NIC pass around its bridge. They do if the NIC
/// watches the uplink of a protected bridge that does not have `filter-borrowed`, or if `auto` has
/// put it into a bridge of a host that lends. While a guest of this node runs they cannot use the TAP
/// for that, because the guest's frames must pass the host's filter. Only the uplink of a protected
/// bridge gets tc filters.
///
/// **Thread**: the control thread; the methods that only ask, any.
public final class Bypass {
  /// The zone of other nodes' ports in the NIC's switch.
  public static final byte BORROWED_ZONE = PortHooks.FIRST_ZONE + 1;

  static final byte LOCAL_ZONE = PortHooks.FIRST_ZONE;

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
  private volatile List<String> toAccept = List.of();
  private boolean enabled;
  private boolean starting = true;
  private String markFailure = "";
  private boolean guestsRun = true;

  /// Guests of this node can use the NIC, because it is not a protected bridge's own.
  private volatile boolean forGuests;

  private BypassFilters.@Nullable Links used;
  private boolean marked;

  /// One that passes all frames through the bridge until [#update].
  ///
  /// @param tap     the NIC's port
  /// @param blocked whether the bridge has blocked its uplink; asked on the worker
  public Bypass(NodeThreads threads, Marks marks, HostPath tap, BooleanSupplier blocked) {
    this.threads = threads;
    this.marks = marks;
    this.port =
        new BypassPort(
            new ZonePort(tap, tap::charge), tap.hub(), threads.clock(), blocked, this::changed);
    port.guestsSend(() -> forGuests && threads.addresses().anyGuestReady());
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

  /// Whether the TAP's frames pass around the bridge.
  public boolean active() {
    BypassFilters open = filters;
    return open != null && open.filtered();
  }

  /// Whether the bridge would flood borrowed frames to its guests, and the operator has not accepted
  /// that. The NIC must not be lent then.
  public boolean floods() {
    BypassFilters open = filters;
    return open != null && open.floods() && !toAccept.isEmpty();
  }

  /// The value of the bridge's key `accept` with which the NIC is lent although it [#floods]; empty
  /// if the key allows that already.
  public List<String> toAccept() {
    return toAccept;
  }

  /// Why borrowed frames do not reach this host and its guests; empty when nothing is known.
  public String failure() {
    BypassFilters open = filters;
    return open == null ? "" : open.failure();
  }

  /// Tells whether any guest of this node runs; [#update] is to follow.
  public void guestsRun(boolean any) {
    guestsRun = any;
    starting = false;
  }

  /// Follows the configuration and the host; after each change, and once a second.
  ///
  /// @param watches the NIC watches the uplink of a bridge that is protected now
  /// @param links   all interfaces of the host
  public void update(NicSpec nic, NodeConfig config, boolean watches, List<Link> links) {
    Optional<BridgeSpec> bridge = Optional.ofNullable(nic.bridge()).flatMap(config::bridge);
    boolean isProtected = bridge.isPresent() && (watches || starting);
    boolean joined = nic.auto() && nic.bridge() != null && config.fabricListen() != null;
    if (bridge.filter(BridgeSpec::filterBorrowed).isPresent() || !(isProtected || joined)) {
      close();
      return;
    }
    enable(true);
    List<String> accepted = bridge.map(BridgeSpec::accepted).orElse(List.of());
    String difference = "learning/" + nic.uplink();
    toAccept =
        accepted.contains(difference)
            ? List.of()
            : Stream.concat(accepted.stream(), Stream.of(difference)).toList();
    forGuests = bridge.filter(spec -> nic.name().equals(spec.nic().name())).isEmpty();
    find(nic, links)
        .filter(_ -> watches || !isProtected)
        .ifPresentOrElse(found -> open(found, isProtected, guestsRun && forGuests), this::restore);
  }

  private void enable(boolean on) {
    if (on != enabled) {
      enabled = on;
      threads.run(() -> port.enable(on));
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

  private void open(BypassFilters.Links links, boolean isProtected, boolean shared) {
    if (used != null && (!used.same(links) || (marked && !isProtected))) {
      restore();
    }
    used = links;
    BypassFilters open = filters;
    if (isProtected && (open == null || !marked || !markFailure.isEmpty())) {
      mark(links);
    }
    String ruledOut =
        !isProtected
            ? "the bridge is not protected"
            : shared ? "guests of this node share the NIC" : markFailure;
    if (open == null) {
      open = new BypassFilters(threads, port, links, ruledOut);
      filters = open;
      open.start();
    } else {
      open.ruleOut(ruledOut);
    }
  }

  private void mark(BypassFilters.Links links) {
    try {
      marked = true;
      marks.markFilters(links.uplink());
      marks.markFilters(links.tap());
      markFailure = "";
    } catch (LinuxException e) {
      markFailure = String.valueOf(e.getMessage());
    }
  }

  /// Returns the TAP to the bridge until the next [#update]. A process that takes this node over
  /// installs its own filters. Borrowed frames are dropped meanwhile.
  public void suspend() {
    BypassFilters open = filters;
    if (open != null) {
      filters = null;
      open.close();
    }
  }

  /// Restores the interfaces, and passes all frames through the bridge.
  public void close() {
    suspend();
    enable(false);
    restore();
  }

  private void restore() {
    suspend();
    BypassFilters.Links links = used;
    used = null;
    if (links != null && marked) {
      marked = false;
      marks.unmarkFilters(links.tap());
      marks.unmarkFilters(links.uplink());
    }
  }
}
