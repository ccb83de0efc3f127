package braid.daemon.config;

import braid.port.text.Failures;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.comments.CommentType;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.Scanner;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.CommentToken;

/// Reads a node's YAML file into a [NodeConfig]: the same keys as the options, each error with its
/// line.
///
/// ```yaml
/// node: alpha
/// nics:
///   a0: {tap: brd-a0, bridge: br0, uplink: eth0}
/// bonds:
///   bond0: {members: [a0, beta/*], primary: a0}
/// guests:
///   vm1: {socket: /run/braid/vm1.sock, bond: bond0}
/// fabric: {listen: "10.0.0.1:7440", ca: ca.pem, cert: alpha.pem, key: alpha.key}
/// directory: {kind: file, path: /run/braid/directory}
/// ```
public final class NodeYaml {
  static final List<String> TOP =
      List.of(
          "node",
          "nics",
          "bonds",
          "guests",
          AutoGuestSpec.KEY,
          "bridges",
          FrontEndSpec.KEY,
          "state",
          "fabric",
          "directory",
          "control",
          "metrics",
          "ui",
          "workers",
          "spin");

  private static final List<String> SCALARS = List.of("node", "workers", "spin");

  private static final int SIZE_MAX = 1 << 20;
  private static final int ALIASES_MAX = 10_000;
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private final Path file;
  private final String text;
  private final YamlMappings mappings;
  private final SourceLocations places;
  private final Map<String, Node> top = new LinkedHashMap<>();

  private NodeYaml(Path file, String text, SourceLocations places) {
    this.file = file;
    this.text = text;
    this.mappings = new YamlMappings(file);
    this.places = places;
  }

  /// Reads and checks `file`.
  ///
  /// @throws ConfigException with file, line, key and remedy
  public static NodeConfig read(Path file) {
    return located(file).config();
  }

  /// The text of a valid configuration without its comments, which may say anything. Its lines
  /// keep their numbers.
  ///
  /// @throws ConfigException as [#read] does
  public static String withoutComments(Path file) {
    String text = textOf(file);
    located(file, text);
    LoadSettings settings = LoadSettings.builder().setParseComments(true).build();
    Scanner tokens = new ScannerImpl(settings, new StreamReader(settings, text));
    int[] codePoints = text.codePoints().toArray();
    StringBuilder kept = new StringBuilder();
    int from = 0;
    while (tokens.hasNext()) {
      if (tokens.next() instanceof CommentToken comment
          && comment.getCommentType() != CommentType.BLANK_LINE) {
        int start = comment.getStartMark().orElseThrow().getIndex();
        kept.append(new String(codePoints, from, start - from));
        from = comment.getEndMark().orElseThrow().getIndex();
      }
    }
    return kept.append(new String(codePoints, from, codePoints.length - from)).toString();
  }

  /// The same as [#read], with the places for later checks.
  public static LocatedConfig located(Path file) {
    String text = textOf(file);
    try {
      return located(file, text);
    } catch (ConfigException wrong) {
      throw cause(file, text, wrong);
    }
  }

  static LocatedConfig located(Path file, String text) {
    SourceLocations places = new SourceLocations(file.toString());
    NodeConfig config = new NodeYaml(file, text, places).parse();
    if (config.frontEnd() != null) {
      config.frontEnd().check(config, places.of(FrontEndSpec.KEY));
    }
    return new LocatedConfig(NodeChecks.checked(config, places), places);
  }

  /// A no-break space is no indentation, and shows as any error on any line. It is the cause if the
  /// error goes with it.
  private static ConfigException cause(Path file, String text, ConfigException wrong) {
    List<String> lines = text.lines().map(line -> line.replaceFirst("(^| )#.*", "")).toList();
    for (int i = 0; i < lines.size(); i++) {
      Optional<String> odd = ValueParser.invisible(lines.get(i));
      if (odd.isPresent()) {
        return fails(file, ValueParser.INVISIBLE.matcher(text).replaceAll(" "), wrong)
            ? wrong
            : new ConfigException(
                file + ":" + (i + 1),
                "this line has " + odd.get(),
                "Replace each by a plain space, or remove it");
      }
    }
    return wrong;
  }

  private static boolean fails(Path file, String text, ConfigException wrong) {
    try {
      located(file, text);
      return false;
    } catch (ConfigException other) {
      return Objects.equals(other.getMessage(), wrong.getMessage());
    }
  }

