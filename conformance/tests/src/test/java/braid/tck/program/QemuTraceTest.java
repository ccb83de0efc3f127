package braid.tck.program;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.program.QemuComplaint.Heard;
import org.junit.jupiter.api.Test;

/// The NIC's steps are told from those of other devices and of earlier drivers.
class QemuTraceTest {
  private final QemuTrace trace = new QemuTrace();

  private void status(String device, int... values) {
    for (int value : values) {
      assertThat(trace.accept("virtio_set_status vdev %s val %d\n".formatted(device, value)))
          .isTrue();
    }
  }

  private void start(String type) {
    trace.accept("12@1.5:vhost_dev_start 0x9:" + type + " vrings:0\n");
  }

  @Test
  void eachStartHasTheStepsSinceItsReset() {
    status("0xa", 0, 1, 3, 7);
    start("virtio-net");
    start("virtio-net");
    status("0xa", 0, 0, 1, 3);
    status("0xb", 1, 2, 4);
    start("virtio-user-fs");
    trace.accept("virtio_queue_notify vdev 0xb n 0 vq 0x1\n");
    for (int i = 0; i < 100; i++) {
      trace.accept("virtio_queue_notify vdev 0xa n 1 vq 0x1\n");
    }
    status("0xa", 7);
    start("virtio-net");
    status("0xa", 7);

    assertThat(trace.initialization(1)).hasToString("[status 1, status 3, status 7]");
    assertThat(trace.initialization(2))
        .hasToString("[status 1, status 3, a notification of queue 1, status 7]");
    assertThat(trace.initialization(3)).isEmpty();
    assertThat(trace.accept("qemu: warning\n")).isFalse();
  }

  @Test
  void aDriverThatDoesNotResetInheritsOnlyTheStatus() {
    status("0xa", 1, 2, 4);
    start("virtio-net");
    status("0xa", 1, 3, 7);
    start("virtio-net");
    assertThat(trace.initialization(2))
        .hasToString("[no reset of the earlier status 4, status 1, status 3, status 7]");
  }

  @Test
  void theEventsOfQemu11Point1AreUnderstood() {
    status("0xa", 0, 1, 3, 7);

    assertThat(trace.accept("vhost_dev_start_in 0x1:virtio-net vrings:0\n")).isTrue();
    assertThat(trace.accept("vhost_dev_start_out 0x1:virtio-net\n")).isTrue();
    assertThat(trace.initialization(1)).hasToString("[status 1, status 3, status 7]");
    assertThat(trace.initialization(2)).isEmpty();
    assertThat(QemuTrace.EVENTS).contains("vhost_dev_start*");
  }

  private void complain(String text) {
    assertThat(trace.accept("qemu: " + text + "\n")).as("it stays in the log").isFalse();
  }

  @Test
  void aComplaintOfARegisterConcernsTheDeviceThatIsBeingInitialized() {
    status("0xb", 1, 3);
    complain("wrong value for queue_enable 2");
    status("0xa", 1, 3);
    complain("wrong value for queue_enable 0");
    assertThat(trace.takeComplaints()).as("before the NIC is known").isEmpty();
    status("0xa", 7);
    start("virtio-net");
    complain("wrong value for queue_enable 0");
    complain("warning: something else");

    assertThat(trace.takeComplaints())
        .containsExactly(
            new Heard(QemuComplaint.QUEUE_DISABLED, "qemu: wrong value for queue_enable 0", true),
            new Heard(QemuComplaint.QUEUE_DISABLED, "qemu: wrong value for queue_enable 0", false));
    assertThat(trace.takeComplaints()).isEmpty();
  }

  @Test
  void aComplaintOfABufferCountsOnlyForTheControlQueue() {
    status("0xa", 1, 3, 7);
    start("virtio-net");
    trace.accept("virtio_queue_notify vdev 0xb n 2 vq 0x1\n");
    complain("Desc next is 300");
    trace.accept("virtio_queue_notify vdev 0xa n 1 vq 0x1\n");
    complain("Virtqueue size exceeded");
    trace.accept("virtio_queue_notify vdev 0xa n 2 vq 0x1\n");
    complain("Looped descriptor");

    assertThat(trace.takeComplaints())
        .containsExactly(new Heard(QemuComplaint.LOOP, "qemu: Looped descriptor", true));
  }
}
