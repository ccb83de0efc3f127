package braid.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `braid conformance`: the kit, for anybody's device and anybody's driver.
@Command(
    name = "conformance",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Judges how devices and drivers keep to the rules of virtio-net and vhost-user.",
    subcommands = {
      ConformanceDevice.class,
      ConformanceDriver.class,
      ConformanceFuzz.class,
      ConformanceExplain.class,
      HelpCommand.class
    },
    footer = {
      "",
      "Example:",
      "  braid conformance device --socket a.sock --start './my-backend a.sock'",
      "  braid conformance driver --kernel bzImage --initrd initrd",
      "  braid conformance explain 2.7.7.2-3"
    })
final class ConformanceCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  ConformanceCommand() {}

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(
          spec.commandLine(), "Missing command: device, driver, fuzz or explain");
    }
  }
}
