package braid.daemon.nic.uplink;

import braid.daemon.config.ConfigException;
import braid.daemon.config.DidYouMean;
import braid.daemon.config.MacAddresses;
import braid.daemon.config.NicSpec;
import braid.daemon.host.HostCleanup;
import braid.daemon.host.HostLock;
import braid.daemon.host.HostMark;
import braid.daemon.host.HostView;
import braid.daemon.host.StaleChanges;
import braid.daemon.nic.bypass.Bypass;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.filter.BridgeBypass;
import braid.kernel.filter.Redirect;
import braid.kernel.net.AddressMove;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.kernel.process.HeldName;
import braid.port.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects NICs with the host's interfaces, and restores the host when they are no longer needed:
/// TAPs and uplinks in bridges, macvtaps, and interfaces that are used directly.
///
/// **What is changed is marked** ([HostMark]) on the interface itself, before it is changed. So a
/// NIC that is removed, a node that ends and one that was killed are cleaned up in the same way:
/// read the marks ([StaleChanges]) and undo changes that no node needs ([HostCleanup]). This is done
/// before each change, so that leftovers of a dead node do not disturb a living one.
///
/// **Loops** are searched for before an uplink joins others in a bridge, and afterwards
/// ([LoopWatch]). An uplink that makes one stays out of its bridge, and is tried again later.
///
/// **Thread**: the control thread; [#loop] and [#stranded] any.
public final class NicInterfaces implements AutoCloseable, Bypass.Marks {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final Path SYSFS = Path.of("/sys/class/net");
  private static final int IFF_PERSIST = 0x0800;

  /// First byte of a TAP's address, the highest that unicast has, and the others.
  private static final long HIGH = 0xfeL << 40;

  private static final long LOW = (1L << 40) - 1;
  private static final long AGAIN_NANOS = 30_000_000_000L;

  /// Where indexes of macvtaps are drawn from: the device file is named after the index, and all
  /// network namespaces share /dev.
  private static final int INDEX_MIN = 1 << 24;

  private static final int INDEX_MAX = 1 << 29;

  private final Netlink netlink = new Netlink();
  private final String node;
  private final String process = Long.toString(ThreadLocalRandom.current().nextLong(1L << 40), 36);
  private final HeldName life;
  private final LoopWatch loops;

  /// The NICs in use, by name.
  private final Map<String, NicSpec> nics = new HashMap<>();

  /// Those that have another configuration now, but still use their interfaces of before.
  private final Map<String, NicSpec> former = new HashMap<>();

  /// Uplinks that are kept out of their bridges.
  private final Map<String, Loop> cut = new ConcurrentHashMap<>();

  /// How often each uplink made a loop.
  private final Map<String, Long> broken = new ConcurrentHashMap<>();

  /// Addresses that came to uplinks after they had joined their bridges.
  private volatile Map<String, String> stranded = Map.of();

  private boolean keepsRedirects;

  /// Why an uplink is kept out of its bridge.
  ///
  /// @param bridge  its name
  /// @param out     it is out; otherwise another program put it there, and it stays
  /// @param severed nothing else connects that bridge to a network
  /// @param again   when to try again, of [System#nanoTime]
  public record Loop(String bridge, boolean out, boolean severed, long again) {}

  /// Takes back what dead nodes left on this host.
  ///
  /// @param node           name of this node, for the marks
  /// @param keepsRedirects their redirects stay until [#removeRedirects]
  public NicInterfaces(NodeThreads threads, String node, boolean keepsRedirects) {
    this.keepsRedirects = keepsRedirects;
    this.node = node;
    this.life =
        HeldName.hold(HostView.nameOf(process))
            .orElseThrow(() -> new IllegalStateException("two processes drew " + process));
    this.loops =
        new LoopWatch(uplink -> {
          interrupt(uplink);
          threads.later(() -> cut(uplink));
        });
    disconnect();
  }

  /// The interface with that name.
  ///
  /// @throws LinuxException when it is not there
  Link require(String networkDevice) {
    return netlink.requireLink(networkDevice);
  }

  /// All interfaces of the host.
  List<Link> links() {
    return netlink.links();
  }

  /// The interface with that name.
  Optional<Link> find(String networkDevice) {
    return netlink.link(networkDevice);
  }

  /// There is an interface of that name.
  boolean present(String networkDevice) {
    return netlink.link(networkDevice).isPresent();
  }

  // In and out

