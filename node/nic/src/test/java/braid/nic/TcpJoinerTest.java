package braid.nic;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Frame;
import braid.port.FramePool;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TcpJoinerTest {
  private final FramePool pool =
      new FramePool(
          Arena.ofAuto().allocate(FramePool.bytesFor(64, 8192), 64), 8192, Frame.PIECES_MAX);
  private final TcpJoiner joiner = new TcpJoiner();

  /// Joins and releases the frames, and checks that splitting gives the same segments as before.
  ///
  /// @return the length of each run
  private List<Integer> runs(Frame[] frames, int partsMax, String what) {
    List<ByteBuffer> before =
        Arrays.stream(frames).flatMap(frame -> TcpSegments.split(frame).stream()).toList();
    List<ByteBuffer> after = new ArrayList<>();
    List<Integer> runs = new ArrayList<>();
    for (int from = 0; from < frames.length; from += runs.getLast()) {
      int end = joiner.join(frames, from, frames.length, partsMax);
      for (int i = from + 1; i < end; i++) {
        frames[from].addPiece(
            frames[i].head() + joiner.headerBytes(), frames[i].length() - joiner.headerBytes());
      }
      after.addAll(TcpSegments.split(frames[from]));
      runs.add(end - from);
    }
    Frame.release(frames, 0, frames.length);
    assertThat(after).as(what).isEqualTo(before);
    return runs;
  }

  private Frame[] full(TcpSegments flow, int count) {
    Frame[] frames = new Frame[count];
    Arrays.setAll(frames, _ -> flow.fill(pool.take(), flow.next(flow.mss)));
    return frames;
  }

  @Test
  void splittingGivesTheSameSegmentsAgain() {
    int writes = 0;
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed * 7919L);
      TcpSegments flow = new TcpSegments(random, seed % 3, random.nextInt(1, 300));
      Frame[] frames = new Frame[20];
      for (int i = 0; i < frames.length; i++) {
        byte[] bytes =
            flow.next(
                switch (random.nextInt(10)) {
                  case 0 -> random.nextInt(4 * flow.mss);
                  case 1 -> random.nextInt(4) * flow.mss;
                  default -> flow.mss;
                });
        bytes[flow.tcp + 13] ^= (byte) (random.nextInt(10) == 0 ? 1 << random.nextInt(8) : 0);
        frames[i] = flow.fill(pool.take(), flow.summed(bytes));
        if (random.nextInt(50) == 0) {
          frames[i].headLength(random.nextInt(flow.headers));
        }
      }
      writes += runs(frames, 64, "seed " + seed).size();
    }
    assertThat(writes).as("writes for 10,000 frames").isLessThan(5000);
  }

  @Test
  void noChangedBitOfAHeaderIsLost() {
    Random random = new Random(1);
    for (int round = 0; round < 9; round++) {
      TcpSegments flow = new TcpSegments(random, round / 3, 33);
      for (int bit = 0; bit < 8 * flow.headers; bit++) {
        Frame[] frames = full(flow, 3);
        byte[] bytes = frames[round % 3].toBytes();
        bytes[bit / 8] ^= (byte) (1 << (bit % 8));
        flow.fill(frames[round % 3], flow.summed(bytes));
        runs(frames, 64, "round " + round + ", bit " + bit);
      }
    }
  }

  @Test
  void aDamagedOrUnverifiedSegmentStaysAlone() {
    TcpSegments flow = new TcpSegments(new Random(4096), 0, 100);
    assertThat(flow.ipv6).isFalse();
    Frame[] frames = full(flow, 8);
    frames[2].plainHeader();
    frames[5].put8(flow.ip + 10, frames[5].u8(flow.ip + 10) ^ 1);

    assertThat(runs(frames, 64, "segments")).containsExactly(2, 1, 2, 1, 2);
  }

  @Test
  void aRunEndsAt64KibAndAtTheLimitOfParts() {
    TcpSegments flow = new TcpSegments(new Random(2), 1, 1400);

    assertThat(runs(full(flow, 64), 64, "bytes")).containsExactly(46, 18);
    assertThat(runs(full(flow, 25), 10, "parts")).containsExactly(10, 10, 5);
  }
}
