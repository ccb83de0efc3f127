package braid.dev;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which Maven `./dev` uses. The parts `bare` and `rootless` make the real download.
class MavenChoiceTest {
  /// Reports `VERSION`, and answers any other call with an archive like Maven's, unless `OFFLINE`.
  private static final String MAVEN =
      """
      #!/bin/bash
      [ "$2" != -v ] || exec echo "Apache Maven $VERSION"
      echo download >>"$CACHE/../downloads"
      [ -z "$OFFLINE" ] || exit 1
      [[ $* =~ apache-maven:([0-9.]+) ]] && name=apache-maven-${BASH_REMATCH[1]}
      install -D /bin/true "$name/bin/mvn"
      tar -czf "$name-bin.tar.gz" --remove-files "$name"
      """;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"3.10.0", "3.11.2", "4.0.0"})
  void aRecentMavenIsUsedAsItIs(String version) throws IOException {
    assertThat(choose("VERSION=" + version)).isEqualTo(folder + "/mvn\n");
    assertThat(folder.resolve("downloads")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.8.7", "3.9.16"})
  void anOlderMavenDownloadsItsReplacementOnce(String version) throws IOException {
    for (int run = 0; run < 2; run++) {
      assertThat(choose("VERSION=" + version).lines().toList().getLast())
          .startsWith(folder + "/cache/apache-maven-");
    }
    assertThat(folder.resolve("downloads")).hasContent("download");
  }

  @Test
  void aFailedDownloadStopsTheScriptAndIsRepeated() throws IOException {
    assertThat(choose("VERSION=3.8.7 OFFLINE=yes"))
        .contains("error: failed")
        .doesNotContain("/mvn\n");
    assertThat(choose("VERSION=3.8.7")).endsWith("/bin/mvn\n");
  }

  /// Returns the script's output, which ends with the path of the chosen program.
  private String choose(String variables) throws IOException {
    Files.setAttribute(Files.writeString(folder.resolve("mvn"), MAVEN), "unix:mode", 0755);
    String script =
        """
        export CACHE=$1/cache PATH=$1:$PATH %s
        source "$0/dev.d/base.sh"
        source "$0/dev.d/maven.sh"
        need_maven
        command -v mvn
        """
            .formatted(variables);
    var shell =
        new ProcessBuilder("bash", "-euc", script, Checkout.ROOT.toString(), folder.toString());
    try (var output = shell.redirectErrorStream(true).start().inputReader()) {
      return output.readAllAsString();
    }
  }
}
