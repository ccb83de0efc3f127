package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.Fd;
import braid.kernel.MemFd;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.VhostUserReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A front-end that takes what there is for all: addresses, descriptors, threads.
@Timeout(120)
class GreedyFrontEndTest implements OnWorkers {
  private static final long ANY = -1L & ~(1L << 33);
  private static final long TIB = 1L << 40;

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();
  private final VhostNetDevice device = node.loop("greedy");
  private final VhostUserEndpoint server = node.serve(device, false);

  @AfterEach
  void close() {
    assertThat(node.worker.failure()).isNull();
    node.close();
    guest.close();
  }

  private static boolean taken(TestFrontEnd frontEnd, MemoryRegion region, Fd file) {
    return ((VhostUserReply.U64) frontEnd.tell(new AddMemReg(region), file)).value() == 0;
  }

  /// Files of 131,063 GiB were mapped for one guest, and none of another's.
  @Test
  void aGuestHasFourTebibytesAndNotTheWholeAddressSpace() {
    try (MemFd file = MemFd.createUnsealed("large", 64 * TIB);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      long at = 1L << 48;
      assertThat(taken(frontEnd, new MemoryRegion(at, 64 * TIB, at, 0), file.fd())).isFalse();
      MemoryRegion half = new MemoryRegion(at, 2 * TIB, at, 0);
      assertThat(taken(frontEnd, half, file.fd())).isTrue();
      MemoryRegion rest = new MemoryRegion(2 * at, 2 * TIB, 2 * at, 0);
      assertThat(taken(frontEnd, rest, file.fd())).as("more than is left").isFalse();
      frontEnd.send(new RemMemReg(half));
      assertThat(taken(frontEnd, rest, file.fd())).as("it was given back").isTrue();
    }
  }

  private static long descriptors() {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.count();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /// Tables came faster than the old ones went: 1,400 descriptors after three seconds, and rising.
  @Test
  void aTableThatIsReplacedIsGoneWhenTheFrontEndHearsOfIt() {
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      List<MemoryRegion> table = new ArrayList<>(List.of(frontEnd.region()));
      Fd[] files = new Fd[8];
      files[0] = guest.file.fd();
      for (int i = 1; i < files.length; i++) {
        table.add(new MemoryRegion(i * TIB, 4096, i * TIB, 0));
        files[i] = guest.file.fd();
      }
      frontEnd.send(new SetMemTable(table), files);
      long before = descriptors();
      for (int i = 0; i < 300; i++) {
        frontEnd.send(new SetMemTable(table), files);
        assertThat(descriptors()).isLessThanOrEqualTo(before + files.length);
      }
    }
  }

  @Test
  void aChannelThatIsExchangedAgainAndAgainLeavesNoThread() {
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      int before = Thread.activeCount();
      for (int i = 0; i < 300; i++) {
        frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
      }
      VhostUserSessionTest.until("its threads end", () -> Thread.activeCount() <= before + 1);
    }
    VhostUserSessionTest.until("and the session", () -> !server.connected());
  }
}
