package braid.daemon.host;

import braid.daemon.config.ConfigException;
import braid.daemon.config.DirectorySpec;
import braid.daemon.config.FabricSpec;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.config.SourceLocations;
import braid.port.text.Failures;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Refuses files in folders that are mounted read-only for this process, and names the drop-in
/// that opens such a folder to the packaged service. Any thread.
public final class ReadOnlyFolders {
  private ReadOnlyFolders() {}

  /// Checks all that a node with this configuration writes. A process that takes over calls this
  /// first, because its unit may allow less than that of the running node did.
  ///
  /// @throws ConfigException for the first such folder
  public static void refuse(NodeConfig config, SourceLocations places) {
    config.guests().forEach(guest -> refuse(guest, places));
    refuseFile(config.control(), "control", places);
    refuseFile(config.state(), "state", places);
    DirectorySpec directory = config.directory();
    if (directory != null) {
      boolean files = directory.kind() == DirectorySpec.Kind.FILE;
      refuseFolder(files ? directory.path() : directory.raft(), "directory", places);
    }
    FabricSpec fabric = config.fabric();
    Path shared = fabric == null || fabric.shm() == null ? null : fabric.shm().file();
    // A device can be written on a read-only mount.
    if (shared != null && (Files.notExists(shared) || Files.isRegularFile(shared))) {
      refuseFile(shared, "fabric", places);
    }
  }

  static void refuse(GuestSpec guest, SourceLocations places) {
    refuseFile(guest.listens() ? guest.socket() : null, guest.toString(), places);
    refuseFile(guest.pcap(), guest.toString(), places);
  }

  static void refuseFile(@Nullable Path file, String user, SourceLocations places) {
    refuseFolder(file == null ? null : file.toAbsolutePath().getParent(), user, places);
  }

  private static void refuseFolder(@Nullable Path folder, String user, SourceLocations places) {
    Path there = folder == null ? null : folder.toAbsolutePath().normalize();
    while (there != null && !Files.exists(there)) {
      there = there.getParent();
    }
    if (there != null && readOnly(there)) {
      throw new ConfigException(
          places.of(user),
          user + " needs to write in " + folder + ", which is read-only for the node",
          "Choose another place, or make that folder for the user braid, and add"
              + " 'ReadWritePaths=-%s' under [Service] in a drop-in ('systemctl edit braid')"
                  .formatted(folder));
    }
  }

  private static boolean readOnly(Path folder) {
    try {
      folder.getFileSystem().provider().checkAccess(folder, AccessMode.WRITE);
      return false;
    } catch (IOException e) {
      return Failures.words(e).equals(Failures.meaning("EROFS"));
    }
  }
}
