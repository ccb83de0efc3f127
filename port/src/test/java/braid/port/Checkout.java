package braid.port;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The source tree in which a test runs. Tests run in their module's folder, and modules lie at
/// different depths.
public final class Checkout {
  /// The top folder, as an absolute path.
  public static final Path ROOT =
      Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .filter(folder -> Files.isDirectory(folder.resolve("dev.d")))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("this test must run in a checkout"));

  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

  private Checkout() {}

  /// The absolute path of a file, given by its path from the top folder.
  public static Path file(String first, String... more) {
    return ROOT.resolve(first, more);
  }

  /// The folders of all modules.
  public static List<Path> modules() {
    try {
      return MODULE
          .matcher(Files.readString(ROOT.resolve("pom.xml")))
          .results()
          .map(module -> ROOT.resolve(module.group(1)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
