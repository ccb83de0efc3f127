package braid.ssi.vswitch;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.time.SimClock;
import braid.port.wrap.ThroughPort;
import java.lang.foreign.Arena;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A sender that does not slow down fills a lender's queue towards a borrower.
class BorrowerFloodTest {
  private static final long MS = 1_000_000;
  private static final long FLOODED = 0x0200_0000_0001L;
  private static final int GIGABIT_BYTES_PER_MS = 125_000;
  private static final int SPARSE_PORT = 7;
  private static final int MILLISECONDS = 500;
  private static final int BUFFER_BYTES = 9216;

  private final SimClock clock = new SimClock(1);
  private final FramePool pool =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(8192, BUFFER_BYTES), 64), BUFFER_BYTES, 0);
  private final Switch hub = new Switch("switch", SwitchConfig.DEFAULT, clock);
  private final Port port = hub.attach("borrower", SwitchPortConfig.OPEN);
  private final Frame[] batch = new Frame[64];
  private int byteRoom;
  private int sent;
  private int delivered;
  private int sparseDelivered;
  private final Port session =
      new ThroughPort(port) {
        @Override
        public int byteRoom() {
          return byteRoom;
        }
      };

  /// Jumbo frames use up the copies before the queue's own limit. A neighbour of 0 is another flow
  /// of the flooded guest.
  @ParameterizedTest
  @CsvSource({
    "1514, 1.2, 1, 1",
    "1514, 2.5, 1, 1",
    "1514, 2.5, 500, 1",
    "1514, 2.5, 1, 0",
    "200, 1.5, 1, 1",
    "9014, 6, 1, 1"
  })
  void aSparseFlowLosesNothing(int bytes, double load, int flows, int neighbour) {
    hub.carrier(LinkState.UP);
    PortHooks.feed(hub, "borrower", session);
    byte[] large = new byte[bytes];
    for (int ms = 0; ms < MILLISECONDS; ms++) {
      byteRoom = Math.min(byteRoom, 0) + GIGABIT_BYTES_PER_MS;
      for (int i = 0; i < load * GIGABIT_BYTES_PER_MS / bytes; i++) {
        arrive(FLOODED, 1000 + sent % flows, large);
      }
      arrive(FLOODED + neighbour, SPARSE_PORT, new byte[100]);
      clock.advance(MS);
    }
    do {
      byteRoom = Integer.MAX_VALUE;
    } while (transmit() > 0);

    assertThat(sparseDelivered).isEqualTo(MILLISECONDS);
    long dropped = session.counters().shared("tx_drop_queue_delay").get();
    assertThat(dropped).isPositive().isEqualTo(sent - delivered);
    assertThat(pool.balanced()).isTrue();
    assertThat(hub.copiesInUse()).isZero();
  }

  private void arrive(long destination, int udpPort, byte[] bytes) {
    Frame frame = pool.take();
    frame.write(bytes);
    frame.putMac(Ethernet.DESTINATION, destination);
    frame.putMac(Ethernet.SOURCE, 0x0200_0000_00feL);
    frame.put32(Ethernet.TYPE, 0x0800_4500);
    frame.put8(23, 17);
    frame.put16(34, udpPort);
    batch[0] = frame;
    hub.uplink().send(batch, 1);
    sent++;
    transmit();
  }

  private int transmit() {
    int count = port.receive(batch, batch.length);
    for (int i = 0; i < count; i++) {
      byteRoom -= batch[i].length();
      sparseDelivered += batch[i].u16(34) == SPARSE_PORT ? 1 : 0;
      batch[i].release();
    }
    delivered += count;
    return count;
  }
}
