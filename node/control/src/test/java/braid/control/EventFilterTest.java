package braid.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.control.NodeEvent.ActiveChanged;
import braid.control.NodeEvent.ConditionRaised;
import braid.control.NodeEvent.GuestAttached;
import braid.control.NodeEvent.LinkChanged;
import braid.control.NodeEvent.MemberChanged;
import braid.control.health.Level;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which of a few events each filter lets through.
class EventFilterTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:00Z");

  private static final List<NodeEvent> EVENTS =
      List.of(
          new GuestAttached("vm1"),
          TestNode.dropped("vm1@bond0", "tx_drop_spoofed", 3),
          new MemberChanged("bond0", "beta/b0", "up", "down"),
          new ActiveChanged("bond0", "a0", "beta/b0", "carrier", 0, 0, 0),
          new LinkChanged("a0", "eth0", false, true),
          new ConditionRaised("member-down", "bond0 beta/b0", Level.WARNING, "", ""),
          new ClusterEvent.FabricLost("beta/b0 (bond0)", "10.0.0.2:7440", "cut"),
          new NodeEvent.EventsLost(7));

  private static EventFilter filter(String args) {
    return EventFilter.of(new Arguments("events", Json.parse(args).asObject(), EventFilter.KEYS));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | 0 1 2 3 4 5 6 7",
        "{'guest':'vm1'} | 0 1 7",
        "{'guest':'vm'} | 7",
        "{'bond':'bond0'} | 1 2 3 5 6 7",
        "{'member':'beta/b0'} | 2 3 5 6 7",
        "{'member':'a0'} | 3 4 7",
        "{'bond':'bond0','member':'a0'} | 3 7",
        "{'types':['active-changed','link-changed']} | 3 4",
        "{'types':['events-lost']} | 7",
        "{'since':'2026-01-02T03:04:03Z'} | 3 4 5 6 7"
      })
  void allThatIsGivenMustFit(String args, String expected) {
    EventFilter filter = filter(args.replace('\'', '"'));
    String fitting =
        IntStream.range(0, EVENTS.size())
            .filter(
                i -> filter.fits(new EventHub.Entry(i + 1, START.plusSeconds(i), EVENTS.get(i))))
            .mapToObj(String::valueOf)
            .collect(java.util.stream.Collectors.joining(" "));
    assertThat(fitting).isEqualTo(expected);
  }

  @Test
  void unknownTypesAndTimesAreRefused() {
    assertThatThrownBy(() -> filter("{\"types\":[\"failover\"]}"))
        .hasMessageContaining("no event 'failover'")
        .hasMessageContaining("active-changed");
    assertThatThrownBy(() -> filter("{\"since\":\"10m\"}")).hasMessageContaining("is no time");
  }
}
