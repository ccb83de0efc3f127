package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Opening a macvtap's device file, whose permissions udev sets after the kernel has made it.
@Timeout(60)
class TapTest {
  private static final int ENOENT = -2;
  private static final int EACCES = -13;
  private static final int FD = 7;

  private static int openWith(int... results) {
    return Tap.openWhenAllowed(IntStream.of(results).iterator()::nextInt);
  }

  @Test
  void onlyAMissingPermissionIsTriedAgain() {
    assertThat(openWith(EACCES, EACCES, FD)).isEqualTo(FD);
    assertThat(openWith(ENOENT, FD)).isEqualTo(ENOENT);
  }

  @Test
  void aPermissionThatNeverComesIsReported() {
    assertThat(Tap.openWhenAllowed(() -> EACCES)).isEqualTo(EACCES);
  }
}
