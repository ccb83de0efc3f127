package braid.release;

import braid.cli.Braid;
import braid.control.ControlServer;
import braid.control.Json;
import braid.control.MetricsServer;
import braid.control.NodeControl;
import braid.control.NodeEvent;
import braid.control.TestNode;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.control.page.PageServer;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import tools.jackson.databind.JsonNode;

/// What the build on the class path offers to scripts: commands, flags, exit codes, configuration
/// keys, control operations, JSON fields, routes and metrics.
final class OperatorInterface {
  private static final String REQUIRED = "requires ";

  /// Run against a [TestNode], for their exit codes and JSON fields.
  private static final String COMMANDS =
      """
      status -o json SOCKET
      nics -o json SOCKET
      bond show -o json SOCKET
      bond show no-such-bond SOCKET
      bond set-active bond0 a0 -o json SOCKET
      bond set-mode bond0 active-backup -o json SOCKET
      bond set bond0 hold=1s -o json SOCKET
      nic drain a1 -o json SOCKET
      trace vm1 --to 10.0.0.9:443 -o json SOCKET
      guest-config vm1 -o json SOCKET
      reload -o json SOCKET
      status --socket /nonexistent/node.sock
      status --no-such-flag
      config check /nonexistent/braid.yaml
      certs issue --ca /nonexistent --node a
      join not-a-token
      no-such-command
      bond
      --help
      --version
      """;

  private static final Map<String, String> KEY_LISTS =
      Map.of(
          "top level", "NodeYaml.TOP",
          "nics", "NicSpec.KEYS",
          "bonds", "BondKeys.ALL",
          "guests", "GuestSpec.KEYS",
          "auto-guests", "AutoGuestSpec.KEYS",
          "bridges", "BridgeSpec.KEYS",
          "fabric", "FabricSpec.KEYS",
          "directory", "DirectorySpec.KEYS");

  private final Baseline facts = new Baseline();

  private OperatorInterface() {}

  /// @param scratch a directory for a socket
  static Baseline ofThisBuild(Path scratch) throws Exception {
    OperatorInterface reader = new OperatorInterface();
    reader.facts.addAll(flags(commandLine()));
    reader.configurationKeys();
    reader.events(NodeEvent.class);
    reader.fields("route /events", "", Class.forName("braid.control.page.PageState"));
    Path socket = scratch.resolve("node.sock");
    try (TestNode node = new TestNode();
        ControlServer _ = ControlServer.open(socket, node)) {
      reader.operations(node);
      reader.routes(node);
      COMMANDS.lines().forEach(command -> reader.run(command, socket));
    }
    return reader.facts;
  }

  /// What in `now` breaks a script that was written against `released`.
  static List<String> breaks(Baseline released, Baseline now) {
    Baseline found = new Baseline();
    released.missingFrom(now).stream()
        .filter(fact -> !fact.contains(REQUIRED))
        .forEach(fact -> found.add("removed or changed", fact));
    now.missingFrom(released).stream()
        .filter(fact -> fact.contains(REQUIRED) && released.has(fact.split(":", 2)[0]))
        .forEach(fact -> found.add("newly required", fact));
    return found.missingFrom(new Baseline());
  }

  static CommandLine commandLine() {
    try {
      return (CommandLine) open(Braid.class.getDeclaredMethod("commandLine")).invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Braid.commandLine()", e);
    }
  }

  /// The flags and parameters of a command and of all commands below it.
  static Baseline flags(CommandLine command) {
    Baseline flags = new Baseline();
    String subject = "command " + command.getCommandSpec().qualifiedName();
    flags.add(subject, "exists");
    for (ArgSpec argument : command.getCommandSpec().args()) {
      List<String> names =
          argument instanceof OptionSpec option
              ? List.of(option.names())
              : List.of(
                  "parameter " + command.getCommandSpec().positionalParameters().indexOf(argument));
      for (String name : names) {
        flags.add(subject, name + (argument.arity().max() > 0 ? " VALUE" : ""));
        if (argument.isMultiValue()) {
          flags.add(subject, name + " repeats");
        }
        if (argument.required()) {
          flags.add(subject, REQUIRED + name);
        }
        if (argument.type().isEnum()) {
          for (Object choice : argument.type().getEnumConstants()) {
            flags.add(subject, name + " " + choice.toString().toLowerCase(Locale.ROOT));
          }
        }
      }
    }
    command.getSubcommands().values().forEach(below -> flags.addAll(flags(below)));
    return flags;
  }

