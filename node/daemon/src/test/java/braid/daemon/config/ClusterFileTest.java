package braid.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.ClusterFile.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFileTest {
  private static final Place BETA =
      new Place(
          "beta",
          new HostPort("10.0.0.2", 7440),
          new HostPort("10.0.0.2", 7441),
          "braid",
          Map.of("alpha", new HostPort("10.0.0.1", 7441)),
          List.of("auto", "eth2", "2001:db8::2"));

  private static final String OLD =
      """
      # What this host is for
      nics:
        a0: {packet: eth0}   # the LAN
      guests:
        web: {socket: /run/braid/web.sock, nic: a0}
      """;

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void name() {
    file = folder.resolve("etc").resolve("braid.yaml");
  }

  @Test
  void aNewFileIsAWholeNode() throws IOException {
    ClusterFile blank = ClusterFile.open(file);
    assertThat(blank.blank()).isTrue();
    assertThat(blank.node()).isEmpty();
    blank.write(
        BETA,
        List.of("b0=packet:eth0", "b1=tap:brd-b1,bridge=br0,uplink=we'ird,mac=02:00:00:00:00:01"));

    NodeConfig config = NodeYaml.read(file);
    assertThat(config.node()).isEqualTo("beta");
    assertThat(config.nics())
        .containsExactly(
            NicSpec.option("b0=packet:eth0,host-access=true"),
            NicSpec.option("b1=tap:brd-b1,bridge=br0,uplink=we'ird,mac=02:00:00:00:00:01"));
    assertThat(config.guests()).singleElement().extracting(GuestSpec::name).isEqualTo("vm1");
    assertThat(config.bond("all")).isPresent();
    assertThat(config.fabricListen()).isEqualTo(BETA.fabric());
    assertThat(config.fabric().alsoListen()).isEqualTo(BETA.alsoListen());
    assertThat(config.fabric().files().certificate()).isEqualTo(file.resolveSibling("beta.pem"));
    assertThat(config.directoryBind()).isEqualTo(BETA.directory());
    assertThat(config.directory().members()).isEqualTo(BETA.members());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r--r--");
    onlyTheFileIsThere();
  }

  @Test
  void anExistingFileKeepsAllThatItHas() throws IOException {
    Files.createDirectory(file.getParent());
    Files.writeString(file, OLD);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    ClusterFile old = ClusterFile.open(file);
    assertThat(old.blank()).isFalse();
    old.check(BETA, List.of());
    assertThat(file).hasContent(OLD);
    old.write(BETA, List.of());

    assertThat(Files.readString(file)).startsWith(OLD);
    NodeConfig config = NodeYaml.read(file);
    assertThat(config.node()).isEqualTo("beta");
    assertThat(config.guests()).singleElement().extracting(GuestSpec::name).isEqualTo("web");
    assertThat(config.bond("all")).isPresent();
    assertThat(config.fabricListen()).isEqualTo(BETA.fabric());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r-----");
    onlyTheFileIsThere();
  }

  @Test
  void aFileOfCommentsIsBlankAndANameInAFileCounts() throws IOException {
    Files.createDirectory(file.getParent());
    Files.writeString(file, "# node: old\n\n---\n# nics:\n");
    ClusterFile comments = ClusterFile.open(file);
    assertThat(comments.blank()).isTrue();
    comments.write(BETA, List.of("b0=packet:eth0"));
    assertThat(Files.readString(file)).startsWith("# node: old\n");
    assertThat(NodeYaml.read(file).node()).isEqualTo("beta");

    Files.writeString(file, OLD + "node: gamma\n");
    assertThat(ClusterFile.open(file).node()).contains("gamma");
  }

  @Test
  void aFileThatHasAClusterIsRefused() throws IOException {
    ClusterFile.open(file).write(BETA, List.of("b0=packet:eth0"));
    assertThatThrownBy(() -> ClusterFile.open(file))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(
            file + ": this host is in a cluster already ('fabric' is there). To");
  }

  @Test
  void whatDoesNotFitLeavesTheFileAsItWas() throws IOException {
    Files.createDirectory(file.getParent());
    String flow = "{nics: {a0: {packet: eth0}}, guests: {web: {socket: /run/w.sock, nic: a0}}}\n";
    Files.writeString(file, flow);
    ClusterFile old = ClusterFile.open(file);
    assertThatThrownBy(() -> old.check(BETA, List.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(file + ": the cluster's keys do not fit at its end (it:")
        .hasMessageContaining("Begin each top-level key at the start of a line");
    assertThat(file).hasContent(flow);
    onlyTheFileIsThere();
  }

  @Test
  void aPlaceWhereNothingCanBeWrittenIsTold() throws IOException {
    Files.writeString(file.getParent(), "a file where the folder should be");
    assertThatThrownBy(() -> ClusterFile.open(file).check(BETA, List.of("b0=packet:eth0")))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(file + ": cannot be written: ")
        .hasMessageContaining("--config");
  }

  private void onlyTheFileIsThere() throws IOException {
    try (var files = Files.list(file.getParent())) {
      assertThat(files).containsExactly(file);
    }
  }
}
