package braid.daemon;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.NodeView;
import braid.daemon.config.NodeYaml;
import braid.daemon.runtime.PrivateFolder;
import braid.daemon.warmup.MutedLogger;
import braid.pki.Certificates;
import braid.pki.Identity;
import braid.pki.PemFiles;
import braid.pki.Validity;
import braid.port.pipe.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Level;

/// Nodes of a cluster in one process, for a moment, on the loopback interface: each reads its file,
/// checks it, joins the directory, opens its fabric and answers an operator, as `braid node` does.
/// They have no NICs, which would need root and change the host's interfaces.
///
/// Only `braid rehearse` runs this, to train the archive of loaded classes (`braid --train`). Then
/// the classes that a node of a cluster loads at its start are mapped from a file, and need not be
/// parsed and verified.
///
/// **Thread**: the caller's.
public final class ClusterRehearsal {
  private final Path folder;

  private ClusterRehearsal(Path folder) {
    this.folder = folder;
  }

  /// Goes through it once for each kind of directory.
  ///
  /// @throws IOException when the folder or a port of the loopback interface is not available
  public static void run() throws IOException {
    run(_ -> {});
  }

  /// The same, and calls `client` once with the control socket of a node that runs meanwhile.
  public static void run(Consumer<Path> client) throws IOException {
    // Nodes without NICs log many warnings, which are irrelevant here.
    try (MutedLogger _ = MutedLogger.of("braid", Level.OFF);
        MutedLogger _ = MutedLogger.of("braid.rehearsal", Level.WARNING)) {
      perform(client);
    }
  }

  private static void perform(Consumer<Path> client) throws IOException {
    try (PrivateFolder folder = PrivateFolder.open()) {
      ClusterRehearsal rehearsal = new ClusterRehearsal(folder.path());
      rehearsal.certificates();
      try (Node _ = rehearsal.start("a", "{kind: file, path: map}");
          ControlClient operator = ControlClient.connect(folder.path().resolve("a.control"))) {
        Json.read(NodeView.Status.class, operator.ask("status", Json.object()));
      }
      int first = LoopbackPorts.reserve();
      int second = LoopbackPorts.reserve();
      String directory =
          "{kind: jgroups, raft: log-%s, bind: \"127.0.0.1:%d\", members:"
              + (" {a: \"127.0.0.1:" + first + "\", b: \"127.0.0.1:" + second + "\"}}");
      try (Node a = rehearsal.start("a", directory.formatted("a", first));
          Node b = rehearsal.start("b", directory.formatted("b", second))) {
        a.status();
        b.nics();
        client.accept(folder.path().resolve("a.control"));
      }
    }
  }

  private void certificates() {
    SecureRandom random = new SecureRandom();
    Instant now = Instant.now();
    Identity authority = Certificates.authority("rehearsal", Validity.days(now, 2), random);
    Validity validity = Validity.days(now, 1);
    PemFiles.write(folder, PemFiles.AUTHORITY, authority, false);
    for (String node : List.of("a", "b")) {
      PemFiles.write(folder, node, Certificates.issue(authority, node, validity, random), false);
    }
  }

  private Node start(String name, String directory) throws IOException {
    Path file = folder.resolve(name + ".yaml");
    Files.writeString(
        file,
        """
        node: NAME
        bonds:
          all: {members: ["*"]}
        guests:
          vm-NAME: {socket: vm-NAME.sock, bond: all}
        fabric: {listen: "127.0.0.1:0", ca: ca.pem, cert: NAME.pem, key: NAME.key}
        directory: DIRECTORY
        control: NAME.control
        metrics: "127.0.0.1:0"
        """
            .replace("NAME", name)
            .replace("DIRECTORY", directory));
    return Node.start(NodeYaml.located(file), new Node.Source(file.toString(), null), () -> {});
  }
}
