package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.kernel.uring.IoUring;
import braid.port.ParkWaiter;
import braid.port.Waiter;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes that agree over TLS on the memory that both map.
class SharedFabricTest {
  @TempDir Path directory;
  private Pki pki;

  @BeforeEach
  void authority() {
    pki = new Pki(directory, "braid");
  }

  private ShmSettings memory(String file, PeerTransport transport) {
    return new ShmSettings(directory.resolve(file), true, transport, Map.of());
  }

  private TestNode node(String name, ShmSettings memory) {
    return node(name, memory, ParkWaiter::new);
  }

  private TestNode node(String name, ShmSettings memory, Supplier<Waiter> waiter) {
    return new TestNode(name, pki.issue(name), name.equals("b"), memory, waiter.get());
  }

  @Test
  void framesGoThroughTheMemoryAndAByteOverTlsWakesWhoSleeps() {
    try (TestNode b = node("b", memory("shm", PeerTransport.AUTO)).serve();
        TestNode a = node("a", memory("shm", PeerTransport.SHM))) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      TestNode.exchange(a, b, plug, 500);
      assertThat(a.eventsOnceConnected()).singleElement().matches(FabricEvent::shared);
      a.worker.run(() -> plug.port().close("not needed"));
      TestNode.eventually(() -> b.closed.contains("not needed"));
    }
  }

  @Test
  void workersOfOneKernelWakeEachOtherThroughTheMemory() {
    Supplier<Waiter> ring = () -> new IoUring(64);
    try (TestNode b = node("b", memory("shm", PeerTransport.AUTO), ring).serve();
        TestNode a = node("a", memory("shm", PeerTransport.SHM), ring)) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      TestNode.exchange(a, b, plug, 500);
    }
  }

  @Test
  void withoutTheSameMemoryAutoTakesTcp() {
    try (TestNode b = node("b", memory("one", PeerTransport.AUTO)).serve();
        TestNode a = node("a", memory("two", PeerTransport.AUTO))) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      TestNode.exchange(a, b, plug, 500);
      assertThat(a.events).noneMatch(FabricEvent::shared);
    }
  }

  @Test
  void whoInsistsOnMemoryIsToldWhatIsMissing() {
    try (TestNode b = node("b", memory("one", PeerTransport.AUTO)).serve();
        TestNode a = node("a", memory("two", PeerTransport.SHM))) {
      a.connect(b);
      assertThat(a.awaitEvent(FabricEvent.Kind.REFUSED).detail())
          .contains("no shared memory with b", "both nodes need the same file");
    }
    try (TestNode b = node("b", null).serve();
        TestNode a = node("a", memory("two", PeerTransport.SHM))) {
      a.connect(b);
      assertThat(a.awaitEvent(FabricEvent.Kind.REFUSED).detail()).contains("b shares no memory");
    }
  }

  @Test
  void whoWantsTcpGetsIt() {
    ShmSettings tcp =
        new ShmSettings(
            directory.resolve("shm"), true, PeerTransport.AUTO, Map.of("a", PeerTransport.TCP));
    try (TestNode b = node("b", tcp).serve();
        TestNode a = node("a", memory("shm", PeerTransport.AUTO))) {
      TestNode.Plug plug = a.connect(b);
      a.awaitConnected(plug);
      assertThat(a.events).noneMatch(FabricEvent::shared);
    }
  }

  @Test
  void aSecondNodeOfOneNameDoesNotStart() {
    ShmSettings shm = memory("shm", PeerTransport.AUTO);
    try (TestNode a = node("a", shm)) {
      assertThatThrownBy(() -> node("a", shm))
          .isInstanceOf(FabricException.class)
          .hasMessageContaining("another node named a uses");
      assertThat(a.fabric.address()).isNull();
    }
  }

  @Test
  void aPeerThatEndsIsFoundAgainThroughTheMemory() {
    ShmSettings shm = memory("shm", PeerTransport.SHM);
    try (TestNode a = node("a", shm)) {
      TestNode.Plug plug;
      try (TestNode b = node("b", shm).serve()) {
        plug = a.connect(b);
        a.awaitConnected(plug);
      }
      assertThat(a.awaitEvent(FabricEvent.Kind.PEER_CLOSED).detail()).contains("node b shuts down");
      assertThat(a.connected(plug)).isFalse();
    }
  }
}
