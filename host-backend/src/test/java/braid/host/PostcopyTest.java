package braid.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.pipe.Echo;
import braid.virtio.Feature;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.VhostUserCodec;
import braid.virtio.vhostuser.VhostUserReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A guest whose memory is still coming from another host. What it has written here is there; the
/// buffers that it offers for frames are not, and nobody delivers them.
@Timeout(60)
@Tag("real")
class PostcopyTest implements OnWorkers {
  private static final byte[] FRAME = new byte[100];

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest coming = new TestGuest();
  private final TestGuest innocent = new TestGuest();
  private VhostNetDevice device;
  private TestFrontEnd frontEnd;
  private TestFrontEnd other;

  @BeforeEach
  void connect() {
    device = node.loop("coming");
    node.serve(device, false);
    frontEnd = new TestFrontEnd(node.socket(device), coming);
    VhostNetDevice neighbour = node.loop("innocent");
    node.serve(neighbour, false);
    other = new TestFrontEnd(node.socket(neighbour), innocent);
    other.likeQemu(-1L & ~(1L << 33));
    arrive();
  }

  @AfterEach
  void close() {
    other.close();
    node.close();
    coming.close();
    innocent.close();
  }

  /// The order of QEMU at the destination.
  private void arrive() {
    long protocol = frontEnd.number(new GetProtocolFeatures());
    // Without memory slots, STATUS and CONFIG: the table comes as a whole.
    frontEnd.send(new SetProtocolFeatures(protocol & (1L << 3 | 1L << 5 | 1L << 8)));
    frontEnd.send(new SetOwner());
    long features = coming.accepted(frontEnd.number(new GetFeatures()));
    frontEnd.send(new PostcopyAdvise());
    frontEnd.send(new PostcopyListen());
    frontEnd.send(new SetFeatures(features & ~(1L << 33)));
    SetMemTable table = new SetMemTable(List.of(frontEnd.region()));
    frontEnd.raw(VhostUserCodec.encode(table, false), List.of(coming.file.fd()));
    VhostUserReply.Registered told = (VhostUserReply.Registered) frontEnd.reply(table.request());
    SetMemTable mapped = (SetMemTable) told.table();
    assertThat(mapped.regions()).hasSize(1);
    assertThat(mapped.regions().getFirst().guestAddress()).isEqualTo(TestGuest.GUEST);
    assertThat(mapped.regions().getFirst().userAddress()).isNotEqualTo(TestGuest.USER);
    frontEnd.raw(VhostUserCodec.encode(new SetMemTable(List.of()), false), List.of());
    for (int i = 0; i < 2; i++) {
      frontEnd.ring(i, 0);
      frontEnd.send(new SetVringEnable(i, true));
    }
  }

  private void send(TestFrontEnd from) {
    from.guest.post(8, 2048);
    from.guest.transmit(FRAME);
    from.kicks[1].signal();
    VhostUserSessionTest.until("the frame is taken", () -> from.guest.transmitted() > 0);
  }

  @Test
  void othersAreServedWhileItsPagesAreOnTheirWay() {
    send(frontEnd);
    for (int i = 0; i < 10; i++) {
      send(other);
      List<TestGuest.Received> got = new ArrayList<>();
      VhostUserSessionTest.until(
          "an innocent guest's frame", () -> got.addAll(innocent.received()));
    }
    assertThat(coming.received()).as("into pages that are not here").isEmpty();
    assertThat(frontEnd.number(new PostcopyEnd())).isZero();
    List<TestGuest.Received> got = new ArrayList<>();
    // The first one waits for a second, and may have been dropped.
    send(frontEnd);
    VhostUserSessionTest.until("its own frame", () -> got.addAll(coming.received()));
    assertThat(got.getFirst().frame()).isEqualTo(FRAME);
  }

  @Test
  void behindAnIommuAMissIsStillAskedOfTheFrontEnd() {
    long features = coming.accepted(frontEnd.number(new GetFeatures()));
    frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
    assertThat(Feature.ACCESS_PLATFORM.in(features)).isTrue();
    frontEnd.send(new SetFeatures(features));
    assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.Iotlb.class);
  }

  /// QEMU would answer such a request in one thread while it ends the migration in another.
  @Test
  void aPageMissedWhileTheMigrationEndsIsNotAskedOfTheFrontEnd() throws InterruptedException {
    frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
    frontEnd.channel.get(1).close();
    send(frontEnd);
    CountDownLatch busy = new CountDownLatch(1);
    Thread serving =
        Thread.ofVirtual()
            .start(() ->
                node.worker.run(() -> {
                  busy.countDown();
                  LockSupport.parkNanos(300_000_000); // the end is told meanwhile
                  coming.transmit(FRAME);
                  new Echo(device.pair(0)).pump();
                }));
    busy.await();
    assertThat(frontEnd.number(new PostcopyEnd())).isZero();
    serving.join();
    frontEnd.socket.shutdown();
    assertThatThrownBy(frontEnd::fromBackEnd).isInstanceOf(TestFrontEnd.Gone.class);
  }

  @Test
  void aFrontEndThatLeavesWithoutDeliveringThemLeavesNobodyWaiting() {
    send(frontEnd);
    frontEnd.close();
    VhostUserSessionTest.until(
        "link down", () -> !node.worker.call(() -> device.pair(0).link().up()));
    VhostUserSessionTest.until(
        "no thread left",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().contains("page fetcher")));
    send(other);
  }

  @Test
  void listeningAgainAndAgainStartsNoMoreThreads() {
    for (int i = 0; i < 50; i++) {
      frontEnd.send(new PostcopyListen());
    }
    frontEnd.number(new GetFeatures());
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getName().contains("coming page fetcher"))
        .hasSizeBetween(1, 12);
  }
}
