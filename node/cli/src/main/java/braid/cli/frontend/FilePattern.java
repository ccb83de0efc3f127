package braid.cli.frontend;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/// Expands the shell patterns by which configuration files include others.
final class FilePattern {
  private FilePattern() {}

  /// The paths that match an absolute pattern, sorted. Only those with wildcards surely exist.
  static List<String> expand(GuestMachine machine, String pattern) {
    List<String> paths = List.of("");
    for (String part : pattern.split("/+", -1)) {
      if (!part.isEmpty()) {
        paths = paths.stream().flatMap(folder -> within(machine, folder, part).stream()).toList();
      }
    }
    return paths;
  }

  private static List<String> within(GuestMachine machine, String folder, String part) {
    if (part.chars().noneMatch(c -> "*?[".indexOf(c) >= 0)) {
      return List.of(folder + "/" + part);
    }
    Path directory = machine.file(folder + "/");
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, part)) {
      entries.forEach(entry -> found.add(folder + "/" + entry.getFileName()));
    } catch (PatternSyntaxException _) {
      return List.of(); // As in a shell, a malformed pattern matches nothing.
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list " + folder, e);
    }
    return found.stream().sorted().toList();
  }
}
