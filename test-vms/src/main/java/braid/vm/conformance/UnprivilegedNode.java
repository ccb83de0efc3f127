package braid.vm.conformance;

import braid.tck.device.ReferenceDevice;
import braid.tck.program.ChildProgram;
import braid.tck.program.Restartable;
import braid.tck.report.Subject;
import braid.vm.BraidProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// A node with two guests on one NIC, which needs no namespace, TUN or io_uring. The NIC is a
/// vhost-user port of the kit's own device, on a cable that leads nowhere. One thread owns it.
final class UnprivilegedNode implements AutoCloseable {
  private static final String GUEST = "vm%d=%s,nic=a0,mac=02:00:00:00:01:0%d,queues=2";

  private final Path folder;
  private final ReferenceDevice lan;
  private final ChildProgram node;

  /// Prepares the node without starting it.
  ///
  /// @param logs the folder for its log
  UnprivilegedNode(Path logs) {
    Path log = logs.resolve("node.log");
    try {
      Files.createDirectories(logs);
      Files.writeString(log, "");
      folder = Files.createTempDirectory("braid-conformance-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    lan = ReferenceDevice.pair(folder.resolve("lan"), folder.resolve("nowhere"), 0x0200_0000_0200L);
    node =
        new ChildProgram(
            BraidProgram.command(
                "node",
                "--allow-poll-fallback",
                "--control",
                folder.resolve("control").toString(),
                "--nic",
                "a0=vhost-user:" + folder.resolve("lan"),
                "--guest",
                GUEST.formatted(1, folder.resolve("near"), 1),
                "--guest",
                GUEST.formatted(2, folder.resolve("far"), 2)),
            log);
  }

  Restartable program() {
    return node;
  }

  Subject subject() {
    return DeviceTarget.subject(folder.resolve("near")).withFar(folder.resolve("far"));
  }

  @Override
  public void close() {
    node.close();
    lan.close();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
