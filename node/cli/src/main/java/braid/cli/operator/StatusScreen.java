package braid.cli.operator;

import braid.cli.operator.Table.Mood;
import braid.control.NodeView;
import braid.control.WholeGuest;
import braid.control.health.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// `braid status` on a terminal: whether all is well and what to do if not, what carries the
/// traffic, and what stands by. It fits into 80 columns and 24 lines; a list that is too long is
/// cut, and says how much is left out. Pure.
final class StatusScreen {
  static final int COLUMNS = 80;
  static final int LINES = 24;

  /// Of one list in a cell or a sentence.
  private static final int NAMES_MAX = 3;

  /// Of one paragraph, which may quote another node.
  private static final int PARAGRAPH_LINES_MAX = 3;

  /// What is left of a line beside the longest label.
  private static final int TEXT = COLUMNS - "cluster  ".length();

  /// Problems are left out only after the tables have been cut to this many rows.
  private static final int ROWS_KEPT = 2;

  private final NodeView.Status node;
  private final Instant now;
  private final List<Problem> problems;
  private final List<NodeView.Bond> bonds;
  private final List<WholeGuest> guests;

  private StatusScreen(NodeView.Status node, Instant now) {
    this.node = node;
    this.now = now;
    this.problems = Problems.of(node);
    this.bonds =
        firstThose(
            firstThose(node.bonds(), bond -> bridge(node, bond).isPresent()),
            bond -> !fine(node, bond));
    this.guests =
        firstThose(
            firstThose(WholeGuest.of(node), WholeGuest::attached),
            guest -> !guest.telling().refusal().isEmpty());
  }

  /// The screen, with a line end after each line.
  static String of(NodeView.Status node, Instant now) {
    return new StatusScreen(node, now).fitted();
  }

