package braid.directory.storage;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import braid.port.file.FileReplacement;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Files of one folder that are replaced together. After a power cut and [#recover], either all
/// have their old content or all have their new one.
///
/// Each is written as `NAME.next` and then renamed. The first file is written first and renamed
/// first, so a replacement is committed exactly when that file has no draft.
///
/// **Thread**: one at a time.
///
/// @param names of all files that can belong to the set
public record FileSet(Path folder, List<String> names) {
  /// A log is cut at 1 MB, and its largest snapshot has 6 MB.
  private static final int BYTES_MAX = 32 << 20;

  /// The content of each file that exists.
  ///
  /// @throws IOException also when one has more than 32 MiB
  public Map<String, ByteBuffer> read() throws IOException {
    Map<String, ByteBuffer> content = new HashMap<>();
    for (String name : names) {
      Path file = folder.resolve(name);
      if (!Files.notExists(file)) {
        if (Files.size(file) > BYTES_MAX) {
          throw new IOException(name + " is larger than 32 MiB");
        }
        content.put(name, ByteBuffer.wrap(Files.readAllBytes(file)));
      }
    }
    return content;
  }

  /// Replaces the files, and returns when they are on the disk. Call [#recover] after a failure.
  ///
  /// @param content has at least the first file; each buffer wraps a whole array
  public void replace(Map<String, ByteBuffer> content) throws IOException {
    Files.createDirectories(folder);
    for (String name : names) {
      ByteBuffer bytes = content.get(name);
      if (bytes != null) {
        try (FileOutputStream out = new FileOutputStream(draft(name).toFile())) {
          out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
          out.getFD().sync();
        }
        FileReplacement.syncFolder(folder);
      }
    }
    renameDrafts();
  }

  /// Completes a replacement that was committed, and discards one that was not.
  public void recover() throws IOException {
    if (!Files.exists(draft(names.getFirst()))) {
      renameDrafts();
      return;
    }
    for (String name : names.reversed()) {
      Files.deleteIfExists(draft(name));
      FileReplacement.syncFolder(folder);
    }
  }

  private void renameDrafts() throws IOException {
    for (String name : names) {
      if (Files.exists(draft(name))) {
        Files.move(draft(name), folder.resolve(name), ATOMIC_MOVE);
        FileReplacement.syncFolder(folder);
      }
    }
  }

  private Path draft(String name) {
    return folder.resolve(name + ".next");
  }
}
