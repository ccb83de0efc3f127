package braid.ssi.vswitch;

import static braid.ssi.vswitch.SwitchRig.A;
import static braid.ssi.vswitch.SwitchRig.ALL;
import static braid.ssi.vswitch.SwitchRig.B;
import static braid.ssi.vswitch.SwitchRig.counted;
import static braid.ssi.vswitch.SwitchRig.frame;
import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.ParkWaiter;
import braid.port.Port;
import braid.port.Worker;
import braid.ssi.bond.Pools;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A guest's page goes away under a frame that is copied for many: no copy is left out of its pool,
/// and what stands behind it goes its way.
@Timeout(60)
class SwitchGonePageTest {
  private static final int BYTES = 1 << 16;

  @RegisterExtension final Pools pools = new Pools();
  private final SwitchRig rig = new SwitchRig(pools, SwitchConfig.DEFAULT);
  private final List<Throwable> told = new ArrayList<>();

  @Test
  void theOthersFollow(@TempDir Path folder) throws IOException {
    try (FileChannel file =
            FileChannel.open(
                folder.resolve("memory"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        Worker worker = new Worker("worker", Clock.SYSTEM, new ParkWaiter(), 0)) {
      file.write(ByteBuffer.allocate(BYTES));
      long cut = file.map(FileChannel.MapMode.READ_WRITE, 0, BYTES, Arena.global()).address();
      file.truncate(0);
      Port a = rig.hub.attach("a", SwitchPortConfig.guest(A));
      Port b = rig.hub.attach("b", SwitchPortConfig.guest(B));
      worker.faults(fault -> {
        told.add(fault);
        return true;
      });
      worker.start();
      byte[] head = frame(ALL, A, 1);
      long base = Arena.global().allocate(256, 64).address();
      int[] released = new int[1];
      Frame broken = new Frame(_ -> released[0]++, base, 256, 4);
      worker.run(() -> {
        broken.open(0);
        broken.plainHeader();
        Memory.write(head, 0, broken.head(), head.length);
        broken.headLength(head.length);
        assertThat(broken.addPiece(cut, 1000)).isTrue();
        a.send(new Frame[] {broken, pools.frame(frame(ALL, A, 2))}, 2);
      });
      assertThat(worker.call(() -> rig.numbers(b))).containsExactly(2);
      // So that what went to the uplink can be looked at here.
      file.write(ByteBuffer.allocate(BYTES), 0);
      assertThat(worker.call(() -> rig.numbers(rig.net))).hasSize(2);
      assertThat(counted(b, "rx_drop_memory_lost")).isEqualTo(1);
      assertThat(released[0]).isEqualTo(1);
      assertThat(told).hasSize(1).first().isInstanceOf(InternalError.class);
    }
    rig.close();
  }
}
