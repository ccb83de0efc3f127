package braid.virtio.ring;

import com.code_intelligence.jazzer.junit.FuzzTest;

/// The device half of a packed ring, below a [HostileDriver].
class PackedDeviceFuzzTest {
  @FuzzTest
  void bearsAnyDriver(byte[] input) {
    HostileDriver.run(RingFormat.PACKED, input);
  }
}