  /// Connects a NIC, and undoes earlier changes that are no longer needed. Calling it again changes
  /// nothing.
  ///
  /// A TAP is set up, with its MTU, in its bridge together with its uplink. An interface that is
  /// used directly is set up, with its macvtap; if the NIC had another configuration, the
  /// interfaces of that one stay until the next call, so that its frames can go on meanwhile.
  ///
  /// @throws ConfigException when the uplink is not there
  /// @throws LinuxException  when the kernel refuses; the NIC's interfaces are then as they were
  void connect(NicSpec nic, int mtu) {
    NicSpec before = nics.put(nic.name(), nic);
    former.remove(nic.name());
    if (before != null && !before.equals(nic) && nic.kind() != NicSpec.Kind.TAP) {
      former.put(nic.name(), before);
    }
    try (HeldName _ = HostLock.take()) {
      takeBack();
      switch (nic.kind()) {
        case TAP -> tap(nic, mtu);
        case PACKET, MACVTAP, XDP -> direct(nic);
        case VFIO, VHOST_USER -> {} // the kernel has no interface of it
      }
    } catch (LinuxException | ConfigException e) {
      putBack(nic, before);
      throw e;
    }
    watch();
  }

  private void tap(NicSpec nic, int mtu) {
    Link tap = netlink.requireLink(nic.interfaceName());
    if (persistent(tap.name())) {
      mark(tap, HostMark.Did.MTU, tap.mtu());
    } else {
      mark(tap, HostMark.Did.MADE, 0);
      long mac = tapAddress(nic, tap);
      if (tap.mac() != mac) {
        netlink.setMac(tap.index(), mac);
      }
    }
    netlink.setMtu(tap.index(), mtu);
    if (nic.bridge() == null) {
      netlink.setUp(tap.index(), true);
    } else {
      connect(nic, tap, nic.bridge());
    }
  }

  /// A bridge takes the lowest address of its ports, so a TAP joins with a higher one than the
  /// bridge has. It is the same at each start, for a bridge that has no other port.
  private long tapAddress(NicSpec nic, Link tap) {
    long usual = HIGH | (MacAddresses.of(node + "/" + nic.name()) & LOW);
    Link bridge = Optional.ofNullable(nic.bridge()).flatMap(netlink::link).orElse(null);
    if (bridge == null || bridge.mac() <= usual) {
      return usual;
    }
    if (tap.master() == bridge.index()) {
      return tap.mac();
    }
    long highest = HIGH | LOW;
    return highest - usual % Math.max(1, highest - bridge.mac());
  }

  /// Prepares an interface that is in no bridge; its MTU stays the host's affair.
  private void direct(NicSpec nic) {
    Link found = netlink.requireLink(nic.interfaceName());
    if (found.master() != 0) {
      free(found, 0);
      takeBack(); // the bridge may have been for this one only
    }
    Link link = netlink.requireLink(nic.interfaceName());
    mark(link, HostMark.Did.USED, 0);
    netlink.setUp(link.index(), true);
    String name = nic.made();
    if (name != null) {
      if (netlink.link(name).filter(there -> !own(there).isEmpty()).isEmpty()) {
        int index = ThreadLocalRandom.current().nextInt(INDEX_MIN, INDEX_MAX);
        netlink.createMacvtap(name, index, link.index());
      }
      Link macvtap = netlink.requireLink(name);
      mark(macvtap, HostMark.Did.MADE, 0);
      netlink.setUp(macvtap.index(), true);
    }
  }

  private void connect(NicSpec nic, Link tap, String name) {
    String uplink = managedUplink(nic);
    if (uplink != null && netlink.link(uplink).isEmpty()) {
      throw new ConfigException(
          nic.toString(),
          "there is no interface '" + uplink + "' to be its uplink",
          DidYouMean.didYouMean(uplink, netlink.links().stream().map(Link::name).toList()));
    }
    boolean fresh = !nic.auto() && netlink.createBridge(name);
    Link bridge = netlink.requireLink(name);
    mark(bridge, fresh ? HostMark.Did.MADE : HostMark.Did.USED, 0);
    netlink.setUp(bridge.index(), true);
    free(tap, bridge.index());
    mark(tap, HostMark.Did.PORT, bridge.index());
    netlink.join(tap.name(), name);
    if (uplink != null) {
      join(nic, netlink.requireLink(uplink), bridge, fresh);
    }
  }

