package braid.kernel.net;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import braid.kernel.Fd;
import braid.kernel.bpf.Ebpf;
import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Another program's tcx program, which accepts each frame and so hides it from all tc filters.
public final class TcxProgram {
  // linux/bpf.h
  public static final int INGRESS = 46;
  public static final int EGRESS = 47;
  private static final int LINK_CREATE = 28;
  private static final int CLASSIFIER = 3;
  private static final long[] RETURN_ZERO = {0xb7, 0x95};

  private TcxProgram() {}

  /// Attaches one until the result is closed. On a kernel without tcx the test is skipped.
  ///
  /// @param namespace as `ip netns` knows it
  public static Fd attach(String namespace, String link, int hook) {
    int result = Namespace.run(namespace, () -> attach(link, hook)).join();
    assumeTrue(result != -Sys.EINVAL(), "tcx needs Linux 6.6");
    return new Fd(Linux.check(result, "bpf BPF_LINK_CREATE", "attach a tcx program"));
  }

  private static int attach(String link, int hook) {
    try (Arena arena = Arena.ofConfined();
        Netlink netlink = new Netlink();
        Fd program = Ebpf.load(CLASSIFIER, RETURN_ZERO, "load a program")) {
      int index = netlink.requireLink(link).index();
      MemorySegment request =
          arena.allocateFrom(ValueLayout.JAVA_INT, program.number(), index, hook);
      return Linux.bpf(LINK_CREATE, request.address(), (int) request.byteSize());
    }
  }
}
