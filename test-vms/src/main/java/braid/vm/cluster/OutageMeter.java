package braid.vm.cluster;

import braid.vm.Job;
import braid.vm.measure.UdpReport;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Measures the longest outage between two computers, by 100 numbered UDP packets a second in each
/// direction. [Computer#measureOutage] starts one. It belongs to one thread.
public final class OutageMeter implements AutoCloseable {
  private static final int INTERVAL_MILLIS = 10;
  private static final Pattern LISTENING = Pattern.compile("^listening ");
  private static final Pattern PROGRESS = Pattern.compile("^now t=([0-9.]+) .* sent=([0-9]+)");

  /// A sender's time in milliseconds, and the number of its next packet.
  record Progress(double millis, long sent) {}

  private final Job one;
  private final Job other;

  /// The first packet of each end that the other could receive.
  private final Progress firstOfOne;

  private final Progress firstOfOther;
  private @Nullable Duration longest;

  OutageMeter(Computer from, Computer to, int port) {
    String fromAddress = from.address();
    one = start(from, to.address(), port);
    try {
      other = start(to, fromAddress, port);
    } catch (RuntimeException e) {
      one.close();
      throw e;
    }
    firstOfOne = progress(one);
    firstOfOther = progress(other);
  }

  private static Job start(Computer computer, String peer, int port) {
    String rate = "rate=" + 1000 / INTERVAL_MILLIS;
    String gap = "gap=" + 3 * INTERVAL_MILLIS;
    Job job = computer.start("traffic", "udp", "" + port, peer, "" + port, rate, gap);
    job.console().await(LISTENING, Computer.PATIENCE);
    return job;
  }

  private static Progress progress(Job end) {
    int mark = end.console().mark();
    end.signal("USR1");
    MatchResult now = end.console().awaitAfter(mark, PROGRESS, Computer.PATIENCE);
    return new Progress(Double.parseDouble(now.group(1)), Long.parseLong(now.group(2)));
  }

  /// Ends the measurement, and returns the longest time in which the packets of one direction did
  /// not arrive. That is zero if none was lost or 30 ms late. An outage that lasts counts until
  /// now, and is estimated from the lost packets and the sender's mean pace. Further calls give the
  /// same result.
  public Duration stop() {
    if (longest == null) {
      Progress endOfOne = progress(one);
      Progress endOfOther = progress(other);
      one.signal("TERM");
      other.signal("TERM");
      double millis =
          Math.max(
              outage(report(other), firstOfOne, endOfOne),
              outage(report(one), firstOfOther, endOfOther));
      longest = Duration.ofMillis(Math.round(millis));
    }
    return longest;
  }

  private static UdpReport report(Job receiver) {
    receiver.awaitExit(Computer.PATIENCE);
    return UdpReport.parse(receiver.console().lines());
  }

  /// Returns milliseconds. No pause is recorded before the first packet or after the last, so
  /// losses are counted there, at the sender's real pace: on a busy machine it sends fewer packets.
  static double outage(UdpReport report, Progress start, Progress stop) {
    long first = start.sent();
    long end = stop.sent();
    double pace = (stop.millis() - start.millis()) / Math.max(1, end - first);
    double longest = pace * Math.max(0, end - Math.max(first, report.highest() + 1));
    for (UdpReport.Range range : report.missing()) {
      double interval = range.first() == 0 ? pace : INTERVAL_MILLIS;
      longest = Math.max(longest, interval * range.within(first, end));
    }
    return Math.max(longest, report.longestOutageWithin(first, end));
  }

  /// Ends the traffic, unless [#stop] has.
  @Override
  public void close() {
    one.close();
    other.close();
  }
}