  /// The bridge that `auto` has found is the host's: only the TAP is ours to put into it.
  private static @Nullable String managedUplink(NicSpec nic) {
    return nic.auto() ? null : nic.uplink();
  }

  /// Takes a port out of another bridge than `bridge`, if we had put it there.
  private void free(Link port, int bridge) {
    if (port.master() != 0 && port.master() != bridge) {
      StaleChanges.Undo undo = StaleChanges.undo(netlink.links(), port);
      if (undo.bridge() == null) {
        throw new ConfigException(
            port.name(),
            "it has become a port of something else",
            "Take it out ('ip link set " + ShellWord.of(port.name()) + " nomaster')");
      }
      undo(List.of(undo));
    }
  }

  private void join(NicSpec nic, Link found, Link bridge, boolean fresh) {
    free(found, bridge.index());
    Link uplink = netlink.requireLink(found.name());
    if (uplink.master() == bridge.index()) {
      mark(uplink, HostMark.Did.USED, 0);
      if (cut.containsKey(uplink.name()) && !LoopWatch.meet(uplink, bridge)) {
        cut.remove(uplink.name());
      }
    } else {
      mark(uplink, HostMark.Did.PORT, bridge.index());
      netlink.setUp(uplink.index(), true);
      boolean others = others(bridge);
      if ((others || cut.containsKey(uplink.name())) && LoopWatch.meet(uplink, bridge)) {
        keepOut(uplink, bridge, !others);
        return;
      }
      if (nic.move() && fresh) {
        // Neighbours, switches and DHCP servers know the host by this address.
        netlink.setMac(bridge.index(), uplink.mac());
      }
      cut.remove(uplink.name());
      netlink.join(uplink.name(), bridge.name());
    }
    if (nic.move()) {
      mark(uplink, HostMark.Did.HOST, bridge.index());
      List<IpAddress> moved = AddressMove.move(netlink, uplink, bridge);
      if (!moved.isEmpty()) {
        LOG.info("{}: moved from {} to {}: {}", nic, uplink.name(), bridge.name(), moved);
      }
    }
  }

  /// A bridge already has another way out: a port that is not a TAP.
  private boolean others(Link bridge) {
    return netlink.links().stream()
        .anyMatch(port -> port.master() == bridge.index() && !port.kind().equals("tun"));
  }

  /// Marks an interface with the change that is about to be made, once.
  private void mark(Link link, HostMark.Did did, int detail) {
    List<HostMark> own = own(netlink.requireLink(link.name()));
    HostMark mark =
        new HostMark(did, detail, link.up() || !own.isEmpty(), process, link.index(), node);
    if (own.stream()
        .anyMatch(one ->
            one.did() == did || one.did() == HostMark.Did.MADE || did == HostMark.Did.USED)) {
      return;
    }
    netlink.addName(link.index(), mark.text());
  }

  /// It takes the place of another process's mark, whose filters are about to be replaced.
  @Override
  public void markFilters(Link link) {
    try (HeldName _ = HostLock.take()) {
      replaceFilterMarks(netlink.requireLink(link.name()));
    }
  }

  private void replaceFilterMarks(Link now) {
    List<HostMark> earlier = filterMarks(now);
    boolean ourQdisc =
        BridgeBypass.qdisc(netlink, now).isEmpty()
            || earlier.stream().anyMatch(mark -> mark.detail() == 1);
    HostMark mark =
        new HostMark(HostMark.Did.FILTER, ourQdisc ? 1 : 0, true, process, now.index(), node);
    if (!earlier.contains(mark)) {
      netlink.addName(now.index(), mark.text());
    }
    earlier.stream()
        .filter(other -> !other.equals(mark))
        .forEach(other -> netlink.removeName(now.index(), other.text()));
  }

  @Override
  public void unmarkFilters(Link link) {
    try (HeldName _ = HostLock.take()) {
      for (Link now : netlink.links()) {
        if (now.index() != link.index()) {
          continue;
        }
        List<HostMark> marks = filterMarks(now).stream().filter(own(now)::contains).toList();
        if (!marks.isEmpty()) {
          undo(List.of(new StaleChanges.Undo(now, marks, false, null, null, false, 0)));
        }
      }
    }
  }

  /// Whether the redirects of dead nodes are still in place.
  public boolean keepsRedirects() {
    return keepsRedirects;
  }

  /// Removes the redirects of dead nodes.
  public void removeRedirects() {
    keepsRedirects = false;
    disconnect();
  }

