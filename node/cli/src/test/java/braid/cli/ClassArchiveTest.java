package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.port.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The class archives of the application that `./dev build` has made.
@Tag("real")
@Tag("extended")
class ClassArchiveTest {
  private static final Path APP =
      Path.of(System.getProperty("braid.app", Checkout.file("target/app").toString()));
  private static final String BRAID = APP.resolve("bin/braid").toString();
  private static final String ARCHIVED = " source: shared objects file";

  @TempDir private Path folder;

  @Test
  void aNodeAndStatusFindTheirClassesThere() throws Exception {
    Path socket = folder.resolve("node.sock");
    Path config =
        Files.writeString(
            folder.resolve("braid.yaml"),
            """
            bonds: {all: {members: ["*"]}}
            guests: {g: {socket: g.sock, bond: all}}
            control: node.sock
            """);
    Process node = start("node", "", "unshare", "-n", BRAID, "node", "--config", config.toString());
    try {
      await().until(() -> Files.readString(folder.resolve("node.out")).contains("node is ready"));
      assertThat(run("", BRAID, "status", "--socket", socket.toString())).contains("all");
    } finally {
      node.destroy();
      node.waitFor();
    }
    assertThat(loaded("node")).contains("braid.guest.VirtioPciTransport" + ARCHIVED);
    assertThat(loaded("node")).filteredOn(line -> line.endsWith(".jar")).hasSizeLessThan(50);
    assertThat(loaded("command")).filteredOn(line -> line.endsWith(".jar")).hasSizeLessThan(20);
    assertThat(loaded("command")).noneMatch(line -> line.startsWith("braid.control.Json$Lazy"));
  }

  @Test
  void anArchiveIsIgnoredAfterAJarHasChanged() throws Exception {
    Path copy = folder.resolve("app");
    run("", "cp", "-a", APP.toString(), copy.toString());
    String version = run("", copy + "/bin/braid", "--version");
    assertThat(loaded("command")).contains(Braid.class.getName() + ARCHIVED);

    try (var jars = Files.newDirectoryStream(copy.resolve("lib"), "cli-*.jar")) {
      Files.setLastModifiedTime(jars.iterator().next(), FileTime.fromMillis(0));
    }
    assertThat(run("", copy + "/bin/braid", "--version")).isEqualTo(version);
    assertThat(loaded("command")).doesNotContain(Braid.class.getName() + ARCHIVED);
  }

  @Test
  void optionsThatDoNotSuitTheArchiveLeaveTheOutputAsItIs() throws Exception {
    String version = run("", BRAID, "-V");
    for (String options :
        List.of(
            "-Xmx256m",
            "-Xmx40g",
            "-Xshare:off",
            "-XX:-UseSerialGC -XX:+UseZGC",
            "--add-opens=java.base/java.nio=ALL-UNNAMED")) {
      assertThat(run(options, BRAID, "--version")).as(options).isEqualTo(version);
    }
  }

  private List<String> loaded(String name) throws Exception {
    return Files.readAllLines(folder.resolve(name));
  }

  private String run(String options, String... command) throws Exception {
    int code = start("command", options, command).waitFor();
    String output = Files.readString(folder.resolve("command.out"));
    assertThat(code).as(output).isZero();
    return output;
  }

  private Process start(String name, String options, String... command) throws Exception {
    ProcessBuilder process = new ProcessBuilder(command).redirectErrorStream(true);
    String log = " -Xlog:class+load:file=" + folder.resolve(name) + ":none";
    process.environment().put("BRAID_JAVA_OPTIONS", options + log);
    return process.redirectOutput(folder.resolve(name + ".out").toFile()).start();
  }
}
