package braid.daemon.config;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The configuration of a host that leaves its cluster: the same file with the sections `fabric`
/// and `directory` turned into comments.
public final class StandaloneText {
  private static final Pattern TOP_KEY = Pattern.compile("[\"']?([A-Za-z][\\w-]*)[\"']?\\s*:");
  private static final List<String> SECTIONS = List.of("fabric", "directory");

  private StandaloneText() {}

  /// The new text, checked as a node will; the file is not changed.
  ///
  /// @throws ConfigException when the rest needs those sections, or they cannot be told apart
  public static String of(Path file) {
    StringBuilder text = new StringBuilder();
    boolean inside = false;
    for (String line : NodeYaml.textOf(file).lines().toList()) {
      Matcher key = TOP_KEY.matcher(line);
      if (key.lookingAt()) {
        inside = SECTIONS.contains(ValueParser.key(key.group(1)));
      }
      text.append(inside && !line.isBlank() && !line.startsWith("#") ? "# " : "");
      text.append(line).append('\n');
    }
    NodeConfig alone;
    try {
      alone = NodeYaml.located(file, text.toString()).config();
    } catch (ConfigException e) {
      throw new ConfigException(
          file.toString(),
          "it would be wrong without 'fabric' and 'directory' (" + e.getMessage() + ")",
          "Take other nodes' NICs out of its bonds first");
    }
    if (alone.fabric() != null || alone.directory() != null) {
      throw new ConfigException(
          file.toString(),
          "'fabric' and 'directory' cannot be taken out",
          "Begin each top-level key at the start of a line");
    }
    return text.toString();
  }
}
