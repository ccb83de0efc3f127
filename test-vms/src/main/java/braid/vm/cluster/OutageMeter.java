package braid.vm.cluster;

import braid.vm.Job;
import braid.vm.UdpReport;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Measures the longest outage between two computers, by 100 numbered UDP packets a second in each
/// direction. [Computer#measureOutage] starts one. It belongs to one thread.
public final class OutageMeter implements AutoCloseable {
  private static final int INTERVAL_MILLIS = 10;
  private static final Pattern LISTENING = Pattern.compile("^listening ");
  private static final Pattern SENT = Pattern.compile("^now .* sent=([0-9]+)");

  private final Job one;
  private final Job other;

  /// The first packet of each end that the other could receive.
  private final long firstOfOne;

  private final long firstOfOther;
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
    firstOfOne = sent(one);
    firstOfOther = sent(other);
  }

  private static Job start(Computer computer, String peer, int port) {
    String rate = "rate=" + 1000 / INTERVAL_MILLIS;
    String gap = "gap=" + 3 * INTERVAL_MILLIS;
    Job job = computer.start("traffic", "udp", "" + port, peer, "" + port, rate, gap);
    job.console().await(LISTENING, Computer.PATIENCE);
    return job;
  }

  private static long sent(Job end) {
    int mark = end.console().mark();
    end.signal("USR1");
    return Long.parseLong(end.console().awaitAfter(mark, SENT, Computer.PATIENCE).group(1));
  }

  /// Ends the measurement, and returns the longest time in which the packets of one direction did
  /// not arrive. That is zero if none was lost or 30 ms late. An outage that lasts counts until
  /// now. Further calls give the same result.
  public Duration stop() {
    if (longest == null) {
      long endOfOne = sent(one);
      long endOfOther = sent(other);
      one.signal("TERM");
      other.signal("TERM");
      double millis =
          Math.max(outage(other, firstOfOne, endOfOne), outage(one, firstOfOther, endOfOther));
      longest = Duration.ofMillis(Math.round(millis));
    }
    return longest;
  }

  /// No pause is recorded before the first packet or after the last, so losses are counted too.
  private static double outage(Job receiver, long first, long end) {
    int _ = receiver.awaitExit(Computer.PATIENCE);
    UdpReport report = UdpReport.parse(receiver.console().lines());
    long lost = Math.max(0, end - Math.max(first, report.highest() + 1));
    for (UdpReport.Range range : report.missing()) {
      lost = Math.max(lost, range.within(first, end));
    }
    return Math.max((double) lost * INTERVAL_MILLIS, report.longestOutageWithin(first, end));
  }

  /// Ends the traffic, unless [#stop] has.
  @Override
  public void close() {
    one.close();
    other.close();
  }
}
