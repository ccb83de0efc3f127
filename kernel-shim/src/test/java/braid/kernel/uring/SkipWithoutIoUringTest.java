package braid.kernel.uring;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.LinuxException;
import braid.kernel.jextract.Sys;
import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Only a true refusal of io_uring skips a test, and it does so in every module.
class SkipWithoutIoUringTest {
  /// Prints whether a refusal is excused, and whether another failure is.
  static final class Probe {
    public static void main(String[] arguments) {
      var refusal = new LinuxException("io_uring_setup", Sys.EPERM(), "make an io_uring");
      System.out.println(SkipWithoutIoUring.excuses(new IllegalStateException("no node", refusal)));
      System.out.println(
          SkipWithoutIoUring.excuses(new AssertionError("io_uring has no free slot")));
    }
  }

  @Tag("real")
  @ParameterizedTest
  @CsvSource({
    "../dev.d/without-io-uring, false, true",
    "../dev.d/without-io-uring --errno 38, false, true", // ENOSYS
    "../dev.d/without-io-uring --errno 12, false, false", // ENOMEM
    "../dev.d/without-io-uring, true, false",
    "env, false, false"
  })
  void aRefusalIsExcusedOnlyWhereIoUringIsRefusedAndNotRequired(
      String wrapper, boolean required, String excused) throws Exception {
    List<String> command = new ArrayList<>(List.of(wrapper.split(" ")));
    command.addAll(
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-Dbraid.requireIoUring=" + required,
            "-cp",
            System.getProperty("java.class.path"),
            Probe.class.getName()));

    Process probe = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(probe.inputReader().readAllLines()).endsWith(excused, "false");
    assertThat(probe.waitFor()).isZero();
  }

  @Test
  void everyModuleThatDependsOnThisOneHasItsTestJar() throws IOException {
    String dependency = "<dependency><groupId>braid</groupId><artifactId>kernel-shim</artifactId>";
    List<String> poms = new ArrayList<>();
    for (Path module : Checkout.modules()) {
      poms.add(Files.readString(module.resolve("pom.xml")));
    }
    assertThat(poms)
        .filteredOn(pom -> pom.contains(dependency))
        .isNotEmpty()
        .allSatisfy(pom -> assertThat(pom).containsPattern(dependency + ".*test-jar"));
  }
}
