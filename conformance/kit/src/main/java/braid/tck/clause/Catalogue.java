package braid.tck.clause;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// All rules that the kit knows, in the order of their documents.
///
/// They are data beside this class: `virtio.yaml` and `vhost-user.yaml`, whose first lines say how
/// they are written.
public final class Catalogue {
  private static final Set<String> KINDS = Set.of("must", "must not", "should", "should not", "is");
  private static final Catalogue ALL = new Catalogue("virtio.yaml", "vhost-user.yaml");

  private final Map<String, Rule> rules = new LinkedHashMap<>();

  private final List<String> revisions = new ArrayList<>();

  private Catalogue(String... files) {
    for (String file : files) {
      try (InputStream in = Catalogue.class.getResourceAsStream(file)) {
        if (in == null) {
          throw new IllegalStateException("no " + file + " beside " + Catalogue.class);
        }
        Load load = new Load(LoadSettings.builder().setLabel(file).build());
        read(new Node(file, load.loadFromInputStream(in)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// The one that comes with the kit.
  public static Catalogue all() {
    return ALL;
  }

  private void read(Node file) {
    String document = file.text("document");
    String revision = file.text("revision");
    revisions.add(document + " " + revision);
    for (Node section : file.list("sections")) {
      String name = section.text("section");
      String side = section.text("side");
      boolean device = side.equals("device") || side.equals("back-end");
      int number = 0;
      for (Node clause : section.list("clauses")) {
        List<Node> parts = clause.list();
        String kind = parts.getFirst().text();
        if (!KINDS.contains(kind)) {
          throw new IllegalStateException(name + ": a clause cannot be '" + kind + "'");
        }
        number++;
        Rule rule =
            new Rule(
                name + "-" + number,
                document,
                revision,
                name,
                section.optional("title"),
                kind,
                device,
                parts.get(1).text(),
                parts.size() > 2 ? parts.get(2).text() : "",
                file.at("needs").optional(name + "-" + number));
        if (rules.put(rule.id(), rule) != null) {
          throw new IllegalStateException("two rules " + rule.id());
        }
      }
    }
  }

  /// Names each document with the revision that its rules follow.
  public List<String> revisions() {
    return List.copyOf(revisions);
  }

  /// Every rule.
  public List<Rule> rules() {
    return List.copyOf(rules.values());
  }

  /// The rule with this number.
  ///
  /// @return null when there is none
  public @Nullable Rule rule(String id) {
    return rules.get(id);
  }

  /// The rules that a test's reference means: one, or all of a section.
  ///
  /// @return empty when there are none
  public List<Rule> find(String reference) {
    Rule one = rule(reference);
    return one != null
        ? List.of(one)
        : rules.values().stream().filter(rule -> rule.section().equals(reference)).toList();
  }

  /// A value of a file, with its place for messages.
  private record Node(String where, @Nullable Object value) {
    String text() {
      if (value instanceof String text) {
        return text;
      }
      throw new IllegalStateException(where + ": there is no text");
    }

    private Node at(String key) {
      return new Node(where + "." + key, value instanceof Map<?, ?> map ? map.get(key) : null);
    }

    String text(String key) {
      return at(key).text();
    }

    String optional(String key) {
      Node node = at(key);
      return node.value == null ? "" : node.text();
    }

    List<Node> list(String key) {
      return at(key).list();
    }

    List<Node> list() {
      if (!(value instanceof List<?> values)) {
        throw new IllegalStateException(where + ": there is no list");
      }
      List<Node> nodes = new ArrayList<>();
      for (Object each : values) {
        nodes.add(new Node(where + "[" + nodes.size() + "]", each));
      }
      return nodes;
    }
  }
}
