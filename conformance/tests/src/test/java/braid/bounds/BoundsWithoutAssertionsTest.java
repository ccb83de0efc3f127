package braid.bounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs [BoundsProperties] as a library user would run it: in a JVM without `-ea`.
class BoundsWithoutAssertionsTest {
  private static final String SEED = "20270103";

  @Test
  void valuesOutOfBoundsAreRefusedAndAllOthersAccepted(@TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                BoundsProperties.class.getName(),
                SEED)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(java.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      java.destroyForcibly();
    }
    assertThat(Files.readString(output))
        .contains("assertions: false")
        .doesNotContain("violated")
        .contains("all properties hold");
    assertThat(java.exitValue()).isZero();
  }
}
