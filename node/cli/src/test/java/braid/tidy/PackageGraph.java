package braid.tidy;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which package imports from which.
final class PackageGraph {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(braid(?:\\.[a-z]\\w*)+)\\.[A-Z]");

  private final Map<String, Set<String>> imports = new TreeMap<>();

  /// Adds what one source file imports.
  void add(String source) {
    Matcher own = PACKAGE.matcher(source);
    if (own.find()) {
      Set<String> used = imports.computeIfAbsent(own.group(1), _ -> new TreeSet<>());
      IMPORT.matcher(source).results().forEach(each -> used.add(each.group(1)));
      used.remove(own.group(1));
    }
  }

  /// Sets of packages of which each needs all others, directly or not.
  Set<Set<String>> cycles() {
    Set<Set<String>> cycles = new HashSet<>();
    for (String each : imports.keySet()) {
      Set<String> cycle = new TreeSet<>(reached(each));
      cycle.removeIf(other -> !reached(other).contains(each));
      if (!cycle.isEmpty()) {
        cycles.add(cycle);
      }
    }
    return cycles;
  }

  /// For each package directly below `root`, the others that it or its own packages import from.
  Map<String, Set<String>> subjectsOf(String root) {
    Map<String, Set<String>> subjects = new TreeMap<>();
    imports.forEach((from, used) -> {
      String own = subject(root, from);
      Set<String> others = subjects.computeIfAbsent(own, _ -> new TreeSet<>());
      used.stream()
          .filter(name -> name.startsWith(root + "."))
          .forEach(name -> others.add(subject(root, name)));
      others.remove(own);
    });
    return subjects;
  }

  private static String subject(String root, String name) {
    return name.substring(root.length() + 1).split("\\.", -1)[0];
  }

  private Set<String> reached(String from) {
    Set<String> found = new HashSet<>();
    reach(from, found);
    return found;
  }

  private void reach(String from, Set<String> found) {
    for (String next : imports.getOrDefault(from, Set.of())) {
      if (found.add(next)) {
        reach(next, found);
      }
    }
  }
}
