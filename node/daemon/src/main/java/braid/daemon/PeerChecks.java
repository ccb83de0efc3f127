package braid.daemon;

import braid.control.RefusedException;
import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.HostPort;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.PathMtu;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.path.PathDiagnosis;
import braid.directory.Endpoint;
import braid.directory.MemberProbe;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.NodeAddress;
import braid.fabric.PeerClock;
import braid.pki.NodeIdentity;
import braid.pki.PkiException;
import braid.pki.Validity;
import braid.port.text.Failures;
import braid.port.thread.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Looks at what lies between this node and the others: whether their ports can be reached, how
/// large packets may be on the way, and whether the clocks agree. Asks all at once; takes a second
/// when all is well, and four otherwise.
///
/// **Thread**: any; not the worker, because it waits.
public final class PeerChecks {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /// Within this, people can tell from the times in two logs what came first.
  private static final Duration CLOCKS_AGREE = Duration.ofSeconds(1);

  private final String node;
  private final List<Callable<List<Finding>>> checks = new ArrayList<>();

  private PeerChecks(String node) {
    this.node = node;
  }

  /// What there is to say about the other nodes, sorted by their names.
  ///
  /// @param config names the directory's members
  /// @param map    names the nodes' fabric ports; empty where no node runs
  public static List<Finding> of(NodeConfig config, NicMap map) {
    PeerChecks all = new PeerChecks(config.node());
    Map<String, Endpoint> hosts = new TreeMap<>();
    DirectorySpec directory = config.directory();
    HostPort bind = config.directoryBind();
    if (directory != null && bind != null && config.fabric() != null) {
      directory.members().forEach((name, at) -> hosts.put(name, endpoint(at)));
      hosts.remove(all.node);
      all.directory(config.fabric(), endpoint(bind), Map.copyOf(hosts));
    }
    PathDiagnosis paths = new PathDiagnosis(HostNetwork.now(), PeerChecks::answers);
    FabricSpec own = config.fabric();
    HostPort listen = config.fabricListen();
    if (own != null && listen != null) {
      all.checks.add(() -> paths.leftOut(own.alsoListen(), listen.host()));
      all.checks.add(PathDiagnosis::corosync);
    }
    for (NicRecord nic : map.nics()) {
      Endpoint at = nic.fabricAddress();
      if (at != null && !nic.node().equals(all.node) && !at.equals(hosts.put(nic.node(), at))) {
        all.checks.add(() -> fabric(PeerClock.SYSTEM, nic.node(), at));
        all.paths(paths, nic, at);
      }
    }
    hosts.forEach((name, at) -> all.checks.add(() -> List.of(mtu(name + " MTU", at.host()))));
    return all.run();
  }

  private static Endpoint endpoint(HostPort at) {
    return new Endpoint(at.host(), at.port());
  }

  private void directory(FabricSpec fabric, Endpoint from, Map<String, Endpoint> members) {
    try {
      NodeIdentity identity = NodeIdentity.load(fabric.files(), node, Instant.now());
      MemberProbe probe = new MemberProbe(from, identity);
      members.forEach((name, at) -> checks.add(() -> List.of(directory(probe, name, at))));
    } catch (PkiException e) {
      String message = String.valueOf(e.getMessage());
      checks.add(() -> List.of(Finding.of("certificates", Level.FAULT, message)));
    }
  }

  private void paths(PathDiagnosis paths, NicRecord nic, Endpoint main) {
    InetSocketAddress first = main.socketAddress();
    for (NodeAddress far : nic.addresses()) {
      boolean isMain = far.socketAddress().equals(first);
      if (!isMain || nic.addresses().size() > 1) {
        checks.add(() -> List.of(paths.path(nic.node(), far, isMain, PeerChecks::mtu)));
      }
    }
  }

  private static boolean answers(InetSocketAddress at) {
    try {
      return PeerClock.SYSTEM.ask(at, PATIENCE) != null;
    } catch (IOException _) {
      return false;
    }
  }

  private List<Finding> run() {
    try (ExecutorService tasks =
        Executors.newThreadPerTaskExecutor(Threads.tasks("braid-peer-check"))) {
      List<Finding> found = new ArrayList<>();
      for (Future<List<Finding>> done : tasks.invokeAll(checks)) {
        found.addAll(done.get());
      }
      found.sort(Comparator.comparing(Finding::subject));
      return found;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RefusedException(RefusedException.Kind.FAILED, "interrupted", "Ask again.");
    }
  }

