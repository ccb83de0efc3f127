package braid.cli;

import braid.daemon.ClusterRehearsal;
import braid.kernel.process.ProgramRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Runs what users run, so that the launcher's `--train` learns which classes to archive. It needs
/// no privilege, and uses only its folder and the loopback interface.
///
/// A JVM loads all classes of its archive when it starts. So the commands that only ask a node have
/// a small archive of their own, and are trained in a second JVM.
final class Training {
  private static final Pattern NODE_CLASSES =
      Pattern.compile(
          "braid/(control|daemon|directory|fabric|guest|host|kernel|nic|port|ssi|virtio)/[^-]*class");
  private static final Pattern CLIENT_CLASSES =
      Pattern.compile(
          "braid/(control/NodeView|cli/operator/(Screens|Path|Status|FrontEnd|Problem|Units)).*class");

  private Training() {}

  /// Rehearses a node in this JVM, which the launcher records. Writes the class lists `node.more`,
  /// `client` and `client.more` into an empty folder.
  static void run(Path folder) throws IOException {
    Path config = folder.resolve("braid.yaml");
    Files.writeString(
        config,
        """
        node: a
        bonds: {all: {members: ["*"]}}
        guests: {vm1: {socket: /run/braid/vm1.sock, bond: all}}
        """);
    command("cluster init --address 127.0.0.1 --config", config.toString());
    ClusterRehearsal.run(socket -> recordClient(folder.resolve("client"), socket));
    ClassList.write(folder.resolve("node.more"), NODE_CLASSES);
    ClassList.write(folder.resolve("client.more"), CLIENT_CLASSES);
  }

  private static void recordClient(Path list, Path socket) {
    ProcessBuilder client =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djdk.reflect.useNativeAccessorOnly=true",
            "-XX:DumpLoadedClassList=" + list,
            "-cp",
            System.getProperty("java.class.path"),
            Training.class.getName(),
            socket.toString());
    try {
      ProgramRun run = ProgramRun.of(client, Duration.ofHours(1));
      if (run.status() != 0) {
        throw new IOException("the training of the commands failed: " + run.errors());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The second JVM. Its argument is the control socket of the rehearsal's node.
  public static void main(String[] args) {
    Braid.main(new String[] {"--version"});
    for (String words : List.of("status", "status -o json", "nics", "events")) {
      command(words + " --socket", args[0]);
    }
  }

  /// A command that fails has said why, and only leaves the archive less complete.
  private static void command(String words, String path) {
    List<String> args = new ArrayList<>(List.of(words.split(" ")));
    args.add(path);
    Braid.run(Braid.commandLine(args.getFirst()), args.toArray(String[]::new));
  }
}
