package braid.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.port.thread.Threads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DropWatchTest {
  private final EventHub hub = new EventHub(InstantSource.system());

  private static NodeView.Port port(long drops) {
    return new NodeView.Port("a0", NodeView.PortKind.NIC, true, 0, Map.of("tx_drop_full", drops));
  }

  @Test
  void aCounterThatWasLeftOutCountsFromZero() throws Exception {
    NodeView.Port clean = new NodeView.Port("a0", NodeView.PortKind.NIC, true, 0, Map.of());
    var looks = List.of(List.of(clean), List.of(port(3))).iterator();
    DropWatch watch = new DropWatch(looks::next, TestNode::dropped, hub);
    try (EventHub.Reader reader = hub.subscribe(0)) {
      watch.look();
      watch.look();
      assertThat(reader.next(Duration.ofSeconds(60)))
          .extracting(EventHub.Entry::event)
          .isEqualTo(TestNode.dropped("a0", "tx_drop_full", 3));
    }
    hub.close();
  }

  @Test
  void dropsInEverySecondLookAreReportedAtGrowingIntervalsToo() throws Exception {
    AtomicInteger looks = new AtomicInteger();
    DropWatch watch =
        new DropWatch(() -> List.of(port(looks.getAndIncrement() / 2)), TestNode::dropped, hub);
    try (EventHub.Reader reader = hub.subscribe(0)) {
      for (int second = 0; second < 600; second++) {
        watch.look();
      }
      hub.close();
      int events = 0;
      while (reader.next(Duration.ZERO) != null) {
        events++;
      }
      assertThat(events).isBetween(10, 20);
    }
  }

  @Test
  void aLookThatRunsOutOfMemoryIsNotTheLast() throws Exception {
    AtomicInteger looks = new AtomicInteger();
    try (EventHub.Reader reader = hub.subscribe(0);
        DropWatch _ =
            DropWatch.start(
                () -> {
                  int look = looks.incrementAndGet();
                  if (look <= 2) {
                    throw new OutOfMemoryError("on purpose");
                  }
                  return List.of(port(look));
                },
                TestNode::dropped,
                hub)) {
      await()
          .untilAsserted(() ->
              assertThat(reader.next(Duration.ZERO))
                  .extracting(EventHub.Entry::event)
                  .isEqualTo(TestNode.dropped("a0", "tx_drop_full", 1)));
    }
    assertThat(Threads.failures())
        .anySatisfy(failure -> {
          assertThat(failure.thread()).isEqualTo("braid-drops");
          assertThat(failure.count()).isGreaterThanOrEqualTo(2);
          assertThat(failure.state()).isEqualTo(Threads.State.RESTARTED);
        });
    hub.close();
  }
}