  private static Finding directory(MemberProbe probe, String node, Endpoint at) {
    String subject = node + " directory";
    String fault = probe.ask(node, at);
    return fault == null
        ? Finding.good(subject, "answers at " + at)
        : Finding.of(subject, Level.WARNING, fault);
  }

  /// About a node's fabric port, and the clock behind it.
  static List<Finding> fabric(PeerClock clock, String node, Endpoint at) {
    String subject = node + " fabric";
    try {
      PeerClock.Answer answer = clock.ask(at.socketAddress(), PATIENCE);
      return answer == null
          ? warning(
              subject,
              "what listens at " + at + " is another program, or hangs",
              "See there what it is: 'ss -ltnp sport = :" + at.port() + "'")
          : List.of(Finding.good(subject, "answers at " + at), clock(node, answer));
    } catch (SocketTimeoutException | NoRouteToHostException _) {
      return warning(
          subject,
          "nothing answers at " + at,
          "See whether that machine is up, and its firewall lets TCP port %d in"
              .formatted(at.port()));
    } catch (ConnectException e) {
      return String.valueOf(e.getMessage()).contains("refused")
          ? warning(subject, "nobody listens at " + at, "Start braid there, or see its log")
          : unreachable(subject, at, e);
    } catch (IOException e) {
      return unreachable(subject, at, e);
    }
  }

  private static List<Finding> unreachable(String subject, Endpoint at, IOException e) {
    return warning(
        subject, at + " cannot be reached: " + Failures.words(e), "See the network to it");
  }

  private static List<Finding> warning(String subject, String text, String remedy) {
    return List.of(new Finding(subject, Level.WARNING, text, remedy));
  }

  static Finding clock(String node, PeerClock.Answer answer) {
    String subject = node + " clock";
    Duration apart = answer.ahead().abs();
    Duration doubt = answer.round().dividedBy(2);
    if (apart.minus(doubt).compareTo(CLOCKS_AGREE) < 0) {
      return Finding.good(subject, "the same as here, within " + words(apart.plus(doubt)));
    }
    return new Finding(
        subject,
        Level.WARNING,
        "%s %s ours: the events of both nodes cannot be put in order%s"
            .formatted(
                words(apart),
                answer.ahead().isNegative() ? "behind" : "ahead of",
                apart.compareTo(Validity.CLOCK_DIFFERENCE) < 0
                    ? ""
                    : ", and certificates are judged wrongly"),
        "Let NTP set the clocks of both; 'timedatectl' says whether it does");
  }

  /// `3 ms`, or `2h5m7s` from a second on.
  private static String words(Duration time) {
    return time.toSeconds() == 0
        ? time.toMillis() + 1 + " ms"
        : time.truncatedTo(ChronoUnit.SECONDS).toString().substring(2).toLowerCase(Locale.ROOT);
  }

  private static Finding mtu(String subject, String host) {
    try {
      return mtu(subject, PathMtu.to(InetAddress.getByName(host)));
    } catch (IOException e) {
      return new Finding(
          subject, Level.WARNING, "no way to " + host + ": " + Failures.words(e), "See 'ip route'");
    }
  }

  static Finding mtu(String subject, PathMtu way) {
    if (way.arrives() == 0) {
      return Finding.good(subject, "cannot be told: that host, or a firewall, sends no ICMP");
    }
    if (way.arrives() == way.own()) {
      return Finding.good(subject, "packets of " + way.own() + " bytes arrive");
    }
    String narrow = "packets of %d bytes arrive, of %d not, though %s sends such";
    return way.told()
        ? new Finding(
            subject,
            Level.WARNING,
            narrow.formatted(way.arrives(), way.own(), way.link()),
            "It works, with smaller packets; for the full speed raise the MTU on the way")
        : new Finding(
            subject,
            Level.WARNING,
            narrow.formatted(way.arrives(), way.own(), way.link())
                + ", and nobody tells it: connections may hang",
            "Give both ends the same MTU, and let ICMP pass on the way; until then 'sysctl"
                + " net.ipv4.tcp_mtu_probing=1'");
  }
}
