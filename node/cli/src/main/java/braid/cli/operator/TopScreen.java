package braid.cli.operator;

import braid.cli.operator.Table.Mood;
import braid.control.NodeView;
import braid.control.WholeGuest;
import braid.control.health.Level;
import braid.port.text.PlainText;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The screen of `braid top` as lines of text for any size. Pure.
///
/// From top to bottom: the node, its totals, what is wrong, the table, the last failovers,
/// the keys. The table gets the room that the others leave; columns that do not fit are
/// left out.
///
/// @param status  of the node
/// @param rows    of the table, in the node's order
/// @param events  the last failovers and what went with them, oldest first, a line each
/// @param now     when the figures were read
/// @param zone    for the time of day
/// @param trouble why the node cannot be read now, empty when it can
/// @param view    what the user wants to see
record TopScreen(
    NodeView.Status status,
    List<TopRow> rows,
    List<String> events,
    Instant now,
    ZoneId zone,
    String trouble,
    TopView view) {
  /// A line of the screen.
  ///
  /// @param mood of the whole line
  record Line(String text, Mood mood) {}

  /// A column of figures.
  private interface Figure {
    String of(TopRow row);
  }

  private record Column(String head, int from, Figure figure) {}

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  private static final int CONDITIONS = 3;
  private static final int EVENTS_FROM = 16;
  private static final int KIND_FROM = 72;
  private static final int STATE = 13;
  private static final int FIGURE = 7;
  private static final int NAME_MIN = 8;

  /// Columns, and the width of the screen from which on they are shown.
  private static final List<Column> COLUMNS =
      List.of(
          new Column("IN b/s", 0, row -> Units.rate(row.bitsIn())),
          new Column("OUT b/s", 0, row -> Units.rate(row.bitsOut())),
          new Column("IN f/s", 80, row -> Units.rate(row.framesIn())),
          new Column("OUT f/s", 80, row -> Units.rate(row.framesOut())),
          new Column("DROP/s", 0, row -> Units.rate(row.drops())));

  private static final List<String> HELP =
      List.of(
          "b/s are bits a second, f/s frames. IN is what a port gave to the node, OUT what it",
          "took: what a guest sends is IN.",
          "",
          "  q  F10          leave",
          "  up down         a line; Page Up, Page Down, Home, End",
          "  s  F6           sort: by kind, traffic, drops, name",
          "  /  F4           show only lines with this text; Enter keeps it, Esc ends it",
          "  space           let the figures stand still",
          "  h  F1           this page; any key returns");

  /// The lines, at most `height` of at most `width` characters.
  List<Line> lines(int width, int height) {
    List<Line> top = head(width);
    List<Line> end = foot(width, height);
    int room = room(height);
    List<Line> all = new ArrayList<>(top);
    if (view.help()) {
      HELP.stream().limit(room + 1L).forEach(line -> all.add(new Line(line, Mood.PLAIN)));
    } else {
      table(all, width, room);
    }
    while (all.size() < height - end.size() && height < Integer.MAX_VALUE) {
      all.add(new Line("", Mood.PLAIN));
    }
    all.addAll(end);
    return all.stream()
        .limit(height)
        .map(line -> new Line(cut(line.text, width), line.mood))
        .toList();
  }

  /// All lines without the keys, for paper and pipes.
  List<String> plain(int width) {
    List<Line> lines = lines(width, Integer.MAX_VALUE);
    return lines.subList(0, lines.size() - 1).stream().map(Line::text).toList();
  }

  /// Lines of the table that a screen has room for.
  int room(int height) {
    return Math.max(0, height - head(0).size() - 1 - foot(0, height).size());
  }

  /// The highest first line that fills the table.
  int last(int height) {
    return Math.max(0, view.of(rows).size() - room(height));
  }

  private List<Line> head(int width) {
    List<Line> lines = new ArrayList<>();
    String paused = view.paused() ? "PAUSED  " : "";
    String up = Units.span(Duration.between(status.startedAt(), now));
    lines.add(
        new Line(
            apart(
                "%s  braid %s  up %s".formatted(status.node(), status.version(), up),
                paused + TIME.format(now.atZone(zone)),
                width),
            Mood.HEAD));
    List<WholeGuest> machines = WholeGuest.of(status);
    long guests = machines.stream().filter(WholeGuest::attached).count();
    long bonds = status.bonds().stream().filter(NodeView.Bond::up).count();
    List<NodeView.Port> nics =
        status.ports().stream().filter(port -> port.kind() == NodeView.PortKind.NIC).toList();
    String totals =
        "guests %d of %d  bonds %d of %d up  NICs %d of %d up  nodes %d"
            .formatted(
                guests,
                machines.size(),
                bonds,
                status.bonds().size(),
                nics.stream().filter(NodeView.Port::up).count(),
                nics.size(),
                status.directory().nodes().size());
    lines.add(new Line(totals, Mood.PLAIN));
    if (!trouble.isEmpty()) {
      lines.add(new Line("LOST     " + PlainText.of(trouble), Mood.BAD));
      return lines;
    }
    List<Problem> conditions = Problems.of(status);
    if (conditions.isEmpty()) {
      lines.add(new Line("healthy", Mood.GOOD));
    }
    for (Problem each : conditions.subList(0, Math.min(CONDITIONS, conditions.size()))) {
      String mark = each.level() == Level.FAULT ? "FAULT    " : "WARNING  ";
      lines.add(new Line(mark + PlainText.of(each.text()), Mood.BAD));
    }
    if (conditions.size() > CONDITIONS) {
      String more = "         and " + (conditions.size() - CONDITIONS) + " more: braid status";
      lines.add(new Line(more, Mood.BAD));
    }
    return lines;
  }

  private List<Line> foot(int width, int height) {
    List<Line> lines = new ArrayList<>();
    int most = height < EVENTS_FROM ? 0 : Math.min(height / 5, events.size());
    if (most > 0) {
      lines.add(new Line("LAST 10 MINUTES", Mood.HEAD));
      events
          .subList(events.size() - most, events.size())
          .forEach(line -> lines.add(new Line(PlainText.of(line), Mood.PLAIN)));
    }
    String sort = view.sort().name().toLowerCase(Locale.ROOT);
    String keys =
        view.typing()
            ? "/" + view.filter() + "_"
            : "q quit  s sort: %s  / filter%s  space pause  h help"
                .formatted(sort, view.filter().isEmpty() ? "" : ": " + view.filter());
    List<TopRow> wanted = view.of(rows);
    int room = Math.max(0, height - head(0).size() - lines.size() - 2);
    int from = Math.min(view.first(), Math.max(0, wanted.size() - room));
    String place =
        wanted.size() <= room ? "" : "%d-%d of %d".formatted(from + 1, from + room, wanted.size());
    lines.add(new Line(apart(keys, place, width), Mood.HEAD));
    return lines;
  }

  private void table(List<Line> all, int width, int room) {
    List<Column> columns = COLUMNS.stream().filter(column -> width >= column.from).toList();
    List<TopRow> wanted = view.of(rows);
    boolean kinds = width >= KIND_FROM;
    int fixed = STATE + columns.size() * (FIGURE + 1) + (kinds ? FIGURE + 1 : 0);
    int longest = wanted.stream().mapToInt(row -> label(row).length()).max().orElse(0);
    int name = Math.max(NAME_MIN, Math.min(width - fixed - 1, longest));
    StringBuilder head = new StringBuilder(pad("NAME", name)).append(' ');
    head.append(kinds ? pad("KIND", FIGURE + 1) : "").append(pad("STATE", STATE));
    columns.forEach(column -> head.append(' ').append(right(column.head)));
    all.add(new Line(head.toString(), Mood.HEAD));
    int from = Math.min(view.first(), Math.max(0, wanted.size() - room));
    for (TopRow row : wanted.subList(from, Math.min(wanted.size(), from + room))) {
      StringBuilder line = new StringBuilder(pad(shortened(label(row), name), name)).append(' ');
      line.append(kinds ? pad(row.kind(), FIGURE + 1) : "");
      line.append(pad(shortened(row.state(), STATE), STATE));
      columns.forEach(column -> line.append(' ').append(right(column.figure.of(row))));
      all.add(new Line(line.toString(), row.drops() > 0 || row.wrong() ? Mood.BAD : Mood.PLAIN));
    }
  }

  /// Members stand below their bond, elsewhere its name stands before theirs.
  private String label(TopRow row) {
    String name = PlainText.of(row.name());
    if (row.within().isEmpty()) {
      return name;
    }
    return view.sort() == TopView.Sort.KIND ? "  " + name : row.within() + " " + name;
  }

  private static String right(String text) {
    return " ".repeat(Math.max(0, FIGURE - text.length())) + text;
  }

  private static String pad(String text, int width) {
    return text + " ".repeat(Math.max(0, width - text.length()));
  }

  /// Without its middle, because names of NICs differ at both ends.
  static String shortened(String text, int width) {
    if (text.length() <= width) {
      return text;
    }
    int end = (width - 1) / 2;
    return text.substring(0, width - 1 - end) + "~" + text.substring(text.length() - end);
  }

  private static String apart(String left, String right, int width) {
    int gap = width - left.length() - right.length();
    return gap < 1 ? left : left + " ".repeat(gap) + right;
  }

  private static String cut(String text, int width) {
    String whole = text.stripTrailing();
    return whole.length() <= width ? whole : whole.substring(0, Math.max(0, width));
  }
}
