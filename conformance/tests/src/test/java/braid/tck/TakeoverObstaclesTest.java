package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.kernel.MemFd;
import braid.kernel.socket.UnixSocket;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sessions that prevent a takeover, and those that must not.
@Tag("real")
@Tag("long")
class TakeoverObstaclesTest {
  private static final int LOG_BYTES = 1 << 20;
  private static final int MTU = 1400;
  private static final int CTRL_VLAN = 2;
  private static final int VLAN_ADD = 0;

  @TempDir Path dir;

  @Test
  void aFrontEndThatHasClosedTheBackEndChannelIsTakenOver() {
    Setup setup = Setup.SPLIT.must(Bits.STATUS).protocol(Bits.P_BACKEND_REQ | Bits.P_MTU);
    try (KitNode node = new KitNode(dir, 1, KitNode.NEAR, KitNode.FAR);
        Ends ends = Ends.join(node.subject(), setup)) {
      List<UnixSocket> channel = UnixSocket.pair();
      ends.near().must(Request.SET_BACKEND_REQ_FD, new byte[0], channel.getLast().fd());
      channel.forEach(UnixSocket::close);
      // The node announces this change on the channel, and so finds it closed.
      ends.near().must(Request.NET_SET_MTU, new PayloadBytes().u64(MTU).done());
      node.takeOver();
      ends.alive();
    }
  }

  @Test
  void controlCommandsWithTrailingBytesDoNotPreventATakeover() {
    Setup setup = Setup.SPLIT.must(Bits.CTRL_VQ | Bits.CTRL_VLAN);
    try (KitNode node = new KitNode(dir, 1, KitNode.NEAR, KitNode.FAR);
        Ends ends = Ends.join(node.subject(), setup)) {
      byte[] padded = new byte[60_000];
      for (byte vlan = 1; vlan <= 10; vlan++) {
        padded[0] = vlan;
        assertThat(ends.near().control(CTRL_VLAN, VLAN_ADD, padded)).isZero();
      }
      node.takeOver();
      ends.alive();
    }
  }

  /// The dirty log does not go to another process.
  @Test
  void aTakeoverIsRefusedFromTheLogsArrivalUntilItIsSwitchedOff() {
    Setup setup = Setup.SPLIT.protocol(Bits.P_LOG_SHMFD);
    try (KitNode node = new KitNode(dir, 1, KitNode.NEAR, KitNode.FAR);
        Ends ends = Ends.join(node.subject(), setup);
        MemFd log = MemFd.create("braid-tck-log", LOG_BYTES)) {
      NetDriver near = ends.near();
      near.must(Request.SET_LOG_BASE, new PayloadBytes().u64(LOG_BYTES).u64(0).done(), log.fd());
      assertRefused(node, ends);
      near.accept(near.accepted() | Bits.LOG_ALL);
      assertRefused(node, ends);
      near.accept(near.accepted() & ~Bits.LOG_ALL);
      node.takeOver();
      ends.alive();
    }
  }

  private static void assertRefused(KitNode node, Ends ends) {
    assertThatThrownBy(node::takeOver).hasMessageContainingAll("near", "is being migrated");
    ends.alive();
  }
}
