package braid.port.file;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Replaces a file atomically: a reader finds the old content or the new one, also after a power
/// cut. The content goes to a temporary file, which is then renamed. A caller can check that file
/// or set its attributes between [#write] and [#commit].
///
/// **Thread**: any that may block.
///
/// @param file      need not exist
/// @param temporary is in the same folder, and nobody else uses it. If it exists, it keeps its
///     owner and mode.
public record FileReplacement(Path file, Path temporary) implements AutoCloseable {
  /// Uses the temporary file `FILE.new`, which suits a file that has one writer.
  public FileReplacement(Path file) {
    this(file, Path.of(file + ".new"));
  }

  /// Writes, commits and closes.
  ///
  /// @throws IOException if the file is unchanged
  public void replace(byte[] content) throws IOException {
    try (this) {
      write(content);
      commit();
    }
  }

  /// As [#replace], but does not wait for the disk, so a power cut can leave the file empty.
  public void replaceWithoutSync(byte[] content) throws IOException {
    try (this) {
      Files.move(Files.write(temporary, content), file, ATOMIC_MOVE);
    }
  }

  /// Writes the temporary file, and returns when it is on the disk.
  public void write(byte[] content) throws IOException {
    Files.write(temporary, content, CREATE, TRUNCATE_EXISTING, SYNC);
  }

  /// Renames the temporary file, and returns when the new name is on the disk.
  ///
  /// @throws IOException if the file is unchanged
  public void commit() throws IOException {
    Files.move(temporary, file, ATOMIC_MOVE);
    syncFolder(file.resolveSibling("."));
  }

  /// Returns when the names in a folder are on the disk.
  public static void syncFolder(Path folder) {
    try (FileChannel names = FileChannel.open(folder)) {
      names.force(true);
    } catch (IOException _) {
      // Some file systems cannot sync a folder.
    }
  }

  /// Deletes the temporary file if it was not committed.
  @Override
  public void close() {
    // A folder of that name is somebody else's, and has made the write fail.
    if (!Files.isDirectory(temporary)) {
      temporary.toFile().delete();
    }
  }
}
