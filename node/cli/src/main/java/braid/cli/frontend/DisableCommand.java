package braid.cli.frontend;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// `braid guest disable`: undoes `braid guest enable`.
@Command(
    name = "disable",
    mixinStandardHelpOptions = true,
    description = {
      "Removes ssi0, and gives the NICs their driver and their settings back.",
      "",
      "It is safe over SSH. If you have edited /etc/braid/guest.yaml, it is kept as guest.yaml.old."
    },
    footer = {"", "Example:", "  braid guest disable"})
public final class DisableCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  public DisableCommand() {}

  @Override
  public void run() {
    EnableCommand.onThisMachine(Objects.requireNonNull(spec).commandLine()).disable();
  }
}
