package braid.cli.frontend;

import braid.guest.discovery.VirtioNic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The files, programs and NICs of the virtual machine.
interface GuestMachine {
  /// The exit status for a program that is not installed.
  int NOT_INSTALLED = 127;

  /// What a program did.
  ///
  /// @param text its standard output, or its standard error if it failed
  record Outcome(int status, String text) {
    boolean succeeded() {
      return status == 0;
    }
  }

  /// The directory that stands for `/`.
  Path root();

  /// Runs a program to its end, without a shell.
  Outcome run(String... command);

  /// The virtio NICs that the kernel's driver has.
  List<VirtioNic> virtioNics();

  /// Whether a node answers on this interface, which must be up. Takes up to two seconds.
  boolean nodeAnswers(String interfaceName);

  /// Where a file of the machine is.
  ///
  /// @param path absolute, as the machine sees it
  default Path file(String path) {
    return root().resolve(path.substring(1));
  }

  /// The text of a file; empty if there is none.
  default String read(String path) {
    Path file = file(path);
    try {
      return Files.isRegularFile(file)
          ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
          : "";
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + path, e);
    }
  }

  /// Whether a systemd unit is active.
  default boolean isActive(String unit) {
    return run("systemctl", "is-active", unit).succeeded();
  }
}
