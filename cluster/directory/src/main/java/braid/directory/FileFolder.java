package braid.directory;

import braid.port.Counter;
import braid.port.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One folder of a [FileDirectory]: for each name a `NAME.json` with the data and a `NAME.lock`
/// ([LifeLock]) that shows whether its writer lives. Other files are ignored, and reported once.
///
/// One thread.
final class FileFolder {
  private static final Logger LOG = LoggerFactory.getLogger(FileFolder.class);
  private static final String TEXT = ".json";
  private static final String LOCK = ".lock";
  private static final String TEMPORARY = ".temporary";
  private static final int STRANGERS_MAX = 1000;

  private final Path folder;
  private final Set<String> arrivals = new HashSet<>();
  private final Counter ignored = new Counter("directory_files_ignored");

  FileFolder(Path folder) throws IOException {
    this.folder = folder;
    Files.createDirectories(folder);
  }

  Path path() {
    return folder;
  }

  Path lock(String name) {
    return folder.resolve(name + LOCK);
  }

  /// How many files were ignored because no directory wrote them.
  Counter ignored() {
    return ignored;
  }

  /// The names whose holder lives.
  List<String> living() throws IOException {
    List<String> living = new ArrayList<>();
    List<Path> files;
    try (var list = Files.list(folder)) {
      files = list.toList();
    }
    for (Path path : files) {
      String file = String.valueOf(path.getFileName());
      if (file.endsWith(TEXT)) {
        String name = file.substring(0, file.length() - TEXT.length());
        if (lives(name)) {
          living.add(name);
        }
      } else if (!file.endsWith(LOCK) && !file.endsWith(TEMPORARY)) {
        ignoreFile(file, "it is not one of Braid's");
      }
    }
    living.sort(null);
    return living;
  }

  private boolean lives(String name) {
    try {
      return LifeLock.held(lock(name));
    } catch (IOException e) {
      ignoreFile(name + LOCK, "it cannot be read: " + e); // one bad file must not hide the others
      return false;
    }
  }

  /// The data of `name`; null when the file was just deleted, or is longer than `max` bytes.
  byte @Nullable [] read(String name, int max) throws IOException {
    Path file = folder.resolve(name + TEXT);
    try {
      if (Files.size(file) > max) {
        ignoreFile(name + TEXT, "it is longer than " + max + " bytes");
        return null;
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  /// Writes the data of `name`, completely or not at all.
  void write(String name, byte[] bytes) throws IOException {
    // Only the holder of the lock writes, so the temporary name is free.
    Path temporary = folder.resolve(name + TEMPORARY);
    new FileReplacement(folder.resolve(name + TEXT), temporary).replaceWithoutSync(bytes);
  }

  /// There is data of `name`, alive or not.
  boolean has(String name) {
    return Files.exists(folder.resolve(name + TEXT));
  }

  /// Deletes the data of `name`.
  void delete(String name) throws IOException {
    Files.deleteIfExists(folder.resolve(name + TEXT));
  }

  /// The data of `name` is valid: its next fault is reported again.
  void known(String name) {
    arrivals.remove(name + TEXT);
  }

  /// A file that cannot be used: counted and reported once.
  void ignoreFile(String file, String why) {
    if (arrivals.size() < STRANGERS_MAX && arrivals.add(file)) {
      ignored.add(1);
      LOG.warn(
          "{}: ignored, {}. Remove it, or correct the program that wrote it",
          folder.resolve(file),
          why);
    }
  }
}
