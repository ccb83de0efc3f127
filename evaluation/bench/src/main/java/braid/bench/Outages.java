package braid.bench;

import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.measure.UdpReport;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/// Outages of one contender under one kind of fault: percentiles, a histogram, losses.
///
/// An outage is the longest time between two marks in which no packet that was sent arrived, in the
/// worse direction. The sender's own delay does not count if it sent nothing in between: with so
/// many programs on two processors it is sometimes late by milliseconds. The time without a packet
/// for any reason is reported as well ("pause"). [#json] contains the time of each, to find it in
/// the nodes' logs.
final class Outages {
  /// Upper bounds of the histogram's classes, ms; above the last one is a class of its own.
  static final int[] BOUNDS_MS = {2, 5, 10, 20, 50, 100, 200, 500, 1000};

  /// The head of [#standstills].
  static final String STANDSTILLS = "longest still in it  rest p50     max";

  /// Two marks around one fault.
  ///
  /// @param brokenMillis when the fault was about to be made, ms since 1970
  record Window(UdpProbe.Mark from, double brokenMillis, UdpProbe.Mark to) {
    double millis() {
      return to.atMillis() - from.atMillis();
    }

    /// Its beginning, with as many packets as `other` has; all of it when it has fewer.
    Window cutTo(Window other) {
      UdpProbe.Mark end =
          new UdpProbe.Mark(
              Math.min(to.out(), from.out() + other.to.out() - other.from.out()),
              Math.min(to.in(), from.in() + other.to.in() - other.from.in()),
              Math.min(to.atMillis(), from.atMillis() + other.millis()));
      return new Window(from, brokenMillis, end);
    }
  }

  /// @param stillMillis the part of it in which a processor stood still
  private record Outage(double millis, double stillMillis) {}

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

  private final List<Window> windows = new ArrayList<>();
  private final List<Object> each = new ArrayList<>();
  private double[] sorted = {};
  private double[] raw = {};
  private long lostOut;
  private long lostBefore;
  private long lostIn;
  private long duplicated;

  /// Of the longest outage, the time in which a processor stood still.
  private double stillInLongest;

  /// The outages without such time, sorted.
  private double[] rest = {};

  void add(UdpProbe.Mark from, double brokenMillis, UdpProbe.Mark to) {
    windows.add(new Window(from, brokenMillis, to));
  }

  /// These windows, each cut to the length of the one of `other` from the same round; not judged
  /// yet. The longer one watches, the longer is the longest gap, without any fault.
  Outages cutTo(Outages other) {
    Outages cut = new Outages();
    for (int i = 0; i < Math.min(count(), other.count()); i++) {
      cut.windows.add(windows.get(i).cutTo(other.windows.get(i)));
    }
    return cut;
  }

  /// The median length of the windows.
  double seconds() {
    return percentile(windows.stream().mapToDouble(Window::millis).sorted().toArray(), 50) / 1000;
  }

  /// Reads the windows from the final reports of both ends.
  void judge(Traffic.Reports reports, Standstills seen) {
    double[] still = new double[windows.size()];
    sorted = new double[windows.size()];
    raw = new double[windows.size()];
    for (int i = 0; i < sorted.length; i++) {
      UdpProbe.Mark from = windows.get(i).from;
      UdpProbe.Mark to = windows.get(i).to;
      raw[i] =
          Math.max(
              reports.peer().longestPauseWithin(from.out(), to.out()),
              reports.guest().longestPauseWithin(from.in(), to.in()));
      Outage out = longest(reports.peer(), from.out(), to.out(), "from the guest", seen);
      Outage in = longest(reports.guest(), from.in(), to.in(), "to the guest", seen);
      Outage worse = in.millis > out.millis ? in : out;
      sorted[i] = worse.millis;
      still[i] = worse.stillMillis;
      lostOut += reports.peer().lostWithin(from.out(), to.out());
      lostBefore += reports.peer().lostWithin(from.out(), from.outAt(windows.get(i).brokenMillis));
      lostIn += reports.guest().lostWithin(from.in(), to.in());
      duplicated +=
          reports.peer().duplicatedWithin(from.out(), to.out())
              + reports.guest().duplicatedWithin(from.in(), to.in());
    }
    stillInLongest =
        IntStream.range(0, sorted.length)
            .boxed()
            .max(Comparator.comparingDouble(i -> sorted[i]))
            .map(i -> still[i])
            .orElse(0.0);
    rest =
        IntStream.range(0, sorted.length)
            .mapToDouble(i -> Math.max(0, sorted[i] - still[i]))
            .sorted()
            .toArray();
    Arrays.sort(sorted);
    Arrays.sort(raw);
  }

