package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.driver.Arrival;
import braid.tck.driver.Ends;
import braid.tck.driver.Setup;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A guest behind an IOMMU, whose VMM answers late, shares a node's NIC with another guest. The
/// kit's driver answers requests for translations only while a test waits with it.
@Tag("real")
@Tag("extended")
@Timeout(120)
class LateTranslationsTest {
  private static final Setup TRANSLATED =
      Setup.SPLIT.must(Bits.ACCESS_PLATFORM).protocol(Bits.P_BACKEND_REQ).size(256);

  /// More than the 100 ms for which a switch port usually keeps a frame.
  private static final int LATE_MILLIS = 150;

  private static final byte[] INVALIDATE_ALL =
      new PayloadBytes().u64(0).u64(-1L).u64(0).u64(3 << 8).done();

  @TempDir Path dir;

  private final List<byte[]> sent = new ArrayList<>();
  private final List<byte[]> arrived = new ArrayList<>();

  private void send(Ends ends, int count) {
    for (int i = 0; i < count; i++) {
      sent.add(ends.inward(1000));
      ends.far().send(Packet.of(sent.getLast()));
    }
  }

  private void collect(Ends ends) {
    for (Arrival next = ends.near().receive(); next != null; next = ends.near().receive()) {
      if (next.packet().source() == ends.far().mac()) {
        arrived.add(next.packet().frame());
      }
    }
  }

  private void allArrive(Ends ends) {
    ends.near()
        .happens(() -> {
          collect(ends);
          return arrived.size() >= sent.size();
        });
    assertThat(arrived.size()).isEqualTo(sent.size());
    assertThat(arrived).containsExactlyElementsOf(sent);
  }

  @ParameterizedTest
  @CsvSource({"1, 100", "1, 256", "2, 256"})
  void aBurstWaitsForItsTranslations(int workers, int frames) throws InterruptedException {
    try (KitNode node = new KitNode(dir, workers, KitNode.NEAR, KitNode.FAR);
        Ends ends = Ends.join(node.subject(), TRANSLATED)) {
      send(ends, frames);
      // The neighbour gets its buffers back although the guest has no translation yet.
      ends.far().sent();
      Thread.sleep(LATE_MILLIS);
      allArrive(ends);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aTakeoverLosesNoFrameThatWaitsForATranslation(int workers) throws InterruptedException {
    try (KitNode node = new KitNode(dir, workers, KitNode.NEAR, KitNode.FAR);
        Ends ends = Ends.join(node.subject(), TRANSLATED)) {
      // The takeover itself needs the common pool, which may have only one thread.
      CompletableFuture<Void> takeover =
          CompletableFuture.runAsync(node::takeOver, Thread.ofPlatform().daemon()::start);
      while (!takeover.isDone()) {
        // The guest unmaps everything, so the device has to ask again for these frames.
        ends.near().link().send(Request.IOTLB_MSG, INVALIDATE_ALL);
        send(ends, 4);
        Thread.sleep(LATE_MILLIS);
        allArrive(ends);
      }
      takeover.join();
    }
  }
}
