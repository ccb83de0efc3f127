package braid.cli.operator;

import braid.cli.libvirt.StartCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `braid check-domain`, which libvirt's hook runs before an attached domain starts.
@Command(
    name = "check-domain",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = "Checks that the node can serve the attached domain on the standard input.",
    footer = {"", "Example:", "  braid check-domain /run/braid-libvirt/UUID"})
public final class CheckDomainCommand implements Callable<Integer> {
  /// Longer XML is cut, and then refused as unreadable.
  private static final int XML_BYTES_MAX = 16 << 20;

  @Parameters(paramLabel = "FILE", description = "Tells the node of the domain.")
  private Path file = Path.of("");

  /// Made by picocli.
  public CheckDomainCommand() {}

  @Override
  public Integer call() throws IOException {
    String xml = new String(System.in.readNBytes(XML_BYTES_MAX), StandardCharsets.UTF_8);
    new StartCheck(xml, file).run();
    return 0;
  }
}
