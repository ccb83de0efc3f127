package braid.vm.demo;

import braid.vm.Deadline;
import braid.vm.TestbedException;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.measure.UdpReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The packets of each flow that follow a fault, which show whether the traffic has recovered. They
/// are counted and not timed, so a slow machine gives the same answer later.
///
/// @param from a mark of each flow
/// @param to   the same, at least [#PACKETS] later in both directions
record Recovery(List<UdpProbe.Mark> from, List<UdpProbe.Mark> to) {
  private static final int PACKETS = 300;
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  /// What arrived of them.
  ///
  /// @param unbroken the longest run of packets without a loss, in the worst flow and direction
  record Result(long sent, long lost, long unbroken) {
    Result and(Result other) {
      return new Result(sent + other.sent, lost + other.lost, Math.min(unbroken, other.unbroken));
    }
  }

  /// Waits for the packets.
  ///
  /// @param marks tells where each flow is now
  /// @throws TestbedException when a flow from the guest stands still
  static Recovery await(Supplier<List<UdpProbe.Mark>> marks) {
    List<UdpProbe.Mark> from = marks.get();
    Deadline deadline = Deadline.in(PATIENCE);
    long slowest = 0;
    while (true) {
      Deadline.pause(POLL);
      Recovery recovery = new Recovery(from, marks.get());
      long packets =
          IntStream.range(0, from.size()).mapToLong(recovery::packets).min().orElseThrow();
      if (packets >= PACKETS) {
        return recovery;
      }
      if (packets > slowest) {
        slowest = packets;
        deadline = Deadline.in(PATIENCE);
      } else if (deadline.passed()) {
        throw new TestbedException("the traffic does not go on: " + recovery);
      }
    }
  }

  /// The packets of a flow's slower direction.
  private long packets(int flow) {
    return Math.min(
        to.get(flow).out() - from.get(flow).out(), to.get(flow).in() - from.get(flow).in());
  }

  /// Reads the result from the reports of the flows, in the order of their marks.
  Result in(List<Traffic.Reports> reports) {
    Result all = new Result(0, 0, Long.MAX_VALUE);
    for (int i = 0; i < reports.size(); i++) {
      all =
          all.and(oneWay(reports.get(i).peer(), from.get(i).out(), to.get(i).out()))
              .and(oneWay(reports.get(i).guest(), from.get(i).in(), to.get(i).in()));
    }
    return all;
  }

  private static Result oneWay(UdpReport receiver, long from, long to) {
    List<UdpReport.Range> losses =
        receiver.missing().stream()
            .filter(range -> range.within(from, to) > 0)
            .sorted(Comparator.comparingLong(UdpReport.Range::first))
            .toList();
    long longest = 0;
    long start = from;
    for (UdpReport.Range loss : losses) {
      longest = Math.max(longest, loss.first() - start);
      start = loss.last() + 1;
    }
    longest = Math.max(longest, Math.min(to, receiver.highest() + 1) - start);
    return new Result(to - from, receiver.lostWithin(from, to), longest);
  }
}
