package braid.cli.libvirt;

import static braid.control.RefusedException.Kind.FAILED;

import braid.control.RefusedException;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/// A copy of a definition from before `attach`, for a recovery by hand. It stays until `detach` has
/// removed the guests, so it also shows that this remains to be done.
record DefinitionBackup(Path file) {
  static DefinitionBackup of(Domain domain) {
    return of(domain.uuid());
  }

  static DefinitionBackup of(String uuid) {
    // It has passwords, and the node's user can read /var/lib/braid.
    Path system = Path.of("/var/lib");
    Path state =
        Files.isWritable(system)
            ? system
            : Path.of(System.getProperty("user.home"), ".local", "state");
    return new DefinitionBackup(state.resolve("braid-attach", uuid + ".xml"));
  }

  boolean exists() {
    return Files.exists(file);
  }

  void write(String definition) {
    try {
      Path folder =
          Files.createDirectories(
              Objects.requireNonNull(file.getParent()),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      // A temporary file has the mode 0600.
      new FileReplacement(file, Files.createTempFile(folder, "", ".new"))
          .replace(definition.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new RefusedException(
          FAILED,
          "the definition cannot be copied to " + file + ": " + Failures.words(e),
          "Make that folder writable, and try again.");
    }
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
