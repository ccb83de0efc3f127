package braid.virtio.ring;

import com.code_intelligence.jazzer.junit.FuzzTest;

/// The device half of a split ring, below a [HostileDriver].
class SplitDeviceFuzzTest {
  @FuzzTest
  void bearsAnyDriver(byte[] input) {
    HostileDriver.run(RingFormat.SPLIT, input);
  }
}