  /// The metrics of a scrape, with their types and labels.
  static Baseline metrics(String scrape) {
    Baseline metrics = new Baseline();
    Pattern label = Pattern.compile("(\\w+)=\"");
    for (String line : scrape.lines().toList()) {
      String[] words = line.split("[ {]", -1);
      if (line.startsWith("# TYPE ")) {
        metrics.add("metric " + words[2], words[3]);
      } else if (!line.startsWith("#")) {
        label
            .matcher(line)
            .results()
            .forEach(each -> metrics.add("metric " + words[0], "label " + each.group(1)));
      }
    }
    return metrics;
  }

  private void configurationKeys() throws ReflectiveOperationException {
    for (Map.Entry<String, String> section : KEY_LISTS.entrySet()) {
      String[] where = section.getValue().split("\\.", -1);
      Class<?> reader = Class.forName("braid.daemon.config." + where[0]);
      for (Object key : (List<?>) open(reader.getDeclaredField(where[1])).get(null)) {
        facts.add("configuration " + section.getKey(), key.toString());
      }
    }
  }

  private void operations(NodeControl node) throws ReflectiveOperationException {
    Class<?> type = Class.forName("braid.control.Operations");
    Object operations = open(type.getDeclaredConstructor(NodeControl.class)).newInstance(node);
    for (var named : ((Map<?, ?>) open(type.getDeclaredField("all")).get(operations)).entrySet()) {
      String subject = "operation " + named.getKey();
      Object operation = named.getValue();
      Object flow = open(operation.getClass().getDeclaredMethod("flow")).invoke(operation);
      facts.add(subject, flow == null ? "answers" : "streams");
      for (Object key :
          (List<?>) open(operation.getClass().getDeclaredMethod("keys")).invoke(operation)) {
        facts.add(subject, "argument " + key);
      }
    }
    paths("operation ping", "", Json.of(node.ways().ping("node-b")));
  }

  private void events(Class<?> type) {
    if (type.isSealed()) {
      List.of(type.getPermittedSubclasses()).forEach(this::events);
    } else {
      facts.add("event " + type.getSimpleName(), "exists");
      fields("event " + type.getSimpleName(), "", type);
    }
  }

  /// The components of a record that is sent as JSON, and of the records in it.
  private void fields(String subject, String path, Type type) {
    if (type instanceof ParameterizedType list) {
      fields(subject, path + "[]", list.getActualTypeArguments()[0]);
    } else if (type instanceof Class<?> record && record.isRecord()) {
      for (RecordComponent field : record.getRecordComponents()) {
        fields(subject, path + "." + field.getName(), field.getGenericType());
      }
    } else {
      facts.add(subject, path);
    }
  }

  private void routes(TestNode node) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (MetricsServer metrics = MetricsServer.open(any, node);
        PageServer page = PageServer.open(any, node)) {
      String base = "http://127.0.0.1:" + metrics.address().getPort();
      for (String route : List.of("/metrics", "/healthz", "/readyz")) {
        get(base, route).disconnect();
      }
      for (String route : List.of("/", "/events", "/history")) {
        get(page.url().replaceFirst("/$", ""), route).disconnect();
      }
      node.conditions.add(Condition.of(Kind.PEER_REFUSED, "others", Level.WARNING, "refused"));
      try (InputStream scrape = get(base, "/metrics").getInputStream()) {
        facts.addAll(metrics(new String(scrape.readAllBytes(), StandardCharsets.UTF_8)));
      }
    }
  }

  private HttpURLConnection get(String base, String route) throws Exception {
    var http = (HttpURLConnection) URI.create(base + route).toURL().openConnection(Proxy.NO_PROXY);
    facts.add("route " + route, http.getResponseCode() + " " + http.getContentType());
    return http;
  }

  private void run(String command, Path socket) {
    StringWriter out = new StringWriter();
    int code =
        commandLine()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(Writer.nullWriter()))
            .execute(command.replace("SOCKET", "--socket " + socket).split(" "));
    String subject = "run braid " + command.replace(" SOCKET", "");
    facts.add(subject, "exit code " + code);
    if (command.contains("-o json") && !out.toString().isBlank()) {
      paths(subject, "", Json.parse(out.toString()));
    }
  }

  private void paths(String subject, String path, JsonNode json) {
    if (json.isObject()) {
      json.properties()
          .forEach(field -> paths(subject, path + "." + field.getKey(), field.getValue()));
    } else if (json.isArray()) {
      facts.add(subject, path + "[]");
      json.forEach(item -> paths(subject, path + "[]", item));
    } else {
      facts.add(subject, path + " " + json.getNodeType().name().toLowerCase(Locale.ROOT));
    }
  }

  /// These tables are no API, and have no other way to be listed.
  private static <T extends AccessibleObject> T open(T member) {
    member.setAccessible(true);
    return member;
  }
}