  /// Marks an interface before it gets redirects.
  public void markOffload(Link link) {
    try (HeldName _ = HostLock.take()) {
      int ourQdisc = BridgeBypass.qdisc(netlink, link).isEmpty() ? 1 : 0;
      HostMark mark =
          new HostMark(HostMark.Did.OFFLOAD, ourQdisc, true, process, link.index(), node);
      netlink.addName(link.index(), mark.text());
    }
  }

  /// Removes that mark, and the qdisc if it was added afterwards and is unused. The mark may have
  /// kept the interface from being restored when its NIC was removed, which is then done too.
  public void unmarkOffload(Link link) {
    try (HeldName _ = HostLock.take()) {
      for (Link now : netlink.links()) {
        for (HostMark mark : now.index() == link.index() ? own(now) : List.<HostMark>of()) {
          if (mark.did() == HostMark.Did.OFFLOAD) {
            if (mark.detail() == 1) {
              Redirect.removeUnusedQdisc(netlink, now);
            }
            netlink.removeName(now.index(), mark.text());
          }
        }
      }
      takeBack();
    }
  }

  private static List<HostMark> filterMarks(Link link) {
    return HostMark.of(link).stream().filter(mark -> mark.did() == HostMark.Did.FILTER).toList();
  }

  /// The marks of this process.
  private List<HostMark> own(Link link) {
    return HostMark.of(link).stream().filter(mark -> mark.process().equals(process)).toList();
  }

  /// Sets the longest payload of a NIC's TAP.
  void mtu(NicSpec nic, int mtu) {
    if (nic.kind() == NicSpec.Kind.TAP) {
      netlink.setMtu(netlink.requireLink(nic.interfaceName()).index(), mtu);
    }
  }

  /// A NIC is gone, or goes on with its configuration of before: undoes the changes that only it
  /// needed.
  public void disconnect(NicSpec nic) {
    putBack(nic, former.get(nic.name()));
  }

  private void putBack(NicSpec nic, @Nullable NicSpec before) {
    former.remove(nic.name());
    if (before == null) {
      nics.remove(nic.name());
    } else {
      nics.put(nic.name(), before);
    }
    disconnect();
  }

  private void disconnect() {
    try (HeldName _ = HostLock.take()) {
      takeBack();
    }
    watch();
  }

  private void takeBack() {
    List<Link> links = netlink.links();
    StaleChanges leftovers = StaleChanges.find(links, this::needed);
    for (StaleChanges.Undo undo : leftovers.undone()) {
      if (undo.marks().stream().noneMatch(mark -> mark.process().equals(process))) {
        LOG.info("{} of node {}, which is gone: {}", undo.link().name(), undo.nodes(), undo.text());
      }
    }
    undo(leftovers.undone());
  }

  private void undo(List<StaleChanges.Undo> undone) {
    HostCleanup.run(netlink, undone)
        .forEach((link, why) -> LOG.warn("{} stays as it is: {}", link.name(), why));
  }

  private boolean needed(Link link, HostMark mark) {
    if (!mark.process().equals(process)) {
      return (keepsRedirects && mark.did() == HostMark.Did.OFFLOAD) || HostView.living(mark);
    }
    return mark.did() == HostMark.Did.OFFLOAD
        || Stream.concat(nics.values().stream(), former.values().stream())
            .flatMap(nic -> Stream.of(nic.interfaceName(), nic.made(), nic.bridge(), nic.uplink()))
            .filter(Objects::nonNull)
            .anyMatch(name -> HostView.named(link, name));
  }

  /// A persistent TAP was there before, and stays.
  private static boolean persistent(String tap) {
    try {
      String flags = Files.readString(SYSFS.resolve(tap).resolve("tun_flags")).strip();
      return (Integer.decode(flags) & IFF_PERSIST) != 0;
    } catch (IOException | NumberFormatException e) {
      return false;
    }
  }

  // Loops

  private void watch() {
    List<Link> links = netlink.links();
    loops.watch(
        nics.values().stream()
            .map(NicInterfaces::managedUplink)
            .filter(Objects::nonNull)
            .distinct()
            .flatMap(name -> links.stream().filter(link -> HostView.named(link, name)))
            .filter(link -> link.master() != 0)
            .toList());
  }