  /// The longest outage of one direction, which is also noted for [#json].
  private Outage longest(UdpReport receiver, long from, long to, String way, Standstills seen) {
    UdpReport.Gap gap =
        receiver
            .gapsWithin(from, to)
            .max(Comparator.comparingDouble(UdpReport.Gap::netMillis))
            .orElse(null);
    if (gap == null) {
      return new Outage(0, 0);
    }
    double end = receiver.startMillis() + gap.endMillis();
    each.add(told(gap, way, end));
    double millis = Math.max(0, gap.netMillis());
    return new Outage(millis, Math.min(seen.within(end - gap.millis(), end), millis));
  }

  private static Map<String, Object> told(UdpReport.Gap gap, String way, double end) {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("began", TIME.format(Instant.ofEpochMilli((long) (end - gap.millis()))));
    map.put("way", way);
    map.put("ms", gap.netMillis());
    map.put("without_a_packet_ms", gap.millis());
    map.put("missing", gap.lost());
    return map;
  }

  int count() {
    return windows.size();
  }

  /// The outage that `percent` of all did not exceed, ms (nearest rank).
  double percentile(double percent) {
    return percentile(sorted, percent);
  }

  private static double percentile(double[] sorted, double percent) {
    if (sorted.length == 0) {
      return 0;
    }
    int rank = (int) Math.ceil(percent / 100 * sorted.length);
    return sorted[Math.max(0, rank - 1)];
  }

  /// By how much a percentile is above the same one of `floor`, ms.
  String above(Outages floor, int percent) {
    double more = percentile(percent) - floor.percentile(percent);
    return String.format(Locale.ROOT, "p%d %+5.1f", percent, more);
  }

  /// The part of [Standstills] in them; the columns are those of [#STANDSTILLS].
  String standstills() {
    return String.format(
        Locale.ROOT,
        "%7.1f %11.1f %9.1f %7.1f",
        percentile(100),
        stillInLongest,
        percentile(rest, 50),
        percentile(rest, 100));
  }

  /// How many fell into each class of [#BOUNDS_MS].
  int[] histogram() {
    int[] classes = new int[BOUNDS_MS.length + 1];
    for (double outage : sorted) {
      int at = 0;
      while (at < BOUNDS_MS.length && outage > BOUNDS_MS[at]) {
        at++;
      }
      classes[at]++;
    }
    return classes;
  }

  long lostOut() {
    return lostOut;
  }

  /// Of [#lostOut] those that were sent before the fault.
  long lostBefore() {
    return lostBefore;
  }

  long lostIn() {
    return lostIn;
  }

  /// A row's figures; the columns are those of [#header].
  String row() {
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "%3d  %7.1f %7.1f %7.1f %7.1f  %7.1f %7.1f  %6d %6d %6d %4d ",
                count(),
                percentile(50),
                percentile(90),
                percentile(99),
                percentile(100),
                percentile(raw, 50),
                percentile(raw, 99),
                lostOut,
                lostBefore,
                lostIn,
                duplicated));
    for (int n : histogram()) {
      text.append(n == 0 ? "    ." : String.format(Locale.ROOT, " %4d", n));
    }
    return text.toString();
  }

  static String header() {
    StringBuilder text =
        new StringBuilder(
            "  n   p50 ms  p90 ms  p99 ms  max ms  pause50 pause99   lost> before  lost<  dup ");
    for (int bound : BOUNDS_MS) {
      text.append(String.format(Locale.ROOT, " %4s", "<=" + bound));
    }
    return text.append("  more").toString();
  }

  /// The same figures and every single outage, ms.
  Map<String, Object> json() {
    Map<String, Object> map = new LinkedHashMap<>();
    map.put("faults", count());
    map.put("p50_ms", percentile(50));
    map.put("p90_ms", percentile(90));
    map.put("p99_ms", percentile(99));
    map.put("max_ms", percentile(100));
    map.put("pause_p50_ms", percentile(raw, 50));
    map.put("pause_p99_ms", percentile(raw, 99));
    map.put("lost_from_guest", lostOut);
    map.put("lost_from_guest_sent_before", lostBefore);
    map.put("lost_to_guest", lostIn);
    map.put("duplicated", duplicated);
    map.put("each", each);
    map.put("outages_ms", Arrays.stream(sorted).boxed().toList());
    return map;
  }
}
