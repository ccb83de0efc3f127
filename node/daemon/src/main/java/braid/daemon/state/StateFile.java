package braid.daemon.state;

import braid.control.Json;
import braid.control.RefusedException;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NodeConfig;
import braid.port.file.FileReplacement;
import braid.port.text.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import tools.jackson.core.JacksonException;

/// The file of a [SavedState]. One thread; errors are [ConfigException] and [RefusedException].
///
/// @param path absolute
record StateFile(Path path) {
  private static final int BYTES_MAX = 1 << 20;

  static StateFile of(NodeConfig config) {
    return new StateFile(config.stateFile());
  }

  SavedState read() {
    if (!Files.exists(path)) {
      return SavedState.EMPTY;
    }
    try (InputStream in = Files.newInputStream(path)) {
      return SavedState.of(
          Json.parse(new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8)));
    } catch (IOException e) {
      throw unreadable(Failures.words(e));
    } catch (JacksonException _) {
      throw unreadable("it is not JSON");
    } catch (IllegalArgumentException e) {
      throw unreadable(String.valueOf(e.getMessage()));
    }
  }

  private ConfigException unreadable(String why) {
    return new ConfigException(
        path.toString(),
        "the saved changes cannot be read: " + why,
        "Repair the file or move it away, and reload");
  }

  /// Writes `next`, but replaces the file only after `apply` has succeeded. So a full disk is found
  /// before anything changes.
  ///
  /// @param undo takes `apply` back
  void replace(SavedState next, Runnable apply, Runnable undo) {
    byte[] bytes = (next.json().toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
    if (bytes.length > BYTES_MAX) {
      throw new ConfigException(
          path.toString(),
          "the saved changes would exceed 1 MiB",
          "Remove guests that are not used");
    }
    Path folder = Objects.requireNonNullElse(path.getParent(), path);
    try (FileReplacement replacement = new FileReplacement(path)) {
      Files.createDirectories(folder);
      replacement.write(bytes);
      apply.run();
      try {
        replacement.commit();
      } catch (IOException e) {
        undo.run();
        throw e;
      }
    } catch (IOException e) {
      throw new RefusedException(
          RefusedException.Kind.FAILED,
          "cannot save " + path + ": " + Failures.words(e),
          "Nothing was changed. Make room there, or name another file by 'state'.");
    }
  }
}
