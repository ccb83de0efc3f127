package braid.cli.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// How a repeated run stays in the network isolation of this one. It is found before the back-end
/// starts, because that may add interfaces.
///
/// @param prefix   the words before `braid` in a repeat command
/// @param complete whether the prefix is known to give the same isolation
record NetworkIsolation(List<String> prefix, boolean complete) {
  /// For a run whose frames never reach a network.
  static final NetworkIsolation UNNEEDED = new NetworkIsolation(List.of(), true);

  static final String WARNING =
      "a repeat command sends malformed frames, and needs network isolation: run it where this run was, or in 'unshare -Urn'";

  private static final Path OWN = Path.of("/proc/self/ns/net");

  /// Looks at the namespace of this process.
  ///
  /// @param starts whether the kit starts the back-end, which a new namespace then contains too
  static NetworkIsolation find(boolean starts) {
    Optional<String> name = namespaceName();
    if (name.isPresent()) {
      return new NetworkIsolation(List.of("ip", "netns", "exec", name.get()), true);
    }
    // The file has two lines of headings, and one for each interface.
    boolean onlyLoopback = read("/proc/self/net/dev").lines().count() == 3;
    // Unlike a container, unshare maps a single user.
    boolean singleUser = read("/proc/self/uid_map").strip().matches("\\d+ +\\d+ +1");
    if (!starts || !(onlyLoopback || singleUser || differsFromInit())) {
      return new NetworkIsolation(List.of(), false);
    }
    boolean root =
        read("/proc/self/status").lines().anyMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
    String options = !root ? "-Ucn" : singleUser ? "-Urn" : "-n";
    return new NetworkIsolation(List.of("unshare", options), onlyLoopback);
  }

  private static Optional<String> namespaceName() {
    try (Stream<Path> named = Files.list(Path.of("/run/netns"))) {
      return named
          .filter(NetworkIsolation::isOwn)
          .map(path -> String.valueOf(path.getFileName()))
          .findFirst();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static boolean isOwn(Path namespace) {
    try {
      return Files.isSameFile(OWN, namespace);
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean differsFromInit() {
    try {
      return !Files.isSameFile(OWN, Path.of("/proc/1/ns/net"));
    } catch (IOException _) {
      return false; // Only root may look there.
    }
  }

  private static String read(String file) {
    try {
      return Files.readString(Path.of(file));
    } catch (IOException _) {
      return "";
    }
  }
}
