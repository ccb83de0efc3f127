package braid.daemon.host;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.config.ConfigException;
import braid.daemon.host.rights.NodeRights;
import braid.daemon.host.rights.NodeRights.Capability;
import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What a node needs of this machine, and what it has: for `braid doctor`. Changes nothing.
/// **Thread**: any.
public final class HostChecks {
  /// Guests' memory that a NIC or an AF_XDP socket works with is locked.
  private static final long LOCKED_BYTES = 64L << 20;

  private static final int OPERATIONS = 16;
  private static final Pattern HUGE_PAGES = Pattern.compile("(?m)^HugePages_Free:\\s*([0-9]+)$");
  private static final String SHMEM_ENABLED = "sys/kernel/mm/transparent_hugepage/shmem_enabled";
  private static final Pattern SHARED_HUGE_PAGES =
      Pattern.compile("\\[(always|within_size|advise|force)]");

  private final Path root;

  private HostChecks(Path root) {
    this.root = root;
  }

  /// Of the machine. The rights and limits are those of the packaged service if it is installed,
  /// and otherwise this user's.
  public static List<Finding> all() {
    List<Finding> all = new ArrayList<>(List.of(ioUring()));
    Path root = Path.of("/");
    all.addAll(of(root, NodeRights.ofService().orElseGet(() -> NodeRights.ofThisProcess(root))));
    return all;
  }

  /// Those that are read from files.
  ///
  /// @param root where `proc` and `sys` are
  static List<Finding> of(Path root, NodeRights node) {
    HostChecks host = new HostChecks(root);
    return List.of(
        rights(node), lockedMemory(node), host.packetFilter(), host.iommu(), host.hugePages());
  }

  /// Refuses a machine that forbids or lacks io_uring, which no further attempt would change.
  ///
  /// @throws ConfigException with the remedy
  /// @throws LinuxException  for a failure that may pass, such as a lack of memory
  public static void requireIoUring() {
    try {
      new IoUring(OPERATIONS).close();
    } catch (LinuxException e) {
      if (List.of("EPERM", "EACCES", "ENOSYS", "EOPNOTSUPP").contains(e.errorName())) {
        throw new ConfigException("this machine", String.valueOf(e.getMessage()));
      }
      throw e;
    }
  }

  /// A fault if this process cannot use io_uring, and a warning if only the packaged services
  /// cannot.
  public static Finding ioUring() {
    try (IoUring ring = new IoUring(OPERATIONS)) {
      return ioUring(Path.of("/"), ring.avoidsIowait());
    } catch (LinuxException e) {
      // The message has the remedy.
      return new Finding(
          "io_uring", Level.FAULT, "no node can run", String.valueOf(e.getMessage()));
    }
  }

  /// For a process that can use io_uring itself.
  static Finding ioUring(Path root, boolean avoidsIowait) {
    HostChecks host = new HostChecks(root);
    if (host.text("proc/sys/kernel/io_uring_disabled").startsWith("1")
        && host.text("proc/sys/kernel/io_uring_group").startsWith("-")) {
      return new Finding(
          "io_uring",
          Level.WARNING,
          "allowed only with CAP_SYS_ADMIN, which Braid's services do not have",
          "Write kernel.io_uring_disabled=0 into /etc/sysctl.d/90-braid.conf, and run 'sysctl --system'");
    }
    return Finding.good(
        "io_uring",
        avoidsIowait
            ? "allowed"
            : "allowed; this kernel may show an idle node as iowait, which is harmless");
  }

  private static Finding rights(NodeRights node) {
    if (node.capabilities()
        .containsAll(List.of(Capability.CAP_NET_ADMIN, Capability.CAP_NET_RAW))) {
      return Finding.good("rights", node.subject() + " may use all interfaces");
    }
    return new Finding(
        "rights",
        Level.WARNING,
        node.subject() + " may not run a node",
        node.service()
            ? "Give it CAP_NET_ADMIN and CAP_NET_RAW again; 'systemctl cat braid' shows its drop-ins"
            : "Run it as root, or as the service of the Debian package does (SECURITY.md)");
  }

  private static Finding lockedMemory(NodeRights node) {
    return node.lockedBytes() >= LOCKED_BYTES
        ? Finding.good("locked memory", "as much as a NIC needs")
        : new Finding(
            "locked memory",
            Level.WARNING,
            "%d KiB, too little for NICs of the kinds 'xdp' and 'vfio'"
                .formatted(node.lockedBytes() >> 10),
            node.service()
                ? "Set LimitMEMLOCK=infinity with 'systemctl edit braid'"
                : "Raise 'ulimit -l', or LimitMEMLOCK of the service");
  }

  /// The kernel's bridge asks it only where the module br_netfilter is loaded.
  private Finding packetFilter() {
    boolean asked =
        Stream.of("iptables", "ip6tables", "arptables")
            .anyMatch(table -> text("proc/sys/net/bridge/bridge-nf-call-" + table).startsWith("1"));
    return asked
        ? new Finding(
            "bridges",
            Level.WARNING,
            "this host's packet filter sees what crosses a bridge, and may drop guests' frames",
            "Leave bridge-nf-call-iptables on: firewalls need it. Frames of other hosts pass around"
                + " a bridge that is protected; allow those of this node's guests in the FORWARD chain")
        : Finding.good("bridges", "this host's packet filter leaves them alone");
  }

  private Finding iommu() {
    try (Stream<Path> groups = Files.list(root.resolve("sys/kernel/iommu_groups"))) {
      long count = groups.count();
      if (count > 0) {
        return Finding.good("IOMMU", count + (count == 1 ? " group" : " groups") + " of devices");
      }
    } catch (IOException _) {
      // This kernel has none.
    }
    return new Finding("IOMMU", Level.OK, "off; only NICs of the kind 'vfio' need it", "");
  }

  private Finding hugePages() {
    String free = found(HUGE_PAGES, "proc/meminfo").orElse("0");
    if (!free.equals("0")) {
      return Finding.good("huge pages", free + " free");
    }
    // This costs only speed, and only for vhost-user guests, so it is no warning.
    return found(SHARED_HUGE_PAGES, SHMEM_ENABLED).isPresent()
        ? Finding.good("huge pages", "transparent, also for guests' shared memory")
        : new Finding(
            "huge pages",
            Level.OK,
            "none for shared memory, which slows large vhost-user guests",
            "Reserve some, or write 'advise' to /" + SHMEM_ENABLED);
  }

  private Optional<String> found(Pattern pattern, String file) {
    Matcher matcher = pattern.matcher(text(file));
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  private String text(String file) {
    try {
      return Files.readString(root.resolve(file));
    } catch (IOException e) {
      return "";
    }
  }
}
