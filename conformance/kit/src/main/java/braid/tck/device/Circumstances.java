package braid.tck.device;

import braid.tck.program.JudgedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The lines that follow what the kit saw in a finding: what it expected, what it had just done,
/// the state of the rings, and the console. Any thread may call it, with any lock held.
final class Circumstances {
  /// What the device does now, as a sentence.
  volatile String action = "the kit asked for the guest by ARP and ping";

  /// The latest session, which may have ended.
  volatile @Nullable BackEnd session;

  private final Offer offer;
  private final @Nullable JudgedMachine machine;

  Circumstances(Offer offer, @Nullable JudgedMachine machine) {
    this.offer = offer;
    this.machine = machine;
  }

  /// Returns the lines for a violation of this rule, each after a line break.
  String of(DriverRule rule) {
    String expected = rule.expectation();
    if (rule.concernsFrontEnd()) {
      expected = expected.replaceFirst("^The driver", "The front-end");
    }
    return of(expected, rule.dependsOnTraffic() || rule == DriverRule.THE_GUEST_ANSWERS);
  }

  /// @param traffic whether the rings and the console may show the cause
  String of(String expected, boolean traffic) {
    List<String> lines = new ArrayList<>();
    BackEnd last = session;
    if (last != null) {
      lines.add("expected: " + expected);
      lines.add("just before: " + action);
      lines.add(
          "offer: %s; the driver accepted %s"
              .formatted(offer.name(), Offer.names(last.card.features())));
      for (QueueSide queue : traffic ? last.queues : List.<QueueSide>of()) {
        String events = queue.events.describe();
        String kind =
            last.control(queue.index) ? "control" : queue.index % 2 == 0 ? "receive" : "transmit";
        if (!events.isEmpty()) {
          lines.add("%s queue %d: %s".formatted(kind, queue.index, events));
        }
      }
    }
    if (machine != null && traffic) {
      machine.console().forEach(line -> lines.add("console: " + line));
    }
    return lines.stream().map(line -> "\n" + line).collect(Collectors.joining());
  }
}
