package braid.daemon.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// The entries of a file's mappings, with those that merge keys (`<<: *name`) bring. Keys that are
/// written twice stay, for the caller to refuse.
final class YamlMappings {
  private static final int DEPTH_MAX = 100;
  private static final int MERGED_MAX = 200_000;

  private final Path file;

  /// Each mapping is merged once, however often it is referred to.
  private final IdentityHashMap<Node, List<NodeTuple>> merged = new IdentityHashMap<>();

  private final Set<Node> merging = Collections.newSetFromMap(new IdentityHashMap<>());

  private int mergedEntries;

  YamlMappings(Path file) {
    this.file = file;
  }

  /// A mapping's own entries, then the merged ones whose key has not come yet.
  ///
  /// @param what the mapping, for messages
  /// @throws ConfigException when it is none, or merges what is none or itself
  List<NodeTuple> entries(Node node, String what) {
    if (!(node instanceof MappingNode mapping)) {
      throw new ConfigException(
          at(node), what + " should be a mapping", "Write NAME: {KEY: VALUE, ...}");
    }
    List<NodeTuple> known = merged.get(node);
    if (known != null) {
      return known;
    }
    if (!merging.add(node)) {
      throw new ConfigException(at(node), what + " merges itself", "Remove that '<<'");
    }
    if (merging.size() > DEPTH_MAX) {
      throw new ConfigException(
          at(node), "merges are nested more than " + DEPTH_MAX + " deep", "Write some of them out");
    }
    List<NodeTuple> all = new ArrayList<>();
    List<Node> sources = new ArrayList<>();
    for (NodeTuple entry : mapping.getValue()) {
      Node value = entry.getValueNode();
      if (key(entry).equals("<<")) {
        sources.addAll(value instanceof SequenceNode list ? list.getValue() : List.of(value));
      } else {
        all.add(entry);
      }
    }
    Set<String> keys = new HashSet<>(all.stream().map(YamlMappings::key).toList());
    for (Node source : sources) {
      List<NodeTuple> brought = entries(source, "'<<' of " + what);
      mergedEntries += brought.size();
      if (mergedEntries > MERGED_MAX) {
        throw new ConfigException(
            at(node), "merges bring more than " + MERGED_MAX + " keys in all", "Merge fewer");
      }
      brought.stream().filter(entry -> keys.add(key(entry))).forEach(all::add);
    }
    merging.remove(node);
    merged.put(node, all);
    return all;
  }

  private static String key(NodeTuple entry) {
    return entry.getKeyNode() instanceof ScalarNode key ? ValueParser.key(key.getValue()) : "";
  }

  /// File and line of a node.
  String at(Node node) {
    return file + ":" + node.getStartMark().map(m -> m.getLine() + 1).orElse(1);
  }
}
