package braid.vm;

import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A Debian that systemd has booted in a container, with the network of a namespace. What is
/// written there is forgotten at its end, unless it has a disk.
final class DebianBox implements AutoCloseable {
  private static final Duration BOOT = Duration.ofMinutes(1);
  private static final Duration END = Duration.ofSeconds(10);

  /// An installation trains for a quarter of a minute, and only when nothing else wants to run.
  private static final Duration COMMAND = Duration.ofMinutes(5);

  private final Child container;
  private final long init;

  /// Boots one.
  ///
  /// @param release `bookworm` or `trixie`
  /// @param shared  a directory of this machine, to be read at `/mnt`
  DebianBox(Testbed testbed, String release, Namespace network, Path shared) {
    this(
        testbed,
        release,
        List.of(
            "systemd-nspawn",
            "--directory=" + GuestFiles.here().debian(release),
            "--volatile=overlay"),
        network,
        shared);
    run("systemctl", "is-system-running", "--wait");
  }

  /// Starts the boot of a file system's image, which keeps what is written, and does not wait for
  /// its end.
  static DebianBox startFrom(Path disk, Testbed testbed, Namespace network, Path shared) {
    // The option --image would need udev on this machine. The variable gives the container a /sys
    // with its own interfaces, and lets it write their sysctls.
    String script =
        """
        mount -o loop "$0" /mnt
        SYSTEMD_NSPAWN_API_VFS_WRITABLE=network exec systemd-nspawn --directory=/mnt "$@"
        """;
    List<String> start = List.of("unshare", "-m", "sh", "-ec", script, disk.toString());
    return new DebianBox(testbed, "disk", start, network, shared);
  }

  /// @param start a command that takes further options of systemd-nspawn
  private DebianBox(
      Testbed testbed, String name, List<String> start, Namespace network, Path shared) {
    List<String> command = new ArrayList<>(start);
    command.addAll(
        List.of(
            "--register=no",
            "--keep-unit",
            "--quiet",
            "--machine=" + network.name(),
            "--network-namespace-path=/run/netns/" + network.name(),
            "--capability=CAP_NET_ADMIN,CAP_NET_RAW",
            // The container's own filter would hide what a unit allows.
            "--system-call-filter=futex_wake bpf",
            "--bind=/dev/net/tun",
            "--bind-ro=" + shared.toAbsolutePath().normalize() + ":/mnt",
            "--console=pipe",
            "--boot",
            // Debian 13's systemd refuses the cgroups of older hosts otherwise.
            "SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1"));
    container =
        testbed.start(
            name + network.name().substring(network.name().lastIndexOf('-')), null, command);
    init =
        await()
            .atMost(BOOT)
            .until(
                this::child,
                pid -> pid != 0 && Files.exists(root(pid).resolve("run/systemd/private")));
  }

  private long child() {
    return ProcessHandle.of(container.pid()).stream()
        .flatMap(ProcessHandle::children)
        .mapToLong(ProcessHandle::pid)
        .findFirst()
        .orElse(0);
  }

  private static Path root(long init) {
    return Path.of("/proc", Long.toString(init), "root");
  }

  /// A file in it, as this machine sees it.
  Path file(String path) {
    return root(init).resolve(path.substring(1));
  }

  /// Runs a command in it to its end.
  ///
  /// @return what it printed
  String run(String... command) {
    List<String> whole =
        new ArrayList<>(
            List.of(
                "nsenter",
                "--all",
                "--target=" + init,
                "env",
                "-i",
                "PATH=/usr/sbin:/usr/bin",
                "LANG=C.UTF-8"));
    whole.addAll(List.of(command));
    return Testbed.run(whole, COMMAND);
  }

  /// Runs a script in it to its end.
  String shell(String script) {
    return run("bash", "-ec", script);
  }

  @Override
  public void close() {
    // SIGTERM asks its systemd to halt.
    container.stop(END);
  }
}
