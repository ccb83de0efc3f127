package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `workers: auto` in the configuration and in the launcher.
class AutoWorkersTest {
  @TempDir Path home;

  @Test
  void theConfigurationTakesIt() throws IOException {
    Path file =
        Files.writeString(
            home.resolve("braid.yaml"), "node: a\nworkers: AUTO\nnics: {a0: {tap: brd-a0}}\n");

    assertThat(NodeYaml.located(file).config().workers())
        .isEqualTo(NodeConfig.autoWorkers())
        .isBetween(1, 8);
  }

  @ParameterizedTest
  @CsvSource({"0", "65", "automatic"})
  void theErrorForAnotherValueNamesIt(String value) throws IOException {
    Path file =
        Files.writeString(
            home.resolve("braid.yaml"), "node: a\nnics: {a0: {tap: brd-a0}}\nworkers: " + value);

    assertThatThrownBy(() -> NodeYaml.located(file).config())
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("Give a whole number from 1 to 64, or auto");
  }

  @ParameterizedTest
  @CsvSource({"1, 96", "3, 96", "8, 192", "64, 320"})
  void theLauncherSizesTheHeap(int processors, int mebibytes) throws IOException {
    Path bin = Files.createDirectory(home.resolve("bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"");
    Files.createSymbolicLink(bin.resolve("java"), Path.of("/bin/echo"));
    String script =
        "nproc() { echo %d; }; BRAID_JAVA=$PWD; set -- node; . \"$0\"".formatted(processors);

    Process launcher =
        new ProcessBuilder("sh", "-c", script, Checkout.file("dev.d/braid").toString())
            .directory(home.toFile())
            .start();

    assertThat(launcher.inputReader().readLine()).contains(" -Xmx" + mebibytes + "m ");
  }
}
