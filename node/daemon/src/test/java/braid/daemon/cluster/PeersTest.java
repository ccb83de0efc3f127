package braid.daemon.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import braid.control.EventHub;
import braid.control.NodeView;
import braid.fabric.FabricEvent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What an operator sees of other nodes for as long as it is so, and no longer.
class PeersTest {
  private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");

  private Instant now = START;
  private final EventHub events = new EventHub(InstantSource.system());
  private final Peers peers = new Peers(events, () -> now, _ -> "10.0.0.2:7440");

  @AfterEach
  void close() {
    events.close();
  }

  private void event(FabricEvent.Kind kind, String detail) {
    peers.event(new FabricEvent(kind, "b", "all", "b0", detail));
  }

  @Test
  void aCallerThatHangsUpDuringTheHandshakeIsNoLostNode() {
    peers.event(new FabricEvent(FabricEvent.Kind.LOST, "10.0.0.2", "", "", "closed"));
    assertThat(peers.view(List.of())).isEmpty();
  }

  @Test
  void aRefusalThatGoesOnIsShownAndOneThatIsOverIsNot() {
    for (int second = 0; second < 3600; second++) {
      now = START.plusSeconds(second);
      event(FabricEvent.Kind.REFUSED, "its certificate is of another CA");
    }
    assertThat(peers.view(List.of()))
        .singleElement()
        .satisfies(peer -> {
          assertThat(peer.state()).isEqualTo(NodeView.PeerState.REFUSED);
          assertThat(peer.since()).isEqualTo(START);
          assertThat(peer.reason()).isEqualTo("its certificate is of another CA");
        });
    now = now.plusSeconds(61);
    assertThat(peers.view(List.of())).isEmpty();
  }

  @Test
  void aConnectionThatStandsMakesNoNewsAndStays() {
    event(FabricEvent.Kind.CONNECTED, "");
    now = now.plusSeconds(100_000);
    assertThat(peers.view(List.of()))
        .singleElement()
        .extracting(NodeView.Peer::reason)
        .isEqualTo("");
  }

  @Test
  void aSessionThroughSharedMemoryIsShownAsSuch() {
    peers.event(new FabricEvent(FabricEvent.Kind.CONNECTED, "b", "all", "b0", "", true));
    assertThat(peers.view(List.of()))
        .singleElement()
        .extracting(NodeView.Peer::address)
        .isEqualTo("10.0.0.2:7440 (shm)");
  }

  @Test
  void theAddressIsThatOfThePathInUse() {
    InetSocketAddress path = new InetSocketAddress("10.1.0.2", 7440);
    peers.event(new FabricEvent(FabricEvent.Kind.CONNECTED, "b", "all", "b0", "", false, path));
    event(FabricEvent.Kind.CONNECTED, "the session in the other direction");
    assertThat(peers.view(List.of()))
        .extracting(NodeView.Peer::address)
        .containsExactly("10.1.0.2:7440");
  }

  @Test
  void eventsAreCountedAcrossTheEndsOfASession() {
    event(FabricEvent.Kind.CONNECTED, "");
    event(FabricEvent.Kind.LOST, "cut");
    event(FabricEvent.Kind.EXPIRED, "its user did not come back");
    assertThat(peers.view(List.of())).isEmpty();
    event(FabricEvent.Kind.CONNECTED, "");
    assertThat(peers.view(List.of()))
        .singleElement()
        .satisfies(peer ->
            assertThat(peer.counters())
                .containsOnly(entry("connected", 2L), entry("lost", 1L), entry("expired", 1L)));
  }

  @Test
  void aGoodbyeAndTheAttemptsAfterItAreNoLossButALaterCutIs() throws InterruptedException {
    try (EventHub.Reader reader = events.subscribe(0)) {
      dialled(
          FabricEvent.Kind.CONNECTED,
          FabricEvent.Kind.PEER_CLOSED,
          FabricEvent.Kind.LOST,
          FabricEvent.Kind.UNREACHABLE);
      assertThat(peers.view(List.of("b")))
          .extracting(NodeView.Peer::state)
          .containsExactly(NodeView.PeerState.STOPPED);
      dialled(FabricEvent.Kind.CONNECTED);
      event(FabricEvent.Kind.PEER_CLOSED, "the session in the other direction");
      dialled(FabricEvent.Kind.LOST);

      for (String type : List.of("Connected", "Closed", "Connected", "Closed", "Lost")) {
        assertThat(reader.next(Duration.ofSeconds(30)).event().getClass().getSimpleName())
            .isEqualTo("Fabric" + type);
      }
    }
  }

  private void dialled(FabricEvent.Kind... kinds) {
    for (FabricEvent.Kind kind : kinds) {
      peers.event(
          new FabricEvent(
              kind, "b", "all", "b0", "", false, new InetSocketAddress("10.0.0.2", 7440)));
    }
  }
}
