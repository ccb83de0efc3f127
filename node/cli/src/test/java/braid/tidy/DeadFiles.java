package braid.tidy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Finds main classes that no other main code names. An import or a comment is no use.
final class DeadFiles {
  private static final Pattern NO_USE = Pattern.compile("(?m)^import (?!static).*|^ *//.*");
  private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w*");

  private DeadFiles() {}

  /// @param sources the texts of the main files, by their paths
  /// @param outside the guides, whose classes are entry points
  static List<String> among(Map<String, String> sources, String outside) {
    Map<String, Integer> users = new HashMap<>();
    for (String text : sources.values()) {
      names(NO_USE.matcher(text).replaceAll(""))
          .forEach(name -> users.merge(name, 1, Integer::sum));
    }
    List<String> entryPoints = names(outside);
    return sources.keySet().stream()
        .filter(path -> !path.endsWith("-info.java"))
        .filter(path -> !sources.get(path).contains(" void main("))
        .filter(path -> users.getOrDefault(name(path), 0) < 2 && !entryPoints.contains(name(path)))
        .sorted()
        .toList();
  }

  private static List<String> names(String text) {
    return TYPE_NAME.matcher(text).results().map(MatchResult::group).distinct().toList();
  }

  private static String name(String path) {
    return path.replaceAll(".*/|\\.java$", "");
  }
}
