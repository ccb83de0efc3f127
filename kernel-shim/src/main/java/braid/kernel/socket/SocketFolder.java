package braid.kernel.socket;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Makes the directories of sockets. Who may enter them must not depend on the umask of the shell
/// that started the node.
public final class SocketFolder {
  private static final Set<PosixFilePermission> OPEN = PosixFilePermissions.fromString("rwxr-xr-x");
  private static final Set<PosixFilePermission> SHUT = PosixFilePermissions.fromString("rwxr-x---");

  private SocketFolder() {}

  /// Makes the directory of `socket`, which every user may enter (0755). An existing one stays as
  /// it is.
  ///
  /// @throws IOException when it cannot be made
  public static void open(Path socket) throws IOException {
    make(parent(socket), OPEN);
  }

  /// Makes the directory of `socket`, which only our user and group may enter (0750); the ones
  /// above it as [#open] does. An existing one stays as it is.
  ///
  /// @throws IOException when it cannot be made
  public static void shut(Path socket) throws IOException {
    make(parent(socket), SHUT);
  }

  private static @Nullable Path parent(Path path) {
    return path.toAbsolutePath().normalize().getParent();
  }

  private static void make(@Nullable Path folder, Set<PosixFilePermission> mode)
      throws IOException {
    if (folder == null || Files.isDirectory(folder)) {
      return;
    }
    make(folder.getParent(), OPEN);
    try {
      Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(mode));
      // The umask may have removed some bits.
      Files.setPosixFilePermissions(folder, mode);
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(folder)) {
        throw e;
      }
      // Another node was faster.
    }
  }
}
