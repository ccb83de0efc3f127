package braid.daemon.guest;

import braid.daemon.config.GuestSpec;
import braid.daemon.host.Uplinks;
import braid.daemon.nic.queues.InterfaceQueues;
import braid.daemon.nic.queues.QueueDescriptors;
import braid.daemon.runtime.NodeThreads;
import braid.guest.Offloads;
import braid.guest.member.TapLink;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.net.Tap;
import braid.nic.UplinkPort;
import braid.port.Counter;
import braid.port.LinkState;
import braid.port.Port;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guest that is a TAP interface of the kernel. Its carrier and speed follow the bond or NIC
/// behind it.
///
/// A TAP that the node makes outlives the process, with its addresses and its place in a bridge,
/// and goes when the guest is removed. One that was there before stays.
///
/// **Thread**: the control thread, except where a method names another. Errors are
/// [LinuxException].
public final class KernelAttachment implements Attachment {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// Begins the altname of a TAP that a node has made.
  private static final String MADE = "braid-guest-";

  /// Begins the altname that records the MTU which a node has last configured for such a TAP.
  private static final String CONFIGURED_MTU = "braid-mtu-";

  private final NodeThreads threads;
  private final GuestSpec spec;
  private final String madeMark;
  private final long mac;
  private final InterfaceQueues queues;
  private final UplinkPort port;
  private Tap tap;
  private boolean made;
  private final TapLink shown = new TapLink();
  private Runnable linkListener = () -> {};
  private boolean held = true;
  private boolean checked;
  private boolean keepsCarrier;
  private Duration carrierDelay = Duration.ZERO;

  private volatile String obstacle = "";

  /// Opens the TAP. It has no carrier until [#follow], and is not read until [#hold] ends.
  ///
  /// @param descriptors gives those of the node that this one replaces, or one for [#storedKey]
  KernelAttachment(
      NodeThreads threads, GuestSpec spec, long mac, Function<String, Optional<Fd>> descriptors) {
    this.threads = threads;
    this.spec = spec;
    this.madeMark = MADE + spec.tap();
    this.mac = mac;
    this.tap = open(descriptors, InterfaceQueues.wanted(threads));
    this.queues = new InterfaceQueues(threads, spec.name(), tap, false);
    this.port = queues.port();
    queues.hold(true);
    threads.run(port::begin);
  }

  /// Names the descriptor of a guest's TAP in a takeover.
  public static String key(GuestSpec guest) {
    return "tap:" + guest.tap();
  }

  /// Names the descriptor of a TAP that is open already. It gets the guest's settings, and keeps
  /// its carrier until [#hold] ends.
  public static String storedKey(GuestSpec guest) {
    return "stored:" + guest.tap();
  }

  private Tap open(Function<String, Optional<Fd>> descriptors, int count) {
    Optional<Tap> inherited = QueueDescriptors.tap(key(spec), spec.tap(), descriptors);
    try (Netlink netlink = new Netlink()) {
      Optional<Link> before = findRestoringName(netlink);
      made = before.map(link -> link.altnames().contains(madeMark)).orElse(true);
      if (inherited.isPresent()) {
        return inherited.get();
      }
      Optional<Tap> stored = QueueDescriptors.tap(storedKey(spec), spec.tap(), descriptors);
      Tap opened = stored.orElseGet(() -> Tap.open(spec.tap(), count));
      try {
        if (stored.isEmpty()) {
          opened.carrier(false);
        }
        int index = netlink.requireLink(spec.tap()).index();
        if (before.isEmpty() || spec.mac() != 0) {
          netlink.setMac(index, mac);
        }
        setMtu(netlink, index, before.map(Link::altnames).orElse(List.of()));
        netlink.setUp(index, true);
        if (before.isEmpty()) {
          netlink.addName(index, madeMark);
          opened.persist(true);
        }
        return opened;
      } catch (RuntimeException e) {
        opened.queues().forEach(Tap::close);
        throw e;
      }
    }
  }

  /// Finds the TAP, and undoes a renaming of one that a node has made. netplan and cloud-init
  /// rename whichever interface has a configured MAC address, and netplan leaves it down.
  private Optional<Link> findRestoringName(Netlink netlink) {
    Optional<Link> named = netlink.link(spec.tap());
    if (named.isPresent()) {
      return named;
    }
    Optional<Link> renamed = netlink.linkByAltname(madeMark).filter(this::isRenamed);
    if (renamed.isEmpty()) {
      return renamed;
    }
    int index = renamed.get().index();
    netlink.setUp(index, false);
    netlink.rename(index, spec.tap());
    netlink.setUp(index, true);
    LOG.warn("another program renamed {} to {}; that was undone", spec.tap(), renamed.get().name());
    return netlink.link(spec.tap());
  }

  private boolean isRenamed(Link link) {
    return link.altnames().contains(madeMark) && !link.name().equals(spec.tap());
  }

