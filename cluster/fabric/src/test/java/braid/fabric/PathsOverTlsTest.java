package braid.fabric;

import static braid.fabric.TestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two nodes with two paths over loopback, with TLS.
@Tag("extended")
class PathsOverTlsTest {
  private static final int FRAMES = 3000;

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = {"WORKER", "EPOLL"})
  void framesArriveOnceAndInOrderWhenThePathInUseFallsSilent(TransportKind transport) {
    Pki pki = new Pki(directory, "braid");
    try (TestNode b = TestNode.patient("b", pki.issue("b"), transport, true).serve();
        Way one = new Way(b.fabric.address());
        Way other = new Way(b.fabric.address());
        TestNode a = TestNode.patient("a", pki.issue("a"), transport, false)) {
      TestNode.Plug plug = a.connect("bond0", "b", "n0", one.address());
      List<FabricPath> paths =
          List.of(
              new FabricPath(one.address(), "one", 0), new FabricPath(other.address(), "other", 0));
      a.worker.run(() -> plug.port().paths(paths));
      eventually(() -> status(a, plug).stream().allMatch(FabricPath.Status::works));
      Way used = status(a, plug).getFirst().use() == FabricPath.Use.ACTIVE ? one : other;

      List<Integer> arrived = new ArrayList<>();
      int[] next = {0};
      eventually(() -> {
        next[0] = a.send(plug, next[0], FRAMES, 1500);
        used.silent(next[0] > FRAMES / 3);
        arrived.addAll(b.take(b.session()));
        return arrived.size() >= FRAMES;
      });

      assertThat(arrived).isEqualTo(Lab.numbers(0, FRAMES));
      assertThat(a.events).anyMatch(event -> event.detail().startsWith("the session moved"));
      used.silent(false);
    }
  }

  private static List<FabricPath.Status> status(TestNode node, TestNode.Plug plug) {
    return node.worker.call(() -> plug.port().paths());
  }

  @Test
  void theAddressesAtWhichItListensCanChange() {
    Pki pki = new Pki(directory, "braid");
    try (TestNode b = TestNode.patient("b", pki.issue("b"), TransportKind.AUTO, true).serve();
        TestNode a = TestNode.patient("a", pki.issue("a"), TransportKind.AUTO, false)) {
      InetSocketAddress old = b.fabric.address();
      InetSocketAddress added = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 0);
      InetSocketAddress unusable = InetSocketAddress.createUnresolved("nowhere", 1);

      assertThat(b.fabric.listenAt(List.of(added, unusable))).containsOnlyKeys(unusable);

      assertThat(b.fabric.addresses())
          .extracting(InetSocketAddress::getAddress)
          .containsExactly(added.getAddress());
      assertThatIOException().isThrownBy(() -> new Socket(old.getAddress(), old.getPort()).close());
      a.awaitConnected(a.connect(b));
    }
  }
}
