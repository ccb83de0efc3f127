package braid.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a build offers, as facts about subjects: a type and its members, a command and its flags.
/// In a file each subject is a line, and its facts are the indented lines below it.
final class Baseline {
  private final SortedMap<String, SortedSet<String>> facts = new TreeMap<>();

  /// Reads a file that [#write] wrote.
  static Baseline read(Path file) throws IOException {
    Baseline baseline = new Baseline();
    String subject = "";
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(" ")) {
        baseline.add(subject, line.strip());
      } else {
        subject = line;
      }
    }
    return baseline;
  }

  void add(String subject, String fact) {
    facts.computeIfAbsent(subject, _ -> new TreeSet<>()).add(fact);
  }

  void addAll(Baseline other) {
    other.facts.forEach((subject, lines) -> lines.forEach(fact -> add(subject, fact)));
  }

  boolean has(String subject) {
    return facts.containsKey(subject);
  }

  List<String> subjects() {
    return List.copyOf(facts.keySet());
  }

  /// The facts that `other` lacks, each as `subject: fact`.
  List<String> missingFrom(Baseline other) {
    return facts.entrySet().stream()
        .flatMap(entry ->
            entry.getValue().stream()
                .filter(fact -> !other.states(entry.getKey(), fact))
                .map(fact -> entry.getKey() + ": " + fact))
        .toList();
  }

  private boolean states(String subject, String fact) {
    SortedSet<String> known = facts.get(subject);
    return known != null && known.contains(fact);
  }

  void write(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    facts.forEach((subject, lines) -> {
      text.append(subject).append('\n');
      lines.forEach(fact -> text.append(' ').append(fact).append('\n'));
    });
    Files.writeString(file, text);
  }
}
