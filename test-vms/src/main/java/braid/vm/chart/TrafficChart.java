package braid.vm.chart;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The traffic of several NICs over time, as stacked areas in an SVG of a few kilobytes.
///
/// Java's chart libraries draw with AWT, which needs fonts on the machine. One thread uses a chart.
public final class TrafficChart {
  private static final List<String> COLOURS = List.of("#1b6ca8", "#e08e2b", "#7a9e3f", "#8a6fae");
  private static final int LEFT = 80;
  private static final int RIGHT = 615;
  private static final int TOP = 62;
  private static final int BOTTOM = 212;
  private static final int TICK_SECONDS = 5;

  private record Sample(double seconds, List<Long> bytes) {}

  private record Mark(double seconds, String text) {}

  private final String title;
  private final List<String> nics;
  private final int lineRate;
  private final List<Sample> samples = new ArrayList<>();
  private final List<Mark> marks = new ArrayList<>();

  /// Makes an empty chart.
  ///
  /// @param nics     their names, from the lowest area to the highest
  /// @param lineRate of one NIC, in Mbit/s; the scale ends at that of all together
  public TrafficChart(String title, List<String> nics, int lineRate) {
    this.title = title;
    this.nics = List.copyOf(nics);
    this.lineRate = lineRate;
  }

  /// Adds a reading of all NICs' byte counters.
  ///
  /// @param seconds on any clock, and later than the reading before
  public void sample(double seconds, List<Long> bytes) {
    samples.add(new Sample(seconds, List.copyOf(bytes)));
  }

  /// Marks an event at the time of the last reading.
  public void mark(String text) {
    marks.add(new Mark(samples.getLast().seconds, text));
  }

  /// Returns the SVG document. It needs at least two readings.
  public String svg() {
    StringBuilder body = new StringBuilder(text(10, 20, "font-weight='bold'", title));
    // Each area reaches down to the axis, and is partly covered by the next one.
    for (int nic = nics.size() - 1; nic >= 0; nic--) {
      String colour = COLOURS.get(nic % COLOURS.size());
      double y = y((nic + 0.5) * lineRate);
      body.append(format("<path fill='%s' d='%s'/>\n", colour, area(nic)));
      body.append(
          text(RIGHT + 10, y + 4, "font-weight='bold' fill='" + colour + "'", nics.get(nic)));
    }
    body.append(scales());
    for (Mark mark : marks) {
      double x = x(mark.seconds);
      body.append(
          format(
              "<path stroke='black' stroke-dasharray='4' d='M%.0f %dV%d'/>\n",
              x, TOP - 12, BOTTOM));
      body.append(text(x, TOP - 17, "text-anchor='middle'", mark.text));
    }
    return """
    <svg xmlns='http://www.w3.org/2000/svg' width='730' viewBox='0 0 730 240' \
    font-family='sans-serif' font-size='13'>
    <rect width='100%%' height='100%%' fill='white'/>
    %s</svg>
    """
        .formatted(body);
  }

  /// The outline of the rates of the NICs up to this one. A rate holds between two readings.
  private String area(int nic) {
    StringBuilder path = new StringBuilder("M" + LEFT + " " + BOTTOM);
    for (int i = 1; i < samples.size(); i++) {
      Sample from = samples.get(i - 1);
      Sample to = samples.get(i);
      long bytes =
          IntStream.rangeClosed(0, nic).mapToLong(n -> to.bytes.get(n) - from.bytes.get(n)).sum();
      path.append(
          format("V%.0fH%.0f", y(bytes * 8e-6 / (to.seconds - from.seconds)), x(to.seconds)));
    }
    return path + "V" + BOTTOM + "z";
  }

  private String scales() {
    StringBuilder scales = new StringBuilder();
    for (int rate = 0; rate <= nics.size() * lineRate; rate += lineRate) {
      scales.append(
          format("<path stroke='black' opacity='.25' d='M%d %.0fH%d'/>\n", LEFT, y(rate), RIGHT));
      scales.append(text(LEFT - 6, y(rate) + 4, "text-anchor='end'", rate + " Mbit/s"));
    }
    double start = samples.getFirst().seconds;
    for (int second = 0; start + second <= samples.getLast().seconds; second += TICK_SECONDS) {
      scales.append(text(x(start + second), BOTTOM + 18, "text-anchor='middle'", second + " s"));
    }
    return scales.toString();
  }

  private double x(double seconds) {
    double start = samples.getFirst().seconds;
    return LEFT + (RIGHT - LEFT) * (seconds - start) / (samples.getLast().seconds - start);
  }

  private double y(double megabits) {
    return BOTTOM - (BOTTOM - TOP) * megabits / (nics.size() * lineRate);
  }

  private static String text(double x, double y, String attributes, String text) {
    String escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return format("<text x='%.0f' y='%.0f' %s>%s</text>\n", x, y, attributes, escaped);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on this module's path
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
