package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.ParkWaiter;
import braid.port.PortCounters;
import braid.port.Worker;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A guest's page goes away under a frame on its way to another node: what stands behind it in the
/// byte ring arrives all the same.
@Timeout(60)
class GonePageTest {
  private static final int HEAD = 128;
  private static final int REST = 1000;
  private static final int BYTES = 1 << 16;

  private final Arena arena = Arena.ofAuto();
  private final Transmitter transmitter = new Transmitter(16, new PortCounters());
  private final ByteRing ring = new ByteRing(arena.allocate(1 << 18, 64));
  private final List<Throwable> told = new CopyOnWriteArrayList<>();

  private Frame frame(int number, long piece) {
    long base = arena.allocate(256, 64).address();
    Frame frame = new Frame(_ -> {}, base, 256, 4);
    frame.open(number);
    frame.plainHeader();
    for (int i = 0; i < HEAD; i++) {
      Memory.putByte(frame.head() + i, (byte) number);
    }
    frame.headLength(HEAD);
    assertThat(frame.addPiece(piece, REST)).isTrue();
    return frame;
  }

  @Test
  void theRecordStaysWholeAndTheOthersFollow(@TempDir Path folder) throws IOException {
    try (FileChannel file =
            FileChannel.open(
                folder.resolve("memory"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        Worker worker = new Worker("worker", Clock.SYSTEM, new ParkWaiter(), 0)) {
      file.write(ByteBuffer.allocate(BYTES));
      long cut = file.map(FileChannel.MapMode.READ_WRITE, 0, BYTES, Arena.global()).address();
      MemorySegment whole = arena.allocate(REST).fill((byte) 9);
      file.truncate(0);
      worker.faults(fault -> {
        told.add(fault);
        return true;
      });
      worker.start();
      int free = ring.free();
      worker.run(() -> {
        transmitter.begin(
            ring, new Hello(1, 1, 1, 0, 0, 16, 1 << 20, false, LinkState.UP, "a", "b", "c", 0));
        Frame[] batch = {
          frame(1, whole.address()), frame(2, cut), frame(3, whole.address()),
        };
        transmitter.send(batch, batch.length);
        ring.publish();
      });
      int record = Records.HEADER_BYTES + Records.FRAME_BYTES + HEAD + REST;
      assertThat(worker.call(ring::unread)).isEqualTo(3 * record);
      assertThat(free - worker.call(ring::free)).isBetween(0, 3 * record);
      for (int i = 0; i < 3; i++) {
        int at = i * record;
        assertThat(ring.getInt(at)).isEqualTo(Records.FRAME);
        assertThat(ring.getInt(at + Records.HEADER_BYTES)).as("number").isEqualTo(i);
        assertThat(last(at + record - Integer.BYTES)).isEqualTo(i == 1 ? 0 : 0x09090909);
      }
      assertThat(worker.call(transmitter::held)).isEqualTo(3);
      TestNode.eventually(() -> !told.isEmpty()); // after the turn, which may hold all these calls
      assertThat(told).hasSize(1).first().isInstanceOf(InternalError.class);
    }
  }

  private int last(int at) {
    return ring.getInt(at);
  }
}
