package braid.daemon.host;

import braid.daemon.config.NicSpec;
import braid.kernel.LinuxException;
import braid.kernel.net.Link;
import braid.kernel.net.XdpSocket;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// How each interface of this host could be a NIC of a node, and which way is the fastest: for
/// `braid doctor`. Changes nothing. **Thread**: any.
public final class UplinkWays {
  /// What nodes and others make themselves, on top of something that can be named instead.
  private static final Set<String> ON_TOP =
      Set.of("bridge", "tun", "macvtap", "macvlan", "dummy", "ifb");

  private static final Path TUN = Path.of("/dev/net/tun");
  private static final Path DEVICES = Path.of("/dev");

  /// The file system in which the kernel shows new devices by itself.
  private static final String KERNELS_OWN = "devtmpfs";

  /// What a kind of NIC needs of this machine or of an interface's driver, apart from what
  /// [UplinkCheck] knows.
  ///
  /// @param macvtap empty when macvtaps can be opened, else why not
  /// @param tap     the same for TAPs
  /// @param xdp     the same for an AF_XDP socket on an interface
  record Machine(String macvtap, String tap, Function<Link, String> xdp) {
    static Machine here() {
      return new Machine(macvtaps(), taps(), UplinkWays::xdp);
    }
  }

  /// One way to use an interface.
  ///
  /// @param kind    how frames get to the wire
  /// @param option  what to give `braid node` for it: `a0=packet:eth0`
  /// @param problem why it can't be, with the remedy; empty when it can
  public record Way(NicSpec.Kind kind, String option, String problem) {
    /// It can be.
    public boolean possible() {
      return problem.isEmpty();
    }
  }

  /// An interface and the ways to use it.
  ///
  /// @param name    of the interface
  /// @param carrier it is up and has a link
  /// @param ways    the fastest first
  public record Uplink(String name, boolean carrier, List<Way> ways) {
    /// The fastest way that there is.
    public Optional<Way> fastest() {
      return ways.stream().filter(Way::possible).findFirst();
    }
  }

  private final HostView host;
  private final Machine machine;

  private UplinkWays(HostView host, Machine machine) {
    this.host = host;
    this.machine = machine;
  }

  /// The interfaces of this host that lead somewhere.
  public static List<Uplink> all() {
    return of(HostView.now(), Machine.here());
  }

  static List<Uplink> of(HostView host, Machine machine) {
    UplinkWays ways = new UplinkWays(host, machine);
    List<Uplink> all = new ArrayList<>();
    for (Link link : host.links()) {
      if (!link.name().equals("lo") && !ON_TOP.contains(link.kind())) {
        all.add(new Uplink(link.name(), link.carrier(), ways.of(link, "a" + all.size())));
      }
    }
    return all;
  }

  /// In the order of what they moved between a guest and a wire (`bench uplink`); AF_XDP is last,
  /// because it cuts TCP's large frames itself.
  private List<Way> of(Link link, String nic) {
    String eth = link.name();
    String bridged = "tap:brd-%s,bridge=br-%s,uplink=%s".formatted(nic, nic, eth);
    Way tap = way(link, nic, bridged, machine.tap);
    if (!tap.possible() && !host.reached(link).isEmpty()) {
      Way moved = way(link, nic, bridged + ",addresses=move", machine.tap);
      tap = moved.possible() ? moved : tap;
    }
    return List.of(
        way(link, nic, "macvtap:" + eth, machine.macvtap),
        way(link, nic, "packet:" + eth, ""),
        tap,
        way(link, nic, "xdp:" + eth, machine.xdp.apply(link)));
  }

  private Way way(Link link, String nic, String text, String lacking) {
    String option = nic + "=" + text;
    NicSpec spec = NicSpec.option(option);
    String problem =
        UplinkCheck.check(host, spec, link, false)
            .map(no -> "an interface " + no.problem() + ". " + no.remedy())
            .orElse(lacking);
    return new Way(spec.kind(), option, problem);
  }

  private static String macvtaps() {
    try {
      return Files.getFileStore(DEVICES).type().equals(KERNELS_OWN)
          ? ""
          : "/dev is not the kernel's own here, so a new macvtap does not appear in it; outside of"
              + " this container it may";
    } catch (IOException e) {
      return "/dev cannot be looked at: " + Failures.words(e);
    }
  }

  private static String taps() {
    return Files.exists(TUN)
        ? ""
        : "there is no " + TUN + ". Load the module ('modprobe tun'), or give it to the container";
  }

  private static String xdp(Link link) {
    try {
      XdpSocket.check(link);
      return "";
    } catch (LinuxException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
