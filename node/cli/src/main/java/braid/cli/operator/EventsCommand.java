package braid.cli.operator;

import braid.control.ControlClient;
import braid.control.Json;
import braid.port.text.PlainText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.node.ObjectNode;

/// `braid events`.
@Command(
    name = "events",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Prints the node's events: members, carriers, nodes, guests, operators.",
    footer = {
      "",
      "Examples:",
      "  braid events -f --type active-changed,member-left,link-changed",
      "  braid events --guest vm1 --since 10m",
      "  braid events --type frames-dropped -o json",
      "",
      "The last 256 events are kept; the log has the same lines. A name fits ports, too: --guest vm1",
      "shows what vm1@bond0 dropped. docs/control-protocol.md lists the types."
    })
public final class EventsCommand implements Runnable {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MM-dd HH:mm:ss.SSS", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Mixin private final Operator operator = new Operator();

  @Option(
      names = {"-f", "--follow"},
      description = "Go on with what happens from now, until Ctrl-C.")
  private boolean follow;

  @Option(
      names = {"-n", "--last"},
      paramLabel = "N",
      description = "Begin with the last N events, 0-256; default: all, with -f none.")
  private @Nullable Integer last;

  @Option(names = "--guest", paramLabel = "GUEST", description = "Only what is about this guest.")
  private @Nullable String guest;

  @Option(names = "--bond", paramLabel = "BOND", description = "Only what is about this bond.")
  private @Nullable String bond;

  @Option(
      names = "--member",
      paramLabel = "MEMBER",
      description = "Only what is about this member of a bond, or its NIC.")
  private @Nullable String member;

  @Option(
      names = "--type",
      split = ",",
      paramLabel = "TYPE",
      description = "Only events of these types.")
  private List<String> types = List.of();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = Ago.class,
      description = "Only events of the last TIME, such as 90s, 10m, 2h or 1d; also with -f.")
  private @Nullable Duration since;

  /// Reads a span of time with its unit.
  static final class Ago implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      if (!text.matches("[0-9]{1,6}[smhd]")) {
        throw new TypeConversionException("'" + text + "' is no time such as 90s, 10m, 2h or 1d");
      }
      return Duration.parse((text.endsWith("d") ? "P" : "PT") + text.toUpperCase(Locale.ROOT));
    }
  }

  /// Made by picocli.
  public EventsCommand() {}

  @Override
  public void run() {
    ObjectNode args = Json.object().put("follow", follow);
    if (last != null) {
      args.put("past", last);
    }
    Operator.put(args, "guest", guest);
    Operator.put(args, "bond", bond);
    Operator.put(args, "member", member);
    Operator.put(args, "since", since == null ? null : Instant.now().minus(since).toString());
    if (!types.isEmpty()) {
      args.set("types", Json.of(types));
    }
    try (ControlClient client = operator.connect()) {
      client.stream(
          "events",
          args,
          event -> {
            operator.print(operator.json() ? Json.line(event) : line(event));
            if (operator.out().checkError()) {
              throw new IOException("the reader of the output is gone");
            }
          });
    } catch (IOException e) {
      // As intended with `| head`.
    }
  }

  private static String line(ObjectNode event) {
    String mark = event.path("warning").booleanValue(false) ? "! " : "  ";
    return TIME.format(Instant.parse(event.path("time").stringValue("")))
        + " "
        + mark
        + PlainText.of(event.path("text").stringValue(""));
  }
}
