package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.ControlServer;
import braid.control.Json;
import braid.control.TestNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BugReportTest {
  @TempDir private Path folder;

  private final TestNode node = new TestNode();
  private final StringWriter err = new StringWriter();
  private ControlServer server;

  @BeforeEach
  void listen() {
    server = ControlServer.open(folder.resolve("node.sock"), node);
    await().until(() -> node.bonds().getFirst().active().equals("a0"));
  }

  @AfterEach
  void close() {
    server.close();
    node.close();
  }

  private int report(Path to, int seconds) {
    return Braid.commandLine("bugreport")
        .setOut(new PrintWriter(new StringWriter()))
        .setErr(new PrintWriter(err, true))
        .execute(
            "bugreport",
            "--socket=" + folder.resolve("node.sock"),
            "--to=" + to,
            "--record=" + seconds);
  }

  @Test
  void itHasTheStateTheEventsAndWhatTheProcessDoes() throws IOException {
    Path file = folder.resolve("report.zip");
    assertThat(report(file, 1)).as("%s", err).isZero();
    Map<String, byte[]> parts = new HashMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        parts.put(entry.getName(), zip.readAllBytes());
      }
    }
    assertThat(Json.parse(text(parts, "status.json")).path("node").stringValue(""))
        .isEqualTo("node-a");
    assertThat(text(parts, "threads.txt")).contains("braid-events", "EventHub.run");
    // The format of JDK Flight Recorder begins with its name.
    assertThat(text(parts, "recording.jfr")).startsWith("FLR");
    Path recording = Files.write(folder.resolve("recording.jfr"), parts.get("recording.jfr"));
    assertThat(RecordingFile.readAllEvents(recording))
        .extracting(event -> event.getEventType().getName())
        .contains("jdk.GCConfiguration")
        .noneMatch(name -> name.matches(".*(Environment|Process|Property|JVMInformation|Flag).*"));
    assertThat(parts).containsKeys("version.txt", "nics.json", "events.jsonl", "kernel.txt");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .as("it has names and addresses of the network")
        .isEqualTo("rw-------");
  }

  private static String text(Map<String, byte[]> parts, String name) {
    return new String(parts.get(name), StandardCharsets.ISO_8859_1);
  }

  @Test
  void anExistingFileStaysAsItIs() throws IOException {
    Path file = Files.writeString(folder.resolve("mine"), "precious");
    assertThat(report(file, 0)).isEqualTo(2);
    assertThat(err.toString()).contains("mine exists. Name another file");
    assertThat(file).hasContent("precious");
  }

  @Test
  void aFileThatCannotBeMadeIsNamed() {
    assertThat(report(folder.resolve("missing/report.zip"), 0)).isEqualTo(1);
    assertThat(err.toString()).contains("missing/report.zip cannot be written");
  }

  /// On a file system of 8 KiB, which less than the report fills.
  @Test
  @Tag("real")
  void onAFullDiskNoHalfFileStays() throws IOException, InterruptedException {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    run("mount", "-t", "tmpfs", "-o", "size=8k", "tmpfs", disk.toString());
    try {
      assertThat(report(disk.resolve("report.zip"), 1)).isEqualTo(1);
      assertThat(err.toString()).contains("report.zip cannot be written: no space is left there");
      assertThat(disk).isEmptyDirectory();
    } finally {
      run("umount", disk.toString());
    }
  }

  private static void run(String... command) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor())
        .as(String.join(" ", command))
        .isZero();
  }
}