  /// The first names of a list, and how many more it has.
  static String few(List<String> names) {
    return names.size() <= NAMES_MAX
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, NAMES_MAX - 1))
            + " and "
            + (names.size() - NAMES_MAX + 1)
            + " more";
  }

  private static <T> List<T> firstThose(List<T> all, Predicate<T> first) {
    List<T> sorted = new ArrayList<>(all.stream().filter(first).toList());
    sorted.addAll(all.stream().filter(first.negate()).toList());
    return sorted;
  }

  private String fitted() {
    int problemRows = Math.min(LINES, problems.size());
    int bondRows = Math.min(LINES, bonds.size());
    int guestRows = Math.min(LINES, guests.size());
    while (true) {
      String screen = head(problemRows) + bonds(bondRows) + guests(guestRows) + foot();
      if (screen.lines().count() <= LINES) {
        return screen;
      }
      if (guestRows > ROWS_KEPT) {
        guestRows--;
      } else if (bondRows > ROWS_KEPT) {
        bondRows--;
      } else if (problemRows > 1 && guestRows == 0) {
        problemRows--;
      } else if (guestRows > 0) {
        guestRows--;
      } else if (bondRows > 0) {
        bondRows--;
      } else {
        return screen;
      }
    }
  }

  private String head(int problemRows) {
    Table head = new Table("", "").within(COLUMNS);
    String about =
        "%s, braid %s, up %s".formatted(node.node(), node.version(), ago(node.startedAt()));
    paragraph(head, "node", about, Mood.PLAIN);
    if (!node.directory().kind().equals("none")) {
      paragraph(head, "cluster", few(node.directory().nodes()), Mood.PLAIN);
    }
    paragraph(head, "stopped", few(node.directory().stopped()), Mood.PLAIN);
    paragraph(head, "health", health(), problems.isEmpty() ? Mood.GOOD : Mood.BAD);
    for (Problem problem : problems.subList(0, problemRows)) {
      String text = problem.text() + " (" + ago(problem.since()) + ")";
      paragraph(head, problem.level() == Level.FAULT ? "FAULT" : "WARNING", text, Mood.BAD);
      paragraph(head, "", problem.effectsText(), Mood.PLAIN);
      paragraph(head, "", problem.remedy(), Mood.PLAIN);
    }
    if (problemRows < problems.size()) {
      paragraph(head, "", "... and " + (problems.size() - problemRows) + " more", Mood.BAD);
    }
    Screens.accepted(node).forEach(line -> paragraph(head, "accepted", line, Mood.PLAIN));
    node.notes().forEach(note -> paragraph(head, "note", note, Mood.PLAIN));
    if (!node.unsaved().isEmpty()) {
      paragraph(head, "unsaved", few(node.unsaved()) + ", until the next reload", Mood.PLAIN);
    }
    if (problems.isEmpty() && VotersCommand.tooFew(node.directory())) {
      paragraph(head, "voters", VotersCommand.summary(node.directory()), Mood.PLAIN);
    }
    return head.toString();
  }

  private String health() {
    if (problems.isEmpty()) {
      return "ok";
    }
    long faults = problems.stream().filter(each -> each.level() == Level.FAULT).count();
    return "%s: %d to fix, %d to look at%s"
        .formatted(
            NodeView.word(problems.getFirst().level()),
            faults,
            problems.size() - faults,
            node.ready() ? "" : "; NOT READY");
  }

  private String ago(Instant then) {
    return Units.span(Duration.between(then, now));
  }

  private static void paragraph(Table table, String label, String text, Mood mood) {
    List<String> lines = text.isEmpty() ? List.of() : Table.wrapped(text, TEXT);
    for (int i = 0; i < Math.min(lines.size(), PARAGRAPH_LINES_MAX); i++) {
      boolean cut = i == PARAGRAPH_LINES_MAX - 1 && i < lines.size() - 1;
      String line = cut ? Table.wrapped(lines.get(i), TEXT - 4).getFirst() + " ..." : lines.get(i);
      table.row().cell(i == 0 ? label : "").cell(line, mood);
    }
  }

  private static Optional<NodeView.Bridge> bridge(NodeView.Status node, NodeView.Bond bond) {
    return node.bridges().stream().filter(bridge -> bridge.name().equals(bond.name())).findFirst();
  }

  private static boolean fine(NodeView.Status node, NodeView.Bond bond) {
    return bond.up()
        && bridge(node, bond).stream()
            .allMatch(bridge -> bridge.state() == NodeView.BridgeState.PROTECTED);
  }

  private static boolean usable(NodeView.Member member) {
    return member.state().equals("up") && !member.draining();
  }

  private static List<String> names(NodeView.Bond bond, Predicate<NodeView.Member> which) {
    return bond.members().stream().filter(which).map(NodeView.Member::name).toList();
  }

  private static String cell(List<String> names) {
    return names.isEmpty() ? "-" : few(names);
  }

  /// Operators know a bridge's uplink by the name of its interface.
  private static String uplink(NodeView.Bridge bridge) {
    boolean used = !bridge.uplink().isEmpty() && bridge.via().equals(bridge.uplink());
    return used ? " (" + bridge.uplink() + ")" : "";
  }

  private String bonds(int rows) {
    if (bonds.isEmpty()) {
      return "";
    }
    Table table = new Table("NAME", "STATE", "IN USE", "STANDBY", "NOT USABLE").within(COLUMNS);
    for (NodeView.Bond bond : bonds.subList(0, rows)) {
      Optional<NodeView.Bridge> bridge = bridge(node, bond);
      String state = bond.up() ? bridge.map(it -> NodeView.word(it.state())).orElse("up") : "down";
      Predicate<NodeView.Member> used = member -> WholeGuest.uses(guests, bond, member);
      List<String> unusable = names(bond, member -> !used.test(member) && !usable(member));
      table
          .row()
          .cell((bridge.isPresent() ? "bridge " : "bond ") + bond.name())
          .cell(state, fine(node, bond) ? Mood.GOOD : Mood.BAD)
          .cell(cell(names(bond, used)) + bridge.map(StatusScreen::uplink).orElse(""))
          .cell(cell(names(bond, used.negate().and(StatusScreen::usable))))
          .cell(cell(unusable), unusable.isEmpty() ? Mood.PLAIN : Mood.BAD);
    }
    return section(table, rows, bonds.size(), "bridges and bonds") + risks();
  }

  /// What one more failure would do; empty while that is unknown.
  private String risks() {
    List<String> causes =
        bonds.stream()
            .flatMap(bond -> bond.singleFailures().stream())
            .map(failure -> failure.kind() + " " + failure.name())
            .distinct()
            .toList();
    if (causes.isEmpty()) {
      return bonds.stream().allMatch(NodeView.Bond::redundant)
              && guests.stream().filter(WholeGuest::attached).allMatch(this::onBond)
          ? "No single link or node can cut the traffic off.\n"
          : "";
    }
    List<String> exposed =
        bonds.stream()
            .filter(bond -> !bond.singleFailures().isEmpty())
            .map(bond -> "'" + bond.name() + "'")
            .toList();
    Table table = new Table("").within(COLUMNS);
    String text = "Single points of failure for %s: %s.".formatted(few(exposed), few(causes));
    return table.row().cell(text, Mood.BAD).toString();
  }

  /// Otherwise it is on one NIC, and does not fail over.
  private boolean onBond(WholeGuest guest) {
    return bonds.stream().anyMatch(bond -> bond.name().equals(guest.uplink()));
  }

  private String guests(int rows) {
    if (guests.isEmpty()) {
      return "";
    }
    boolean taps = Screens.anyTap(node.guests());
    Table table =
        new Table("GUEST", "STATE", "MAC", "UPLINK", taps ? "OFFLOAD" : "").within(COLUMNS);
    for (WholeGuest machine : guests.subList(0, rows)) {
      NodeView.Guest guest = machine.telling();
      String nics = machine.nics().isEmpty() ? "" : ": " + few(machine.nics());
      table
          .row()
          .cell(machine.name())
          .cell(Screens.state(guest), Screens.mood(guest))
          .cell(machine.devices().getFirst().mac())
          .cell(guest.uplink() + nics)
          .cell(taps ? Screens.offload(guest) : "");
    }
    return section(table, rows, guests.size(), "guests");
  }

  private static String section(Table table, int shown, int all, String what) {
    if (shown == 0) {
      return "\nNot shown: " + what + " (" + all + ").\n";
    }
    return "\n" + table + (shown < all ? "... and " + (all - shown) + " more\n" : "");
  }

  private static String foot() {
    return "\n'braid status --wide' shows everything, with paths and counters.\n";
  }
}
