package braid.cli.operator;

import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.control.Version;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NodeYaml;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// `braid bugreport`.
@Command(
    name = "bugreport",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Writes all that helps to find a fault of the node into one file.",
      "",
      "It has the node's state, events, configuration and threads, a recording of what the process did,"
          + " and the versions of this host. Names and addresses of your network are in it; frames,"
          + " keys, passwords, the environment, programs' arguments and the configuration's comments are not."
    },
    footer = {
      "",
      "Examples:",
      "  braid bugreport",
      "  braid bugreport --to /tmp/report.zip --record 60"
    })
public final class BugReportCommand implements Callable<Integer> {
  private static final int RECORD_MAX = 600;
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /// What describes the host, by its name in the report.
  private static final Map<String, Path> HOST =
      Map.of(
          "kernel.txt", Path.of("/proc/version"),
          "system.txt", Path.of("/etc/os-release"),
          "processors.txt", Path.of("/proc/cpuinfo"),
          "memory.txt", Path.of("/proc/meminfo"));

  @Mixin private final Operator operator = new Operator();

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description = "Where to; default braid-NODE-TIME.zip in this directory.")
  private @Nullable Path to;

  @Option(
      names = "--record",
      paramLabel = "SECONDS",
      description = "How long to record what the process does, 0-600; default 10.")
  private int seconds = 10;

  /// Made by picocli.
  public BugReportCommand() {}

  @Override
  public Integer call() {
    if (seconds < 0 || seconds > RECORD_MAX) {
      throw new RefusedException(
          INVALID, "--record " + seconds + " is out of range", "Give 0 to " + RECORD_MAX + " s.");
    }
    try (ControlClient client = operator.connect()) {
      JsonNode status = client.ask("status", Json.object());
      String node = status.path("node").stringValue("node").replaceAll("[^A-Za-z0-9._-]", "_");
      Path file =
          to == null ? Path.of("braid-%s-%s.zip".formatted(node, STAMP.format(Instant.now()))) : to;
      operator.err().println("recording for " + seconds + " s ...");
      write(file, client, status);
      operator.done(
          Json.object().put("file", file.toAbsolutePath().toString()),
          file + ": look into it before you pass it on");
      return 0;
    }
  }

  /// Only its owner may read it.
  private void write(Path file, ControlClient client, JsonNode status) {
    try (OutputStream out =
            Files.newOutputStream(
                Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                        PosixFilePermissions.fromString("rw-------"))),
                StandardOpenOption.WRITE);
        ZipOutputStream zip = new ZipOutputStream(out, StandardCharsets.UTF_8)) {
      add(zip, "version.txt", Version.text() + "\nJava " + Runtime.version() + "\n");
      add(zip, "status.json", status.toPrettyString());
      add(zip, "nics.json", client.ask("nics", Json.object()).toPrettyString());
      add(zip, "events.jsonl", events(client));
      configuration(zip, Path.of(status.path("config").stringValue("")));
      for (Map.Entry<String, Path> each : HOST.entrySet()) {
        copy(zip, each.getKey(), each.getValue());
      }
      process(zip, client);
    } catch (FileAlreadyExistsException e) {
      throw new RefusedException(INVALID, file + " exists", "Name another file by --to.");
    } catch (IOException | RefusedException e) {
      drop(file);
      throw e instanceof RefusedException refused
          ? refused
          : new RefusedException(
              FAILED, file + " cannot be written: " + Failures.words(e), "Name another by --to.");
    }
  }

  private static void drop(Path half) {
    try {
      Files.deleteIfExists(half);
    } catch (IOException _) {
      // The message about it comes anyway.
    }
  }

  private static String events(ControlClient client) throws IOException {
    StringBuilder lines = new StringBuilder();
    client.stream("events", Json.object(), event -> lines.append(Json.line(event)).append('\n'));
    return lines.toString();
  }

  /// What only the node's process knows of itself, file by file.
  private void process(ZipOutputStream zip, ControlClient client) throws IOException {
    Set<String> open = new HashSet<>();
    client.stream(
        "process",
        Json.object().put("seconds", seconds),
        part -> {
          String name = part.path("file").stringValue("process");
          if (open.add(name)) {
            zip.putNextEntry(new ZipEntry(name));
          }
          zip.write(Base64.getDecoder().decode(part.path("data").stringValue("")));
        });
    zip.closeEntry();
  }

  private static void add(ZipOutputStream zip, String name, String text) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(text.getBytes(StandardCharsets.UTF_8));
    zip.closeEntry();
  }

  /// Only a valid file is copied, because no key that Braid knows has a secret. A node from the
  /// command line has none.
  private static void configuration(ZipOutputStream zip, Path file) throws IOException {
    if (Files.isReadable(file) && Files.isRegularFile(file)) {
      String text;
      try {
        text = NodeYaml.withoutComments(file);
      } catch (ConfigException _) {
        text = "# Left out, because 'braid config check' refuses it.\n";
      }
      add(zip, "configuration.yaml", text);
    }
  }

  /// Nothing, if the file cannot be read.
  private static void copy(ZipOutputStream zip, String name, Path file) throws IOException {
    if (Files.isReadable(file) && Files.isRegularFile(file)) {
      add(zip, name, Files.readString(file));
    }
  }
}
