package braid.tck;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.kernel.MemFd;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The dirty log does not go to another process, so a takeover waits for the end of a migration.
@Tag("real")
@Tag("long")
class MigratingGuestTest {
  private static final int LOG_BYTES = 1 << 20;

  @TempDir Path dir;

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
