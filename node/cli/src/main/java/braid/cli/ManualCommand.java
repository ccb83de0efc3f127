package braid.cli;

import braid.control.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `braid manual`: writes the manual pages of all commands, for the package.
@Command(
    name = "manual",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = "Writes the manual pages of all commands into a directory.",
    footer = {"", "Example:", "  braid manual /usr/local/share/man/man1"})
final class ManualCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "Where to; made when absent.")
  private Path folder = Path.of(".");

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    Files.createDirectories(folder);
    if (spec != null) {
      write(spec.root());
    }
    return 0;
  }

  private void write(CommandSpec command) throws IOException {
    if (command.usageMessage().hidden() || command.name().equals("help")) {
      return;
    }
    Files.writeString(
        folder.resolve(ManPage.name(command) + ".1"),
        ManPage.of(command, "braid " + Version.number()));
    for (CommandLine each : command.subcommands().values()) {
      write(each.getCommandSpec());
    }
  }
}
