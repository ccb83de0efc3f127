package braid.cli.operator;

import static braid.control.RefusedException.Kind.FAILED;
import static braid.control.RefusedException.Kind.INVALID;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import braid.pki.PemFiles;
import braid.port.text.Failures;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/// `braid capture`.
@Command(
    name = "capture",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Watches the frames of ports while the node runs, until Ctrl-C.",
      "",
      "'in' is what the port gave to the node, 'out' what it took."
    },
    footer = {
      "",
      "Examples:",
      "  braid capture vm1 --count 10",
      "  braid capture a0 -w - | tshark -r -",
      "  braid capture vm1 bond0 a0 -w way.pcapng",
      "",
      "Guests, bonds, NICs of this node and of others, and sessions of other nodes can be watched,",
      "by their names in 'braid status'. Frames are shown as they pass: not cut yet (GSO), with",
      "checksums that hardware is still to fill in. Frames for which the reader was too slow are missing in",
      "the capture, never on the wire, and counted at the end."
    })
public final class CaptureCommand implements Runnable {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT).withZone(ZoneId.systemDefault());
  private static final long FINISH_MILLIS = 3_000;

  @Mixin private final Operator operator = new Operator();

  @Parameters(
      arity = "1..*",
      paramLabel = "PORT",
      description =
          "Ports of the node; their frames stay in order. A guest includes all its devices.")
  private List<String> ports = new ArrayList<>();

  @Option(
      names = {"-w", "--write"},
      paramLabel = "FILE",
      description = "Write pcapng to this file, '-' for standard output, instead of a line each.")
  private @Nullable Path file;

  @Option(
      names = {"-c", "--count"},
      paramLabel = "N",
      description = "End after N frames; default: never.")
  private @Nullable Long count;

  @Option(
      names = {"-s", "--snaplen"},
      paramLabel = "BYTES",
      description = "Keep so many bytes of each frame; default: all.")
  private @Nullable Integer snapLength;

  /// Made by picocli.
  public CaptureCommand() {}

  @Override
  public void run() {
    ObjectNode args = arguments();
    CountDownLatch over = new CountDownLatch(1);
    try (ControlClient client = operator.connect()) {
      endOnSignal(client, over);
      ObjectNode end = file == null ? show(client, args) : write(client, args, file);
      operator
          .err()
          .println(
              "%d frames captured, %d missing because the reader was too slow"
                  .formatted(end.path("captured").longValue(0), end.path("lost").longValue(0)));
    } finally {
      over.countDown();
    }
  }

  private ObjectNode arguments() {
    ObjectNode args = Json.object();
    ports.forEach(args.putArray("ports")::add);
    if (count != null) {
      if (count < 1) {
        throw new RefusedException(INVALID, "--count " + count, "Give 1 or more.");
      }
      args.put("count", count);
    }
    if (snapLength != null) {
      args.put("snap_length", snapLength);
    }
    return args;
  }

  /// On Ctrl-C the node sends what it still has, so that the file ends with a whole block.
  ///
  /// @param over counted down at the end: an exit of the main thread runs this, too
  private static void endOnSignal(ControlClient client, CountDownLatch over) {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              client.stop();
              try {
                over.await(FINISH_MILLIS, TimeUnit.MILLISECONDS);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            }));
  }

  private ObjectNode write(ControlClient client, ObjectNode args, Path target) {
    boolean stdout = target.toString().equals("-");
    if (stdout && Terminal.present()) {
      throw new RefusedException(
          INVALID, "-w -: standard output is a terminal", "Pipe it, or give a file.");
    }
    if (!stdout) {
      PemFiles.refuseAsOutput(target);
    }
    try (OutputStream out =
        stdout ? new FileOutputStream(FileDescriptor.out) : new LateFile(target)) {
      return client.stream("capture", args, item -> out.write(data(item)));
    } catch (IOException e) {
      throw new RefusedException(
          FAILED, target + " cannot be written: " + Failures.words(e), "The capture has ended.");
    }
  }

  /// Opens its file at the first byte, so that a capture that the node refuses leaves it alone. The
  /// file is for its owner only, because frames carry passwords.
  private static final class LateFile extends OutputStream {
    private static final Set<PosixFilePermission> OWNER_ONLY =
        PosixFilePermissions.fromString("rw-------");

    private final Path path;
    private @Nullable OutputStream open;

    LateFile(Path path) {
      this.path = path;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      if (open == null) {
        if (Files.isRegularFile(path)) {
          Files.setPosixFilePermissions(path, OWNER_ONLY);
        }
        open =
            Channels.newOutputStream(
                Files.newByteChannel(
                    path,
                    Set.of(CREATE, TRUNCATE_EXISTING, WRITE),
                    PosixFilePermissions.asFileAttribute(OWNER_ONLY)));
      }
      open.write(bytes, from, length);
    }

    @Override
    public void close() throws IOException {
      if (open != null) {
        open.close();
      }
    }
  }

  private static byte[] data(ObjectNode item) throws IOException {
    try {
      return Base64.getDecoder().decode(item.path("data").stringValue(""));
    } catch (IllegalArgumentException e) {
      throw new IOException("the node sent no base64", e);
    }
  }

  private ObjectNode show(ControlClient client, ObjectNode args) {
    PacketBlocks blocks = new PacketBlocks();
    try {
      return client.stream("capture", args, item -> blocks.add(data(item), this::show));
    } catch (IOException e) {
      throw new RefusedException(FAILED, Failures.words(e), "The capture has ended.");
    }
  }

  private void show(PacketBlocks.Packet packet) throws IOException {
    Instant time = Instant.ofEpochSecond(0, packet.nanos());
    String direction = packet.inbound() ? "in" : "out";
    if (operator.json()) {
      operator.print(
          Json.line(
              Json.object()
                  .put("time", time.toString())
                  .put("port", packet.port())
                  .put("direction", direction)
                  .put("length", packet.length())
                  .put("text", packet.text())));
    } else {
      String name = ports.equals(List.of(packet.port())) ? "" : packet.port() + " ";
      operator.print(
          "%s %s%-3s %5d  %s"
              .formatted(TIME.format(time), name, direction, packet.length(), packet.text()));
    }
    if (operator.out().checkError()) {
      throw new IOException("the reader of the output is gone");
    }
  }
}
