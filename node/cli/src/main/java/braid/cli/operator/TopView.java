package braid.cli.operator;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// What the user of `braid top` has chosen to see. Pure: a key makes the next view.
///
/// @param sort   order of the lines
/// @param filter text that a line must have, empty for all
/// @param typing the user is typing the filter
/// @param paused the figures stand still
/// @param help   the keys are shown instead of the lines
/// @param first  the first line shown, from 0
/// @param over   the user wants to leave
record TopView(
    Sort sort,
    String filter,
    boolean typing,
    boolean paused,
    boolean help,
    int first,
    boolean over) {
  /// At the start.
  static final TopView START = new TopView(Sort.KIND, "", false, false, false, 0, false);

  private static final int FILTER_MAX = 63;

  /// The order of the lines.
  enum Sort {
    /// Guests, bonds with their members, NICs.
    KIND,
    /// Most bits a second first.
    TRAFFIC,
    /// Most lost frames a second first.
    DROPS,
    /// By name.
    NAME;

    private Sort next() {
      return switch (this) {
        case KIND -> TRAFFIC;
        case TRAFFIC -> DROPS;
        case DROPS -> NAME;
        case NAME -> KIND;
      };
    }
  }

  /// The lines that are wanted, in their order.
  List<TopRow> of(List<TopRow> rows) {
    Stream<TopRow> wanted = rows.stream().filter(row -> row.fits(filter));
    return switch (sort) {
      case KIND -> wanted.toList();
      case TRAFFIC ->
          wanted
              .sorted(
                  Comparator.comparingLong((TopRow row) -> row.bitsIn() + row.bitsOut()).reversed())
              .toList();
      case DROPS -> wanted.sorted(Comparator.comparingLong(TopRow::drops).reversed()).toList();
      case NAME -> wanted.sorted(Comparator.comparing(TopRow::name)).toList();
    };
  }

  /// After a key.
  ///
  /// @param key  a letter, or the name of another key ([Keys])
  /// @param page lines that are shown at a time
  /// @param last the highest [#first] that shows a full page
  TopView on(String key, int page, int last) {
    if (typing) {
      return typed(key);
    }
    return switch (key) {
      case "q", "Q", "F10" -> with(filter, false, first, true);
      case "s", ">", "F6" -> new TopView(sort.next(), filter, false, paused, false, 0, false);
      case "/", "F3", "F4" -> with("", true, 0, false);
      case "ESC" -> with(help ? filter : "", false, 0, false);
      case " " -> new TopView(sort, filter, false, !paused, help, first, false);
      case "h", "?", "F1" -> new TopView(sort, filter, false, paused, !help, first, false);
      case "UP", "k" -> scrolled(first - 1, last);
      case "DOWN", "j" -> scrolled(first + 1, last);
      case "PAGE-UP" -> scrolled(first - page, last);
      case "PAGE-DOWN" -> scrolled(first + page, last);
      case "HOME" -> scrolled(0, last);
      case "END" -> scrolled(last, last);
      default -> help ? with(filter, false, first, false) : this;
    };
  }

  private TopView typed(String key) {
    return switch (key) {
      case "ENTER" -> with(filter, false, 0, false);
      case "ESC" -> with("", false, 0, false);
      case "BACKSPACE" ->
          with(filter.substring(0, Math.max(0, filter.length() - 1)), true, 0, false);
      default ->
          key.length() == 1 && filter.length() < FILTER_MAX
              ? with(filter + key, true, 0, false)
              : this;
    };
  }

  private TopView with(String text, boolean type, int line, boolean end) {
    return new TopView(sort, text, type, paused, false, line, end);
  }

  private TopView scrolled(int line, int last) {
    return new TopView(
        sort, filter, false, paused, help, Math.clamp(line, 0, Math.max(0, last)), false);
  }
}
