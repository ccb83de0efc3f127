package braid.bench;

import braid.port.Cable;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import java.util.HexFormat;

/// Sends UDP frames of 60 bytes as fast as a port takes them. Each frame has the next source MAC
/// address and the next source port, in a cycle.
///
/// **Thread**: the worker's.
final class FlowSource implements Pump {
  /// Where a frame has its UDP source port.
  static final int SOURCE_PORT = Ethernet.HEADER_BYTES + 20;

  private static final long FIRST_MAC = 0x0200_0100_0000L;
  private static final int FIRST_PORT = 1024;

  /// From 198.18.0.1 to port 9 of 198.18.0.2, without a UDP checksum.
  private static final byte[] TEMPLATE =
      HexFormat.of()
          .parseHex(
              "0200000000020000000000000800"
                  + "4500002e000040004011ae97c6120001c6120002"
                  + "00000009001a0000"
                  + "00".repeat(18));

  private final Port port;
  private final FramePool pool;
  private final Frame[] batch = new Frame[Cable.BATCH];
  private boolean running;
  private int stations;
  private int flows;
  private long sent;

  FlowSource(Port port, FramePool pool) {
    this.port = port;
    this.pool = pool;
  }

  /// Starts to send.
  ///
  /// @param stationCount source addresses, at least 1
  /// @param flowCount    source ports, 1 to 64,512
  void begin(int stationCount, int flowCount) {
    stations = stationCount;
    flows = flowCount;
    running = true;
  }

  void end() {
    running = false;
  }

  @Override
  public int pump() {
    int received = port.receive(batch, Cable.BATCH);
    Frame.release(batch, 0, received);
    int room = running ? Math.min(Cable.BATCH, port.room()) : 0;
    int count = 0;
    for (Frame frame; count < room && (frame = pool.take()) != null; sent++) {
      frame.write(TEMPLATE);
      frame.putMac(Ethernet.SOURCE, FIRST_MAC + sent % stations);
      frame.put16(SOURCE_PORT, FIRST_PORT + (int) (sent % flows));
      batch[count++] = frame;
    }
    if (count > 0) {
      port.send(batch, count);
    }
    port.flush();
    return received + count;
  }

  /// It polls while it sends, so that the device need not notify it.
  @Override
  public boolean arm() {
    return running || port.arm();
  }

  @Override
  public long deadline() {
    return port.deadline();
  }
}
