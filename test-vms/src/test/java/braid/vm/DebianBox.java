package braid.vm;

import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A Debian that systemd has booted in a container, with the network of a namespace. What is
/// written there is forgotten at its end.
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
    container =
        testbed.start(
            release + network.name().substring(network.name().lastIndexOf('-')),
            null,
            List.of(
                "systemd-nspawn",
                "--register=no",
                "--keep-unit",
                "--quiet",
                "--machine=" + network.name(),
                "--directory=" + GuestFiles.here().debian(release),
                "--volatile=overlay",
                "--network-namespace-path=/run/netns/" + network.name(),
                "--capability=CAP_NET_ADMIN,CAP_NET_RAW",
                "--bind=/dev/net/tun",
                "--bind-ro=" + shared.toAbsolutePath().normalize() + ":/mnt",
                "--console=pipe",
                "--boot",
                // Debian 13's systemd refuses the cgroups of older hosts otherwise.
                "SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1"));
    init =
        await()
            .atMost(BOOT)
            .until(
                this::child,
                pid -> pid != 0 && Files.exists(root(pid).resolve("run/systemd/private")));
    run("systemctl", "is-system-running", "--wait");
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
