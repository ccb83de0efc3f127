package braid.tck.device;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.EventFd;
import braid.tck.driver.Ends;
import braid.tck.driver.Setup;
import braid.tck.report.Subject;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The kit's device loses no notification when a front-end replaces the call descriptor.
class CallDescriptorTest {
  @Test
  void theNewDescriptorOfARunningRingIsSignalled(@TempDir Path folder) {
    Path socket = folder.resolve("s");
    try (ReferenceDevice _ = ReferenceDevice.echo(socket, 0x0200_0000_0000L);
        Ends ends = Ends.join(new Subject(socket, 60_000, true), Setup.SPLIT);
        EventFd call = EventFd.create()) {
      ends.near().must(Request.SET_VRING_CALL, new PayloadBytes().u64(0).done(), call.fd());
      assertThat(call.drain()).isPositive();
    }
  }
}
