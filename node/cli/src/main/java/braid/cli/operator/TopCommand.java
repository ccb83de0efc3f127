package braid.cli.operator;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.NodeView;
import braid.control.RefusedException;
import braid.port.Clock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `braid top`.
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Shows the node's guests, bonds and NICs with their traffic, again and again.",
    footer = {
      "",
      "Examples:",
      "  braid top",
      "  braid top --once",
      "",
      "Keys: q leaves, arrows scroll, s sorts, / filters, space pauses, h shows all keys.",
      "When the node restarts it goes on. Into a pipe it prints one screen, as with --once."
    })
public final class TopCommand implements Runnable {
  private static final Duration EVENTS = Duration.ofMinutes(10);
  private static final int EVENTS_MAX = 20;
  private static final int WIDTH = 100;
  private static final List<String> TYPES =
      List.of("active-changed", "member-left", "link-changed", "guest-attached", "guest-detached");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneId.systemDefault());

  @Mixin private final Operator operator = new Operator();

  @Option(
      names = {"-d", "--delay"},
      paramLabel = "SECONDS",
      description = "Time between two looks, 1-60; default: 1.")
  private int delay = 1;

  @Option(names = "--once", description = "Print one screen as plain text.")
  private boolean once;

  /// Made by picocli.
  public TopCommand() {}

  /// The node at one moment.
  private record Look(NodeView.Status status, List<String> events, Instant at, long nanos) {}

  @Override
  public void run() {
    if (delay < 1 || delay > 60) {
      throw new RefusedException(
          RefusedException.Kind.INVALID, "--delay " + delay + " is out of range", "Give 1 to 60.");
    }
    Look first = look();
    if (once || operator.json() || !Terminal.present()) {
      print(first);
      return;
    }
    try (FullScreen screen = FullScreen.open(operator.out(), Terminal.colours())) {
      watch(first, screen);
    } catch (IOException _) {
      // The terminal is gone, and with it the reader.
    }
  }

  private Look look() {
    try (ControlClient client = operator.connect()) {
      NodeView.Status status =
          Json.read(NodeView.Status.class, client.ask("status", Json.object()));
      Instant now = Instant.now();
      List<String> events = new ArrayList<>();
      client.stream(
          "events",
          Json.object()
              .put("past", EVENTS_MAX)
              .put("since", now.minus(EVENTS).toString())
              .set("types", Json.of(TYPES)),
          event ->
              events.add(
                  TIME.format(Instant.parse(event.path("time").stringValue("")))
                      + " "
                      + event.path("text").stringValue("")));
      return new Look(status, events, now, Clock.SYSTEM.nanos());
    } catch (IOException e) {
      throw new AssertionError(e); // nothing that is done with an event throws it
    }
  }

  private static TopScreen screen(Look now, @Nullable Look before, String trouble, TopView view) {
    List<TopRow> rows =
        TopRow.of(
            now.status,
            before == null ? null : before.status,
            Duration.ofNanos(before == null ? 1 : now.nanos - before.nanos));
    return new TopScreen(
        now.status, rows, now.events, now.at, ZoneId.systemDefault(), trouble, view);
  }

  private void print(Look first) {
    try {
      new CountDownLatch(1).await(delay, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    TopScreen screen = screen(look(), first, "", TopView.START);
    operator.print(
        operator.json()
            ? Json.line(Json.of(screen.rows()))
            : screen.plain(WIDTH).stream().collect(Collectors.joining("\n")));
  }

  private void watch(Look first, FullScreen terminal) throws IOException {
    Look before = null;
    Look now = first;
    String trouble = "";
    TopView view = TopView.START;
    long next = now.nanos + TimeUnit.SECONDS.toNanos(delay);
    while (!view.over()) {
      FullScreen.Size size = terminal.size();
      TopScreen screen = screen(now, before, trouble, view);
      terminal.show(screen.lines(size.width(), size.height()));
      String key = null;
      while (key == null && !terminal.resized() && (view.paused() || Clock.SYSTEM.nanos() < next)) {
        key = terminal.key();
      }
      if (key != null) {
        view = view.on(key, screen.room(size.height()), screen.last(size.height()));
      } else if (!terminal.resized()) {
        try {
          Look fresh = look();
          before = now;
          now = fresh;
          trouble = "";
        } catch (RefusedException e) {
          trouble = String.valueOf(e.getMessage());
        }
        next = Clock.SYSTEM.nanos() + TimeUnit.SECONDS.toNanos(delay);
      }
    }
  }
}