  /// Restores an uplink. It is entered in [#cut] first, because the link monitor looks there when
  /// it sees it leave its bridge.
  private void keepOut(Link uplink, Link bridge, boolean severed) {
    Link now = netlink.requireLink(uplink.name());
    long again = System.nanoTime() + AGAIN_NANOS;
    if (cut.put(uplink.name(), new Loop(bridge.name(), ours(now), severed, again)) == null) {
      broken.merge(uplink.name(), 1L, Long::sum);
    }
    undo(List.of(StaleChanges.undo(netlink.links(), now)));
  }

  /// Ends a loop at once, a few hundred frames after it began; the control thread does the rest. An
  /// uplink that another program put there stays.
  private void interrupt(Link uplink) {
    if (ours(uplink)) {
      try (Netlink quick = new Netlink()) {
        quick.setMaster(uplink.index(), 0);
      } catch (LinuxException e) {
        LOG.warn("a loop at {} goes on: {}", uplink.name(), e.getMessage());
      }
    }
  }

  private static boolean ours(Link uplink) {
    return HostMark.of(uplink).stream().anyMatch(mark -> mark.did() == HostMark.Did.PORT);
  }

  /// Takes an uplink out of its bridge whose frames come back into it.
  private void cut(Link uplink) {
    List<Link> links = netlink.links();
    Optional<Link> bridge =
        links.stream().filter(link -> link.index() == uplink.master()).findFirst();
    boolean still =
        links.stream()
            .anyMatch(link ->
                link.index() == uplink.index()
                    && (link.master() == 0 || link.master() == uplink.master()));
    if (bridge.isPresent() && still && !cut.containsKey(uplink.name())) {
      boolean others =
          links.stream()
              .filter(port -> port.master() == uplink.master() && port.index() != uplink.index())
              .anyMatch(port -> !port.kind().equals("tun"));
      keepOut(uplink, bridge.get(), !others && ours(uplink));
      watch();
    }
  }

  /// An interface of this host changed, and may make a loop. Any thread.
  public void changed(Link link) {
    if (link.master() != 0) {
      loops.hurry();
    }
  }

  /// Why a NIC's uplink is kept out of its bridge; any thread.
  Optional<Loop> loop(NicSpec nic) {
    return nic.uplink() == null ? Optional.empty() : Optional.ofNullable(cut.get(nic.uplink()));
  }

  /// Loops that were broken; any thread.
  long broken(NicSpec nic) {
    return nic.uplink() == null ? 0 : broken.getOrDefault(nic.uplink(), 0L);
  }

  // Periodic work

  /// Puts an uplink that made a loop in again, when it is time to try.
  ///
  /// @param nic the NIC of that uplink
  void look(NicSpec nic, int mtu) {
    Loop loop = loop(nic).orElse(null);
    if (loop != null && System.nanoTime() - loop.again() > 0) {
      long again = System.nanoTime() + AGAIN_NANOS;
      cut.put(
          String.valueOf(nic.uplink()), new Loop(loop.bridge(), loop.out(), loop.severed(), again));
      connect(nic, mtu);
    }
  }

  /// Finds new addresses on uplinks in a bridge, and moves them if that is configured.
  public void addresses() {
    try {
      lookForAddresses();
    } catch (LinuxException | ConfigException e) {
      LOG.warn("addresses of uplinks: {}", e.getMessage()); // the next check is in a second
    }
  }

  private void lookForAddresses() {
    List<Link> uplinks = loops.watched();
    if (uplinks.isEmpty()) {
      stranded = Map.of();
      return;
    }
    Map<String, String> found = new HashMap<>();
    List<IpAddress> addresses = netlink.addresses();
    for (Link uplink : uplinks) {
      String own =
          addresses.stream()
              .filter(one -> one.link() == uplink.index() && one.reachable())
              .map(IpAddress::toString)
              .collect(Collectors.joining(", "));
      if (!own.isEmpty()) {
        found.put(uplink.name(), own);
      }
    }
    for (NicSpec nic : nics.values()) {
      if (nic.move() && found.remove(String.valueOf(nic.uplink())) != null) {
        join(
            nic,
            netlink.requireLink(String.valueOf(nic.uplink())),
            netlink.requireLink(String.valueOf(nic.bridge())),
            false);
      }
    }
    stranded = Map.copyOf(found);
  }

  /// Addresses at which this host cannot be reached, because a NIC's uplink is in a bridge; empty
  /// for none; any thread.
  String stranded(NicSpec nic) {
    return nic.uplink() == null ? "" : stranded.getOrDefault(nic.uplink(), "");
  }

  @Override
  public void close() {
    loops.close();
    life.close();
    netlink.close();
  }
}
