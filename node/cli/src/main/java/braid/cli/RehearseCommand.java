package braid.cli;

import braid.daemon.ClusterRehearsal;
import braid.daemon.host.Rings;
import braid.daemon.warmup.GuestRehearsal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `braid rehearse`: runs the start of a node up to its first guest. The build uses it to train the
/// archive of loaded classes.
@Command(
    name = "rehearse",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = "Goes through a node's start and a guest's session without either, and ends.",
    footer = {"", "Examples:", "  braid rehearse", "  braid rehearse --guest"})
final class RehearseCommand implements Callable<Integer> {
  /// A machine only for `braid guest` may lack parts of the JDK that a node needs.
  @Option(names = "--guest", description = "Only what 'braid guest' needs.")
  private boolean guest;

  @Option(
      names = "--class-lists",
      hidden = true,
      paramLabel = "DIR",
      description = "Where to write the lists for the launcher's --train.")
  private @Nullable Path classLists;

  @Override
  public Integer call() throws IOException {
    // A build in a container has no io_uring, and a rehearsal has no VMM that could stall it.
    Rings.allowFallback();
    if (guest) {
      GuestRehearsal.run(() -> false);
    } else {
      failToStart();
      if (classLists == null) {
        ClusterRehearsal.run();
      } else {
        Training.run(classLists);
      }
    }
    return 0;
  }

  /// A start that ends in an error should be quick, too.
  private static void failToStart() {
    CommandLine node = Braid.commandLine("node");
    node.setErr(new PrintWriter(Writer.nullWriter()));
    Braid.run(
        node, new String[] {"node", "--nic", "a=tap:brd-none,uplink=none", "--guest", "g=g,nic=a"});
  }
}