  /// A TAP that a node has made keeps an MTU that was set by other means, until the configured one
  /// changes. Lowering it for a moment would lower that of its VLAN interfaces for good.
  private void setMtu(Netlink netlink, int index, List<String> altnames) {
    String mark = CONFIGURED_MTU + spec.mtu() + "-" + spec.tap();
    if (altnames.contains(mark)) {
      return;
    }
    netlink.setMtu(index, spec.mtu());
    if (made) {
      altnames.stream()
          .filter(name -> name.startsWith(CONFIGURED_MTU))
          .forEach(name -> netlink.removeName(index, name));
      netlink.addName(index, mark);
    }
  }

  /// Sets what the kernel may leave undone in the frames that it sends.
  public void offload(Offloads can) {
    shown.offload(tap, can);
  }

  /// Sets whether TCP segments are joined before they are written to the TAP.
  public void joinSegments(boolean on) {
    queues.joinSegments(on);
  }

  /// The memory in which the frames lie that the kernel sends.
  public List<MemorySegment> frames() {
    return queues.memory();
  }

  /// Restores a deleted or renamed TAP, and keeps the carrier off while its bridge has another way
  /// to the LAN: spanning tree could not see that loop.
  ///
  /// @param links all interfaces of the host
  /// @param ours  those of this node's NICs and guests
  public void follow(List<Link> links, Set<String> ours) {
    try {
      if (links.stream().anyMatch(this::isRenamed)) {
        try (Netlink netlink = new Netlink()) {
          findRestoringName(netlink);
        }
      }
      if (threads.call(port::gone)) {
        Tap next = open(_ -> Optional.empty(), queues.size());
        if (!queues.attach(next)) {
          next.close();
          obstacle = spec.tap() + " was made again with one queue. Delete it, or restart the node";
          return;
        }
        tap = next;
        shown.replaced();
      }
    } catch (LinuxException e) {
      obstacle = String.valueOf(e.getMessage());
      return;
    }
    int master =
        links.stream()
            .filter(link -> link.name().equals(spec.tap()))
            .mapToInt(Link::master)
            .findFirst()
            .orElse(0);
    boolean bridged =
        links.stream().anyMatch(link -> link.index() == master && link.kind().equals("bridge"));
    obstacle =
        links.stream()
            .filter(link -> bridged && link.master() == master && !link.name().equals(spec.tap()))
            .filter(link -> Uplinks.physical(link) || ours.contains(link.name()))
            .map(link ->
                "%s is in a bridge with %s, which would make a loop. Take one of them out, or see 'braid protect --help'"
                    .formatted(spec.tap(), link.name()))
            .findFirst()
            .orElse("");
    checked = true;
    showCarrier();
  }

  /// Whether [#follow] should be repeated even if the host does not change.
  public boolean unfinished() {
    return !checked || !obstacle.isEmpty() || threads.call(port::gone);
  }

  /// Why it has no carrier whatever the bond's is, with the remedy; empty otherwise. Any thread.
  String obstacle() {
    return obstacle;
  }

  private void showCarrier() {
    try {
      if (checked && !held && tap.fd().isOpen()) {
        shown.show(tap, keepsCarrier, obstacle.isEmpty());
      }
    } catch (LinuxException _) {
      // The interface was deleted; the next one gets the carrier.
    }
  }

  /// From now on the TAP has carrier whatever the bond's link is.
  public void keepCarrier() {
    keepsCarrier = true;
    showCarrier();
  }

  /// From now on the TAP loses its carrier only after the link has been down for so long.
  public void delayCarrierLoss(Duration delay) {
    carrierDelay = delay;
  }

  /// Leaves frames and carrier to another process, or takes them.
  public void hold(boolean on) {
    held = on;
    queues.hold(on);
    showCarrier();
  }

  /// Sets what runs after each report of the [#link()].
  public void onLink(Runnable listener) {
    linkListener = listener;
  }

  /// The link of the bond or NIC behind it, as last reported.
  public LinkState link() {
    return shown.link();
  }

  /// No frame that was read is still to be passed on.
  public boolean quiet() {
    return queues.quiet();
  }

  /// For another process to go on with; stays owned by this.
  public Tap file() {
    return tap;
  }

  /// No guest needs the TAP any more: if a node has made it, it goes with [#close].
  public void abandon() {
    try {
      if (made) {
        tap.persist(false);
      }
    } catch (LinuxException _) {
      // It was deleted already.
    }
  }

  @Override
  public Port port() {
    return port;
  }

  @Override
  public void start() {}

  @Override
  public void link(LinkState state) {
    if (shown.link(state, carrierDelay)) {
      threads.after(carrierDelay.toMillis(), this::showCarrier);
    }
    showCarrier();
    linkListener.run();
  }

  @Override
  public void reconfigure(GuestSpec next) {}

  @Override
  public long connection() {
    return 1;
  }

  @Override
  public int machine() {
    return 0;
  }

  /// The kernel queues nothing without carrier.
  @Override
  public void discard() {}

  @Override
  public List<Counter> counters() {
    return List.of();
  }

  @Override
  public String location() {
    return spec.tap();
  }

  @Override
  public void close() {
    threads.run(port::close);
    queues.retire();
  }
}
