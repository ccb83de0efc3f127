package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import braid.kernel.jextract.Sys;
import braid.kernel.jextract.nlmsghdr;
import braid.kernel.netlink.NetlinkMessage;
import braid.kernel.netlink.NetlinkSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The monitor with the kernel's real answers, of which one is altered.
class LinkMonitorTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  private final AtomicInteger dumps = new AtomicInteger();

  /// Number of the dump that skips `lo`, and says at its end that it was interrupted.
  private volatile int interrupted = -1;

  private NetlinkSocket.Receiver altered(NetlinkSocket.Receiver monitor) {
    return (header, body) -> {
      boolean done = nlmsghdr.nlmsg_type(header) == Sys.NLMSG_DONE();
      boolean faulty = dumps.get() == interrupted;
      if (faulty && done) {
        nlmsghdr.nlmsg_flags(header, (short) NetlinkMessage.DUMP_INTERRUPTED);
      }
      if (done || !faulty || !Link.parse(body).name().equals("lo")) {
        monitor.message(header, body);
      }
      if (done) {
        dumps.incrementAndGet();
      }
    };
  }

  @Test
  void anInterfaceThatAnInterruptedDumpSkipsIsNotGone() {
    NetlinkSocket kernel = new NetlinkSocket(0);
    NetlinkSocket socket = mock(NetlinkSocket.class, delegatesTo(kernel));
    doAnswer(call -> kernel.receive(altered(call.getArgument(0)))).when(socket).receive(any());
    List<String> gone = new CopyOnWriteArrayList<>();
    LinkMonitor.Listener listener =
        (link, present) -> {
          if (!present) {
            gone.add(link.name());
          }
        };
    interrupted = 1;

    try (LinkMonitor monitor = LinkMonitor.start(listener, socket)) {
      await().atMost(LONG).until(() -> dumps.get() >= 1);
      monitor.settle();
      await("the dump after the interrupted one").atMost(LONG).until(() -> dumps.get() >= 3);
    }

    assertThat(gone).doesNotContain("lo");
  }
}
