package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where io_uring is forbidden, commands end with 2, after which systemd does not start them again.
@Tag("real")
class NoIoUringTest {
  private static final String FORBID = Checkout.file("dev.d/without-io-uring").toString();

  @ParameterizedTest
  @CsvSource({
    "1, node --config node.yaml, /etc/sysctl.d/",
    "38, node --config node.yaml --takeover, Linux 6.1",
    "1, config check node.yaml, /etc/sysctl.d/",
    "1, guest enable --dry-run, /etc/sysctl.d/"
  })
  void theRemedyOutlastsAReboot(String errno, String arguments, String remedy, @TempDir Path folder)
      throws Exception {
    Files.writeString(
        folder.resolve("node.yaml"), "nics: {a0: {tap: brd-a0}}\ncontrol: node.sock\n");
    List<String> command =
        new ArrayList<>(List.of("timeout", "60", "unshare", "--net", FORBID, "--errno", errno));
    command.addAll(BraidJvm.command(List.of(), arguments.split(" ")));

    Process braid =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true).start();

    assertThat(braid.inputReader().readAllAsString()).contains("io_uring", remedy);
    assertThat(braid.waitFor()).isEqualTo(2);
  }
}
