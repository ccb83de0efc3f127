package braid.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Stream;

/// Groups of bars, each with its least and most, as SVG of a few kilobytes. Values that differ more
/// than a hundredfold get a logarithmic scale.
///
/// The chart libraries for Java draw by AWT: they need fonts on the machine, and turn each letter
/// into an outline.
public final class BarChart {
  private static final double LINEAR_MAX = 100;
  private static final int BAR = 16;
  private static final int STEP = 22;
  private static final int LEFT = 330;
  private static final int SCALE = 360;
  private static final int WIDTH = LEFT + SCALE + 160;
  private static final List<String> COLOURS = List.of("#1b6ca8", "#e08e2b", "#7a9e3f", "#8a6fae");

  private final String title;
  private final Map<String, Map<String, Spread>> groups = new LinkedHashMap<>();
  private final List<Double> references = new ArrayList<>();

  /// @param title with the unit of the values
  public BarChart(String title) {
    this.title = title;
  }

  /// Adds a bar.
  ///
  /// @param group what was measured
  /// @param side  whose value it is; the same side has the same colour in all groups
  public void bar(String group, String side, Spread value) {
    groups.computeIfAbsent(group, _ -> new LinkedHashMap<>()).put(side, value);
  }

  /// Draws a dashed line across all bars at a value.
  public void reference(double value) {
    references.add(value);
  }

  /// Writes it beside `json`, with the ending svg.
  ///
  /// @return the file
  Path writeBeside(Path json) throws IOException {
    String name = json.getFileName().toString().replaceFirst("\\.json$", "") + ".svg";
    return Files.writeString(json.resolveSibling(name), text());
  }

  /// The SVG document.
  public String text() {
    List<Spread> all = groups.values().stream().flatMap(g -> g.values().stream()).toList();
    DoubleUnaryOperator scale =
        scale(
            Stream.concat(all.stream(), references.stream().map(at -> new Spread(at, at, at)))
                .toList());
    List<String> sides =
        new ArrayList<>(
            new LinkedHashSet<>(
                groups.values().stream().flatMap(g -> g.keySet().stream()).toList()));
    StringBuilder body = new StringBuilder();
    int y = 50;
    for (Map.Entry<String, Map<String, Spread>> group : groups.entrySet()) {
      body.append(label(10, y + 12, "start", "bold", group.getKey()));
      y += STEP;
      for (Map.Entry<String, Spread> bar : group.getValue().entrySet()) {
        String colour = COLOURS.get(sides.indexOf(bar.getKey()) % COLOURS.size());
        body.append(label(LEFT - 8, y + 12, "end", "normal", bar.getKey()));
        body.append(bar(y, colour, bar.getValue(), scale));
        y += STEP;
      }
      y += STEP / 2;
    }
    for (double value : references) {
      body.append(dashedLine(scale.applyAsDouble(value), y));
    }
    return """
    <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" \
    font-size="13">
    <rect width="100%%" height="100%%" fill="white"/>
    %s%s</svg>
    """
        .formatted(WIDTH, y, label(10, 24, "start", "bold", title), body);
  }

  /// From a value to its place.
  private static DoubleUnaryOperator scale(List<Spread> all) {
    double most = all.stream().mapToDouble(Spread::most).max().orElse(1);
    double least =
        all.stream().mapToDouble(Spread::median).filter(value -> value > 0).min().orElse(most);
    if (most <= least * LINEAR_MAX) {
      return value -> LEFT + SCALE * value / most;
    }
    double floor = least / 2;
    double span = Math.log(most / floor);
    return value -> LEFT + SCALE * Math.log(Math.max(value, floor) / floor) / span;
  }

  private static String bar(int y, String colour, Spread value, DoubleUnaryOperator scale) {
    double end = scale.applyAsDouble(value.median());
    double far = scale.applyAsDouble(value.most());
    return String.format(
            Locale.ROOT,
            """
            <rect x="%d" y="%d" width="%.1f" height="%d" fill="%s"/>
            <path d="M%.1f %dH%.1f" stroke="black"/>
            """,
            LEFT,
            y,
            end - LEFT,
            BAR,
            colour,
            scale.applyAsDouble(value.least()),
            y + BAR / 2,
            far)
        + label((int) far + 8, y + 12, "start", "normal", value.toString());
  }

  private static String dashedLine(double x, int bottom) {
    return String.format(
        Locale.ROOT,
        """
        <line x1="%1$.1f" y1="40" x2="%1$.1f" y2="%2$d" stroke="gray" stroke-dasharray="4"/>
        """,
        x,
        bottom);
  }

  private static String label(int x, int y, String anchor, String weight, String text) {
    return "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\" font-weight=\"%s\">%s</text>%n"
        .formatted(
            x,
            y,
            anchor,
            weight,
            text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;"));
  }
}