  /// The whole text, without a byte order mark.
  static String textOf(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      // Its size is not read first: it may be a pipe, or an endless device.
      byte[] bytes = in.readNBytes(SIZE_MAX + 1);
      if (bytes.length > SIZE_MAX) {
        throw new ConfigException(
            file.toString(),
            "is longer than " + (SIZE_MAX >> 10) + " KiB, so it is not the configuration of a node",
            "Give the right file");
      }
      // The byte order mark of UTF-16, as Windows PowerShell writes files.
      boolean wide = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe && (bytes[0] ^ bytes[1]) == 1;
      Charset charset = wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    } catch (IOException e) {
      throw new ConfigException(
          file.toString(),
          "cannot be read: " + Failures.words(e),
          "Give a YAML file, as docs/configuration.md describes it");
    }
  }

  private NodeConfig parse() {
    Field scalars = topLevel(root());
    FabricSpec fabric = one("fabric", "", FabricSpec::read);
    DirectorySpec directory = one("directory", "", DirectorySpec::read);
    FrontEndSpec frontEnd = one(FrontEndSpec.KEY, "", FrontEndSpec::read);
    return new NodeConfig(
        scalars.has("node")
            ? scalars.named("node", scalars.text("node", ""))
            : HostName.get(scalars),
        each("nics", "nic", NicSpec::read),
        each("bonds", "bond", frontEnd == null ? BondSpec::read : frontEnd::readBond),
        each("guests", "guest", frontEnd == null ? GuestSpec::read : frontEnd::readGuest),
        fabric,
        directory,
        one("control", "socket", NodeYaml::control),
        one("metrics", "listen", field -> listen(field, "127.0.0.1:9440")),
        one("ui", "listen", field -> listen(field, "127.0.0.1:9441")),
        scalars.numberOrAuto("workers", NodeConfig.WORKERS_MAX, NodeConfig.autoWorkers()),
        scalars.micros("spin", NodeConfig.SPIN_MAX_MICROS, NodeConfig.SPIN_DEFAULT_MICROS),
        each("bridges", "bridge", BridgeSpec::read),
        one(
            "state",
            "file",
            field -> field.only(List.of("file")).path("file", "/var/lib/braid/state.json")),
        one(AutoGuestSpec.KEY, "", AutoGuestSpec::read),
        frontEnd);
  }

  private static Path control(Field field) {
    return field.only(List.of("socket")).socket("socket", "/run/braid/control/node.sock", 1);
  }

  private static @Nullable HostPort listen(Field field, String example) {
    field.only(List.of("listen"));
    field.required("listen", example);
    return field.hostPort("listen");
  }

  private Node root() {
    LoadSettings settings =
        LoadSettings.builder()
            .setLabel(file.toString())
            .setMaxAliasesForCollections(ALIASES_MAX)
            .build();
    try {
      Optional<Node> composed =
          new Composer(
                  settings,
                  new LimitedParser(
                      new ParserImpl(settings, new StreamReader(settings, text)), file))
              .getSingleNode();
      return composed.orElseThrow(() ->
          new ConfigException(file.toString(), "the file is empty", "Give nics: and guests:"));
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(m -> m.getLine() + 1).orElse(1);
      String problem = String.valueOf(e.getProblem());
      throw problem.contains("(TAB)")
          ? new ConfigException(
              file + ":" + line,
              "there is a tab where YAML needs spaces",
              "Indent this line with spaces")
          : new ConfigException(file + ":" + line, "not YAML (" + problem + ")", "Fix this line");
    } catch (YamlEngineException e) {
      // Characters that YAML forbids, or too many aliases.
      throw new ConfigException(
          file.toString(), "not YAML (" + firstLine(e) + ")", "Write plain YAML without aliases");
    } catch (StackOverflowError e) {
      throw new ConfigException(
          file.toString(),
          "it is nested deeper than any key goes",
          "Write NAME: {KEY: VALUE, ...}");
    }
  }

  private static String firstLine(YamlEngineException e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("it cannot be parsed");
  }

  /// Sorts the file's keys.
  ///
  /// @return those with a single value, and the unknown ones
  private Field topLevel(Node root) {
    Map<String, Value> scalars = new LinkedHashMap<>();
    for (NodeTuple entry : mappings.entries(root, "the file")) {
      String typed = scalar(entry.getKeyNode(), "a key").text();
      String key = ValueParser.key(typed);
      if (top.put(key, entry.getValueNode()) != null) {
        throw new ConfigException(
            at(entry.getKeyNode()), "key '" + typed + "' is given twice", "Keep one");
      }
      if (SCALARS.contains(key)) {
        scalars.put(key, scalar(entry.getValueNode(), key));
      } else if (!TOP.contains(key) && !isTemplate(key, entry.getValueNode())) {
        scalars.put(typed, new Value.Text("", at(entry.getKeyNode())));
      }
    }
    // A section whose lines are all commented out.
    top.values().removeIf(node -> node instanceof ScalarNode one && valueOf(one).isEmpty());
    return new Field("the file", file.toString(), scalars, folder()).only(TOP);
  }

  private interface Reader<T> {
    @Nullable T read(Field field);
  }

  /// The section `key`, null when it is not there.
  ///
  /// @param only the key for a single value in place of the section; empty for none
  private <T> @Nullable T one(String key, String only, Reader<T> reader) {
    Node node = top.get(key);
    if (node == null) {
      return null;
    }
    places.put(key, at(node));
    Field field =
        node instanceof ScalarNode && !only.isEmpty()
            ? new Field(key, at(node), Map.of(only, scalar(node, key)), folder())
            : field(key, node, at(node));
    return reader.read(field);
  }

  /// The named things of the section `key`.
  private <T> List<T> each(String key, String what, BiFunction<String, Field, T> reader) {
    Node node = top.get(key);
    if (node == null) {
      return List.of();
    }
    List<T> things = new ArrayList<>();
    for (NodeTuple entry : mappings.entries(node, key)) {
      String name = scalar(entry.getKeyNode(), "the name of a " + what).text();
      String thing = what + " " + name;
      places.put(thing, at(entry.getKeyNode()));
      String where = at(entry.getKeyNode());
      // Only a bridge needs no key.
      boolean bare =
          what.equals("bridge")
              && entry.getValueNode() instanceof ScalarNode one
              && valueOf(one).isEmpty();
      things.add(
          reader.apply(
              name,
              bare
                  ? new Field(thing, where, Map.of())
                  : field(thing, entry.getValueNode(), where)));
    }
    return List.copyOf(things);
  }

  private Field field(String what, Node node, String where) {
    Map<String, Value> values = new LinkedHashMap<>();
    String last = "";
    for (NodeTuple pair : mappings.entries(node, what)) {
      String key = scalar(pair.getKeyNode(), "a key of " + what).text();
      if (ValueParser.isList(last) && isWord(pair) && values.get(last) instanceof Value.Text list) {
        values.put(last, new Value.Text(list.text() + "," + key, list.where()));
        continue;
      }
      if (values.put(key, value(key, pair)) != null) {
        throw new ConfigException(
            at(pair.getKeyNode()), "key '" + key + "' is given twice", "Keep one");
      }
      last = key;
    }
    return new Field(what, where, values, folder());
  }

  /// No colon follows: to YAML, `{members: left, right}` has a key `right`.
  private boolean isWord(NodeTuple pair) {
    int end = pair.getKeyNode().getEndMark().map(Mark::getIndex).orElse(0);
    return !text.substring(text.offsetByCodePoints(0, end)).stripLeading().startsWith(":");
  }

  /// A key at the top that is only there to be merged elsewhere.
  private boolean isTemplate(String key, Node value) {
    return key.startsWith("x-")
        || value.getAnchor().filter(anchor -> text.contains("*" + anchor.getValue())).isPresent();
  }

  /// The folder for relative paths in the file; null: the working directory, as for the file
  /// itself.
  private @Nullable Path folder() {
    return file.getParent();
  }

  private Value value(String key, NodeTuple pair) {
    String where = at(pair.getKeyNode());
    // not sealed: the parser's types
    return switch (pair.getValueNode()) {
      case ScalarNode one -> new Value.Text(valueOf(one), where);
      case SequenceNode list ->
          new Value.Items(
              list.getValue().stream().map(item -> scalar(item, "an entry of " + key)).toList(),
              where);
      case MappingNode map -> {
        Map<String, Value.Text> pairs = new LinkedHashMap<>();
        for (NodeTuple entry : mappings.entries(map, key)) {
          String name = scalar(entry.getKeyNode(), "a name in " + key).text();
          if (pairs.put(name, scalar(entry.getValueNode(), name + " in " + key)) != null) {
            throw new ConfigException(
                at(entry.getKeyNode()), "'" + name + "' is given twice in " + key, "Keep one");
          }
        }
        yield new Value.Pairs(pairs, where);
      }
      default -> throw new ConfigException(where, key + " is an alias", "Write it out");
    };
  }

  private Value.Text scalar(Node node, String what) {
    if (node instanceof ScalarNode scalar) {
      return new Value.Text(valueOf(scalar), at(node));
    }
    throw new ConfigException(at(node), what + " should be a single value", "Write KEY: VALUE");
  }

  /// A key without a value is null in YAML.
  private static String valueOf(ScalarNode scalar) {
    boolean none =
        scalar.getTag().equals(Tag.NULL) || (scalar.isPlain() && scalar.getValue().equals("~"));
    return none ? "" : scalar.getValue();
  }

  private String at(Node node) {
    return mappings.at(node);
  }
}
